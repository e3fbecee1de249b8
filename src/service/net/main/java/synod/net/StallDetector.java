package synod.net;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import synod.access.memory.MemoryPools;
import synod.node.health.Refusal;

/**
 * Decides when a client has stalled for so long that it loses its exchange. A {@link RequestBody}
 * and a {@link Response} each measure only their own direction. Confined to the event loop, except
 * for {@link #unsent}.
 *
 * <p>The two directions have their own clocks, because pending work does not show whether the node
 * or the client causes a delay. An HTTP handler is also pending while it waits for the body.
 */
final class StallDetector {
  /** Time after which a client that has stalled loses the memory that other clients need. */
  static final Duration EVICTABLE_AFTER = Duration.ofSeconds(3);

  private final MemoryPools pools;
  private final Supplier<Stream<Exchange>> exchanges;

  private volatile long unsent;

  StallDetector(MemoryPools pools, Supplier<Stream<Exchange>> exchanges) {
    this.pools = pools;
    this.exchanges = exchanges;
  }

  /**
   * Aborts an exchange whose client has stalled, and returns false if so.
   *
   * @param isMemoryShort whether other requests need the memory that the request holds
   */
  boolean check(Exchange exchange, boolean isMemoryShort) {
    if (exchange.response().isOverdue()) {
      exchange.abort();
    } else if (isMemoryShort && hasStalledWithMemory(exchange)) {
      evict(exchange, Refusal.STALLED_REQUEST);
    } else if (unsent > pools.unsentBytes() && hasUnreadSmallChunks(exchange.response())) {
      evict(exchange, Refusal.UNREAD_RESPONSE);
    }
    return !exchange.response().isClosed();
  }

  private static boolean hasStalledWithMemory(Exchange exchange) {
    return exchange.scope().account().isEvictable()
        && (exchange.response().isStalledFor(EVICTABLE_AFTER)
            || exchange.body().isTricklingFor(EVICTABLE_AFTER));
  }

  /** A backup, which may pause for longer, is not evicted for its few small messages. */
  private static boolean hasUnreadSmallChunks(Response response) {
    return response.unsent() > 0
        && response.maxPause().compareTo(Exchange.STALLED_AFTER) <= 0
        && response.isStalledFor(EVICTABLE_AFTER);
  }

  /** The total size of the small responses that have not been written yet. */
  long unsent() {
    return unsent;
  }

  void countUnsent(long bytes) {
    long total = unsent + bytes;
    unsent = total;
  }

  /**
   * Small responses reserve no memory, so clients that read nothing could fill the heap before the
   * next tick finds them. At the size of the whole pool, this method aborts the responses of
   * unauthenticated clients, and then those that have been blocked for the longest time.
   */
  void limitUnsent() {
    if (unsent <= pools.responseBytes()) {
      return;
    }
    List<Exchange> blocked =
        exchanges
            .get()
            .filter(each -> each.response().unsent() > 0 && each.response().isWriting())
            .sorted(
                Comparator.comparing((Exchange each) -> each.connection.account.isAdmitted())
                    .thenComparing(each -> each.response().maxPause())
                    .thenComparingLong(each -> each.response().progressAt()))
            .toList();
    long bytes = blocked.stream().mapToLong(each -> each.response().unsent()).sum();
    for (int i = 0; i < blocked.size() && bytes > pools.responseBytes() / 2; i++) {
      bytes -= blocked.get(i).response().unsent();
      evict(blocked.get(i), Refusal.UNREAD_RESPONSE);
    }
  }

  private void evict(Exchange exchange, Refusal refusal) {
    pools
        .limits()
        .refused(
            exchange.connection.account.isAdmitted() ? refusal : Refusal.UNAUTHENTICATED_REQUEST);
    exchange.abort();
  }
}
