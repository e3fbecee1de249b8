package synod.server;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import synod.store.ReadView;

/**
 * Limits the number of responses that keep a read view pinned after their first read step. A pinned
 * view retains old index nodes on the heap and old values on disk. Each such response occupies one
 * <em>place</em>, and a client gets at most half of the places that other clients leave free.
 * Confined to the event loop.
 */
final class PinnedViews {
  private final int places;
  private final long maxHeapBytes;
  private final Set<ResponseTransfer<?>> holders = new LinkedHashSet<>();
  private final Map<String, Integer> byClient = new HashMap<>();

  /**
   * The holders that have a place. The others are responses to writes, which must keep their views
   * while they wait for their first step, their turn or a place.
   */
  private final Set<ResponseTransfer<?>> placed = new HashSet<>();

  /**
   * @param maxHeapBytes the heap that all pinned views together may retain
   */
  PinnedViews(int places, long maxHeapBytes) {
    this.places = places;
    this.maxHeapBytes = maxHeapBytes;
  }

  boolean hasPlaceFor(String client) {
    return byClient.getOrDefault(client, 0) < places - placed.size();
  }

  /** Gives the transfer a place if it has none. Returns false if no place is available. */
  boolean tryPlace(ResponseTransfer<?> transfer) {
    if (placed.contains(transfer)) {
      return true;
    }
    String client = transfer.receiver.client();
    if (!hasPlaceFor(client)) {
      return false;
    }
    placed.add(transfer);
    byClient.merge(client, 1, Integer::sum);
    holders.add(transfer);
    return true;
  }

  /** Counts the heap that a transfer's view retains, without giving the transfer a place. */
  void add(ResponseTransfer<?> transfer) {
    holders.add(transfer);
  }

  /** Stops counting the transfer as holding a pinned view. Returns whether it had a place. */
  boolean remove(ResponseTransfer<?> transfer) {
    if (!holders.remove(transfer) || !placed.remove(transfer)) {
      return false;
    }
    byClient.computeIfPresent(
        transfer.receiver.client(), (client, held) -> held == 1 ? null : held - 1);
    return true;
  }

  /**
   * Marks the oldest responses as {@link ResponseTransfer#isTooOld} until the views of the
   * remaining responses fit within the heap limit.
   *
   * @param latest null if no view is published
   */
  void limitHeap(@Nullable ReadView latest) {
    List<ResponseTransfer<?>> newestFirst = new ArrayList<>(holders);
    newestFirst.sort(Comparator.comparingLong(transfer -> -transfer.view().applied()));
    ReadView later = latest;
    long bytes = 0;
    for (ResponseTransfer<?> transfer : newestFirst) {
      ReadView view = transfer.view();
      bytes += transfer.sortBytes() + (later == null ? 0 : view.heapBeyond(later));
      transfer.isTooOld |= bytes > maxHeapBytes;
      later = view;
    }
  }

  List<ResponseTransfer<?>> holders() {
    return List.copyOf(holders);
  }

  boolean isEmpty() {
    return holders.isEmpty();
  }
}
