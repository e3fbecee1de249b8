package synod.server;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The places for responses that keep a view beyond their first step. A pinned view retains old
 * index nodes on the heap and old values on the disk, so the places are limited, and one client
 * gets at most half of them. Confined to the event loop.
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

  /** Returns whether the transfer had a place. */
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
