package synod.access.memory;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.access.loop.Loop;
import synod.access.loop.Ticker;
import synod.node.health.Refusal;

/**
 * Memory for which large requests or responses wait. For example, a response reserves memory before
 * its data is read from the store, and releases it once the data has been written to the socket.
 * Any thread may reserve and release memory; everything else is confined to the event loop.
 *
 * <p>A client that reads nothing must not delay other clients. Therefore:
 *
 * <ul>
 *   <li>A reservation must leave room for other clients and for smaller responses; see {@link
 *       #fits}.
 *   <li>Requests wait in one lane for each client address and order of magnitude, and overtake the
 *       lanes whose first request does not fit.
 *   <li>While any request is waiting, the reservations of clients that have stopped reading are
 *       evicted.
 * </ul>
 */
public final class MemoryBudget {
  /**
   * Time without progress after which a reservation can be evicted to make room for waiting
   * requests.
   */
  static final Duration EVICTABLE_AFTER = Duration.ofSeconds(1);

  /**
   * Time after which the first request in the queue is no longer overtaken. It exceeds the time
   * that evictions take, so it matters only when a flow of small responses would starve a large
   * one.
   */
  private static final Duration OVERDUE_AFTER = Duration.ofSeconds(3);

  /** The holder of the memory that is reserved without waiting. */
  private static final String NO_CLIENT = "";

  private static final Duration TICK = Duration.ofMillis(200);

  /** A longer queue is searched only once per turn, however many reservations end in that turn. */
  private static final int SHORT_QUEUE = 256;

  /** The size of the collector's regions, as set in {@code scripts/node.jvmopts}. */
  private static final int REGION_BYTES = 4 << 20;

  /** Leaves room for the sums in {@link #fits}. */
  private static final long UNLIMITED_BYTES = Long.MAX_VALUE / 8;

  /** Memory outside a budget, which a reservation borrows instead of waiting. */
  interface Spare {
    /** The number of bytes that may be borrowed now. */
    long available();

    /** Increases or decreases the number of borrowed bytes. */
    void count(long bytes);
  }

  private final Loop loop;
  private final @Nullable Spare spare;
  private final long size;
  private final Consumer<Refusal> refusals;

  /**
   * The sum of the reservations that are not borrowed. Invariant: no reservation is granted beyond
   * the limit, unless it is the only one.
   */
  private volatile long inUse;

  private final Set<Reservation> reservations = new LinkedHashSet<>();
  private final Map<String, Long> heldBy = new HashMap<>();
  private final FairQueue<Lane, Waiting> waiting = new FairQueue<>();

  /**
   * The first request in the queue at the last tick, and the number of ticks since it got there.
   */
  private @Nullable Waiting first;

  /** The length of the queue at the last tick, for other threads. */
  private volatile int waitingCount;

  private int ticksAsFirst;

  private final Ticker ticker;
  private boolean isAdmissionScheduled;

  private record Lane(String client, int magnitude) {
    static Lane of(String client, long bytes) {
      return new Lane(client, Long.numberOfLeadingZeros(bytes) / 2);
    }
  }

  private record Waiting(
      String client, long bytes, long since, CompletableFuture<Reservation> reservation) {}

  /** Creates a budget whose reservations are neither evicted nor given a timeout. */
  public MemoryBudget(Loop loop, long size) {
    this(loop, size, refusal -> {});
  }

  /**
   * Creates a budget for responses.
   *
   * @param refusals receives evictions and timeouts
   */
  public MemoryBudget(Loop loop, long size, Consumer<Refusal> refusals) {
    this(loop, size, refusals, null);
  }

  MemoryBudget(Loop loop, long size, Consumer<Refusal> refusals, @Nullable Spare spare) {
    this.spare = spare;
    this.refusals = refusals;
    this.loop = loop;
    ticker = new Ticker(loop, TICK, () -> !waiting.isEmpty(), this::tick);
    this.size = size;
  }

  /** Creates a budget for a caller that owns the memory of its responses, and so never waits. */
  public static MemoryBudget unlimited(Loop loop) {
    return new MemoryBudget(loop, UNLIMITED_BYTES);
  }

  public boolean isUnlimited() {
    return size == UNLIMITED_BYTES;
  }

  /**
   * The heap that an array of this many bytes takes. G1 gives a whole region to an array that fills
   * half of it, including the array's header.
   */
  public static long heapOf(long bytes) {
    return bytes > REGION_BYTES / 2 - 64 ? Math.max(bytes, REGION_BYTES) : bytes;
  }

  /** Like {@link #heapOf}, but also counts the unused rest of the last of several regions. */
  public static long regionsOf(long bytes) {
    return bytes > REGION_BYTES - 64
        ? ((bytes + 63) / REGION_BYTES + 1) * REGION_BYTES
        : heapOf(bytes);
  }

  /** The limit in bytes. */
  public long size() {
    return size;
  }

  /** The number of reserved bytes. Thread-safe. */
  public long used() {
    return inUse;
  }

  /** The number of requests that wait for memory, at most 200 ms ago. Thread-safe. */
  public int waiting() {
    return waitingCount;
  }

  /** Reports that a response was aborted because its client did not read it. */
  public void reportEviction() {
    refusals.accept(Refusal.UNREAD_RESPONSE);
  }

  /**
   * How long a client's requests of about this size or less have been waiting; 0 if none waits.
   * Larger requests do not count, because this request would overtake them.
   */
  long delayNanos(String client, long bytes) {
    long longest = 0;
    for (long less = bytes; less > 0 && isContended(); less /= 4) {
      Waiting oldest = waiting.peek(Lane.of(client, less));
      longest = oldest == null ? longest : Math.max(longest, loop.now() - oldest.since);
    }
    return longest;
  }

  /** Whether any request is waiting for memory. */
  public boolean isContended() {
    return !waiting.isEmpty();
  }

  /** Reserved memory; its owner must release it. */
  public final class Reservation {
    private final String client;

    /** Where the memory is borrowed; null if it belongs to the budget. */
    private final @Nullable Spare source;

    private long bytes;
    private boolean isEvictedLast;

    /**
     * The eviction task. Null while the data is being read from the store, which prevents eviction.
     */
    private @Nullable Runnable evict;

    private Predicate<Duration> isStalledFor = time -> false;

    private Reservation(String client, @Nullable Spare source) {
      this.source = source;
      this.client = client;
    }

    private void setBytes(long needed) {
      if (source != null) {
        source.count(needed - bytes);
      } else {
        long total = inUse + needed - bytes;
        inUse = total;
        if (heldBy.merge(client, needed - bytes, Long::sum) == 0) {
          heldBy.remove(client);
        }
      }
      bytes = needed;
    }

    /** Changes the reservation to the heap of the finished response, an array of this length. */
    public void resize(long length) {
      loop.execute(
          () -> {
            if (reservations.contains(this)) {
              setBytes(regionsOf(length));
              admit();
            }
          });
    }

    /**
     * Makes the reservation evictable. Call this method once the response is waiting only for the
     * client to read it.
     *
     * @param task drops the data, after which {@link #release} is called
     * @param isStalledFor tests whether the client has read nothing for the given time
     */
    public void evictBy(Runnable task, Predicate<Duration> isStalledFor) {
      evict = task;
      this.isStalledFor = isStalledFor;
    }

    /** Allows eviction only for a request that does not fit when all other memory is free. */
    public void evictLast() {
      isEvictedLast = true;
    }

    private void evictIfStalled() {
      if (evict != null && reservations.contains(this) && isStalledFor.test(EVICTABLE_AFTER)) {
        reportEviction();
        evict.run();
        release();
      }
    }

    /** Releases the memory; further calls do nothing. */
    public void release() {
      loop.execute(
          () -> {
            if (reservations.remove(this)) {
              setBytes(0);
              admit();
            }
          });
    }
  }

  /**
   * Reserves memory. A client's requests of similar size are granted in call order.
   *
   * @param client the client's IP address
   * @return a future that completes once the memory is available; a caller that no longer needs the
   *     memory must complete the future exceptionally
   */
  public CompletableFuture<Reservation> reserve(String client, long bytes) {
    CompletableFuture<Reservation> reservation = new CompletableFuture<>();
    loop.execute(
        () -> {
          Waiting entry = new Waiting(client, bytes, loop.now(), reservation);
          if (waiting.isEmpty() && isDue(entry)) {
            grant(entry);
            return;
          }
          waiting.add(Lane.of(client, bytes), entry);
          reservation.exceptionally(
              failure -> {
                loop.execute(() -> waiting.remove(entry));
                return null;
              });
          admit();
          if (!waiting.isEmpty()) {
            ticker.start();
          }
        });
    return reservation;
  }

  /**
   * Like {@link #reserve(String, long)}, with a timeout.
   *
   * @param late supplies the exception that fails the future at the timeout
   */
  public CompletableFuture<Reservation> reserve(
      String client, long bytes, Duration timeout, Supplier<RuntimeException> late) {
    CompletableFuture<Reservation> reservation = reserve(client, bytes);
    if (!reservation.isDone()) {
      Loop.Timer timer =
          loop.after(
              timeout,
              () -> {
                refusals.accept(Refusal.LATE_RESPONSE);
                reservation.completeExceptionally(late.get());
              });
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
    assert loop.inEventLoop();
    if (!waiting.isEmpty() || inUse + bytes > size) {
      return null;
    }
    return add(NO_CLIENT, bytes, null);
  }

  private Reservation add(String client, long bytes, @Nullable Spare source) {
    Reservation reservation = new Reservation(client, source);
    reservation.setBytes(bytes);
    reservations.add(reservation);
    return reservation;
  }

  private void admit() {
    if (waiting.isEmpty()) {
      return;
    }
    if (waiting.size() <= SHORT_QUEUE) {
      admitNow();
    } else if (!isAdmissionScheduled) {
      isAdmissionScheduled = true;
      loop.after(
          Duration.ZERO,
          () -> {
            isAdmissionScheduled = false;
            admitNow();
          });
    }
  }

  private void admitNow() {
    waiting.pollReady(this::isDue, this::grant);
  }

  private void grant(Waiting request) {
    if (!request.reservation.isDone()) {
      request.reservation.complete(
          add(request.client, request.bytes, mayUseBudget(request) ? null : spare));
    }
  }

  private boolean isDue(Waiting request) {
    return mayUseBudget(request) || (spare != null && request.bytes <= spare.available());
  }

  private boolean mayUseBudget(Waiting request) {
    return fits(request) && !wouldStarveFirst(request);
  }

  /**
   * A client may hold three times the memory that remains free. The new request counts twice, so
   * that a client whose large responses have reached the limit can still get much smaller ones. A
   * request may take all free memory if there is nothing to wait for but a last-resort eviction.
   */
  private boolean fits(Waiting request) {
    long held = heldBy.getOrDefault(request.client, 0L);
    long free = size - inUse - request.bytes;
    return inUse == 0 || held + 2 * request.bytes <= 3 * free || (free >= 0 && areAllEvictedLast());
  }

  private boolean areAllEvictedLast() {
    return reservations.stream().allMatch(each -> each.isEvictedLast);
  }

  /** An overdue request whose client holds memory delays only that client. */
  private boolean wouldStarveFirst(Waiting request) {
    return first != null
        && ticksAsFirst >= OVERDUE_AFTER.dividedBy(TICK)
        && first.equals(waiting.peek())
        && !first.equals(request)
        && (first.client.equals(request.client) || !heldBy.containsKey(first.client));
  }

  private void tick() {
    admitNow(); // The request at the head of the queue may have been abandoned.
    ticksAsFirst = first != null && first.equals(waiting.peek()) ? ticksAsFirst + 1 : 0;
    first = waiting.peek();
    waitingCount = waiting.size();
    if (waiting.isEmpty()) {
      return;
    }
    boolean isLastResort = areAllEvictedLast();
    // A slow client can seem stalled, so only as many as needed go, and those that lose least.
    List<Reservation> newestFirst = new ArrayList<>(reservations);
    Collections.reverse(newestFirst);
    for (Reservation reservation : newestFirst) {
      if (isContended() && (isLastResort || !reservation.isEvictedLast)) {
        reservation.evictIfStalled();
      }
    }
  }
}
