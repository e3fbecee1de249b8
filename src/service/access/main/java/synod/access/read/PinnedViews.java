package synod.access.read;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import synod.access.loop.Loop;
import synod.store.ReadView;

/**
 * Limits the number of responses that keep a read view pinned after their first read step. A pinned
 * view retains old index nodes on the heap and old values on disk. Each such response occupies one
 * <em>permit</em>, and a client gets at most half of the permits that other clients leave free.
 * Confined to the event loop.
 */
final class PinnedViews {
  private record Waiter(SliceSink<?> sink, CompletableFuture<Void> permit) {}

  private final Loop loop;
  private final Runnable onUse;
  private final int permits;
  private final long maxHeapBytes;
  private final Set<ResponseTransfer<?>> holders = new LinkedHashSet<>();
  private final Map<String, Integer> byClient = new HashMap<>();

  /**
   * The holders that have a permit. The others are responses to writes, which must keep their views
   * while they wait for their first step, their turn or a permit.
   */
  private final Set<ResponseTransfer<?>> placed = new HashSet<>();

  private final Set<Waiter> waiting = new LinkedHashSet<>();
  private boolean isAdmitting;

  /**
   * @param maxHeapBytes the heap that all pinned views together may retain
   * @param onUse called when a response is added or begins to wait. Its owner must then call {@link
   *     #admit} periodically, until this object {@link #isEmpty}
   */
  PinnedViews(Loop loop, int permits, long maxHeapBytes, Runnable onUse) {
    this.loop = loop;
    this.permits = permits;
    this.maxHeapBytes = maxHeapBytes;
    this.onUse = onUse;
  }

  private boolean hasPermitFor(String client) {
    return byClient.getOrDefault(client, 0) < permits - placed.size();
  }

  /** Gives the transfer a permit if it has none. Returns false if no permit is available. */
  boolean tryAcquire(ResponseTransfer<?> transfer) {
    if (placed.contains(transfer)) {
      return true;
    }
    String client = transfer.client();
    if (!hasPermitFor(client)) {
      return false;
    }
    placed.add(transfer);
    byClient.merge(client, 1, Integer::sum);
    holders.add(transfer);
    return true;
  }

  /** Counts the heap that a transfer's view retains, without giving the transfer a permit. */
  void add(ResponseTransfer<?> transfer) {
    holders.add(transfer);
    onUse.run();
  }

  /** Stops counting the transfer as holding a pinned view, and passes its permit on. */
  void remove(ResponseTransfer<?> transfer) {
    if (!holders.remove(transfer) || !placed.remove(transfer)) {
      return;
    }
    byClient.computeIfPresent(transfer.client(), (client, held) -> held == 1 ? null : held - 1);
    if (!waiting.isEmpty() && !isAdmitting) {
      isAdmitting = true;
      loop.after(Duration.ZERO, this::admit);
    }
  }

  /** Completes when a permit is free for the sink's client, and fails if the sink ends. */
  CompletionStage<Void> awaitPermit(SliceSink<?> sink) {
    if (hasPermitFor(sink.client())) {
      return CompletableFuture.completedFuture(null);
    }
    Waiter waiter = new Waiter(sink, new CompletableFuture<>());
    waiting.add(waiter);
    onUse.run();
    return waiter.permit();
  }

  /** Ends the waits for which a permit is free, or whose sinks have ended. */
  void admit() {
    isAdmitting = false;
    for (Waiter waiter : List.copyOf(waiting)) {
      if (hasPermitFor(waiter.sink().client())) {
        waiting.remove(waiter);
        waiter.permit().complete(null);
      } else if (waiter.sink().isClosed()) {
        waiting.remove(waiter);
        waiter.permit().completeExceptionally(new ViewLostException("too many large responses"));
      }
    }
  }

  /** Whether a response is waiting for a permit. */
  boolean isContended() {
    return !waiting.isEmpty();
  }

  /**
   * Lets the oldest responses {@linkplain ResponseTransfer#expire expire} until the views of the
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
      if (bytes > maxHeapBytes) {
        transfer.expire();
      }
      later = view;
    }
  }

  List<ResponseTransfer<?>> holders() {
    return List.copyOf(holders);
  }

  boolean isEmpty() {
    return holders.isEmpty() && waiting.isEmpty();
  }
}
