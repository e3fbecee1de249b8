package synod.server;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory of large responses. A response reserves memory before its data is read from the
 * store, and releases it once the data has been written to the socket. Requests for memory wait in
 * FIFO order. While any request is waiting, the reservations of clients that have stopped reading
 * are evicted, so that slow readers cannot block other clients for long. Any thread may reserve and
 * release memory; everything else is confined to the event loop.
 *
 * <p>Each kind of response has its own budget, so that it cannot block the other kinds.
 */
public final class MemoryBudget {
  /**
   * Time without progress after which a reservation can be evicted to make room for waiting
   * requests.
   */
  static final Duration EVICTABLE_AFTER = Duration.ofSeconds(1);

  private static final Duration TICK = Duration.ofMillis(200);

  private final EventLoop loop;
  private final long size;

  /**
   * The sum of all reservations. Invariant: the sum exceeds the limit only if there is exactly one
   * reservation.
   */
  private long inUse;

  private final Set<Reservation> reservations = new LinkedHashSet<>();
  private final Set<Waiting> waiting = new LinkedHashSet<>();

  private boolean isTicking;

  private record Waiting(long bytes, CompletableFuture<Reservation> reservation) {}

  public MemoryBudget(EventLoop loop, long size) {
    this.loop = loop;
    this.size = size;
  }

  /** The limit in bytes. */
  public long size() {
    return size;
  }

  /** Reserved memory; its owner must release it. */
  public final class Reservation {
    private long bytes;
    private long progressAt = System.nanoTime();

    /**
     * The eviction task. Null while the data is being read from the store, which prevents eviction.
     */
    private @Nullable Runnable evict;

    private LongSupplier lastProgress = () -> progressAt;

    private Reservation(long bytes) {
      this.bytes = bytes;
    }

    /** Changes the reservation to the size that is actually needed. */
    public void resize(long needed) {
      loop.execute(
          () -> {
            if (reservations.contains(this)) {
              inUse += needed - bytes;
              bytes = needed;
              admit();
            }
          });
    }

    /** Records that the client has read part of the response. */
    public void progress() {
      progressAt = System.nanoTime();
    }

    /**
     * Makes the reservation evictable. Call this method once the response is waiting only for the
     * client to read it.
     *
     * @param task drops the data, after which {@link #release} is called; null makes the
     *     reservation non-evictable again
     */
    public void evictBy(@Nullable Runnable task) {
      evict = task;
      progress();
    }

    /**
     * Makes the reservation evictable, for one of several responses that a client reads in order.
     *
     * @param progressAt supplies the {@link System#nanoTime} at which the client last read from any
     *     of those responses
     */
    public void evictBy(Runnable task, LongSupplier progressAt) {
      evict = task;
      lastProgress = progressAt;
    }

    /** Releases the memory; further calls do nothing. */
    public void release() {
      loop.execute(
          () -> {
            if (reservations.remove(this)) {
              inUse -= bytes;
              admit();
            }
          });
    }
  }

  /**
   * Reserves memory. Requests are granted in call order.
   *
   * @return a future that completes once the memory is available; a caller that no longer needs the
   *     memory must complete the future exceptionally
   */
  public CompletableFuture<Reservation> reserve(long bytes) {
    CompletableFuture<Reservation> reservation = new CompletableFuture<>();
    loop.execute(
        () -> {
          Waiting entry = new Waiting(bytes, reservation);
          waiting.add(entry);
          reservation.exceptionally(
              failure -> {
                loop.execute(() -> waiting.remove(entry));
                return null;
              });
          admit();
          if (!waiting.isEmpty() && !isTicking) {
            isTicking = true;
            loop.after(TICK, this::tick);
          }
        });
    return reservation;
  }

  /**
   * Like {@link #reserve(long)}, with a timeout.
   *
   * @param late supplies the exception that fails the future at the timeout
   */
  public CompletableFuture<Reservation> reserve(
      long bytes, Duration timeout, Supplier<RuntimeException> late) {
    CompletableFuture<Reservation> reservation = reserve(bytes);
    if (!reservation.isDone()) {
      EventLoop.Timer timer =
          loop.after(timeout, () -> reservation.completeExceptionally(late.get()));
      // Cancel the timer, which would otherwise keep the reservation and its request in memory.
      reservation.whenComplete((reserved, failure) -> timer.cancel());
    }
    return reservation;
  }

  /**
   * Reserves memory if it is free now and no request is waiting. Must be called on the event loop.
   *
   * @return null if the memory is not available
   */
  public @Nullable Reservation tryReserve(long bytes) {
    if (!waiting.isEmpty() || inUse + bytes > size) {
      return null;
    }
    return add(bytes);
  }

  private Reservation add(long bytes) {
    Reservation reservation = new Reservation(bytes);
    inUse += bytes;
    reservations.add(reservation);
    return reservation;
  }

  private void admit() {
    while (!waiting.isEmpty()) {
      Waiting next = waiting.iterator().next();
      if (inUse > 0 && inUse + next.bytes > size) {
        return;
      }
      waiting.remove(next);
      if (!next.reservation.isDone()) {
        next.reservation.complete(add(next.bytes));
      }
    }
  }

  private void tick() {
    admit(); // The request at the head of the queue may have been abandoned.
    if (waiting.isEmpty()) {
      isTicking = false;
      return;
    }
    long now = System.nanoTime();
    for (Reservation reservation : List.copyOf(reservations)) {
      if (reservation.evict != null
          && now - reservation.lastProgress.getAsLong() > EVICTABLE_AFTER.toNanos()) {
        reservation.evict.run();
        reservation.release();
      }
    }
    loop.after(TICK, this::tick);
  }
}
