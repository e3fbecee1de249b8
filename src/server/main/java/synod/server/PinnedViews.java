package synod.server;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Limits how many responses may keep a read view pinned beyond their first read step. Each such
 * response occupies one <em>place</em>, and one client gets at most half of the places. The limit
 * exists because a pinned view retains old index nodes on the heap and old values on disk. Confined
 * to the event loop.
 */
final class PinnedViews {
  private final int places;
  private final Set<Transfer<?>> holders = new LinkedHashSet<>();
  private final Map<String, Integer> byClient = new HashMap<>();

  PinnedViews(int places) {
    this.places = places;
  }

  boolean hasPlaceFor(String client) {
    return holders.size() < places && byClient.getOrDefault(client, 0) < places / 2;
  }

  boolean holds(Transfer<?> transfer) {
    return holders.contains(transfer);
  }

  void add(Transfer<?> transfer) {
    if (holders.add(transfer)) {
      byClient.merge(transfer.receiver.client(), 1, Integer::sum);
    }
  }

  /** Stops counting the transfer as holding a pinned view. Returns false if it was not counted. */
  boolean remove(Transfer<?> transfer) {
    if (!holders.remove(transfer)) {
      return false;
    }
    byClient.computeIfPresent(
        transfer.receiver.client(), (client, held) -> held == 1 ? null : held - 1);
    return true;
  }

  List<Transfer<?>> holders() {
    return List.copyOf(holders);
  }

  boolean isEmpty() {
    return holders.isEmpty();
  }
}
