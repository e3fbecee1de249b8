package synod.access.memory;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import synod.access.loop.EventLoop;

/**
 * The memory for unanswered requests. Confined to the event loop, except for {@link #used}.
 *
 * <p>A request passes through up to three stages, and each stage has a part of the memory:
 *
 * <ol>
 *   <li>Its first bytes are <em>buffered</em>. A client may send one flow control window without
 *       asking, so only this stage can refuse a request. Authenticated clients may first borrow
 *       from the {@link ConnectionMemoryPool}, while that is less than half full.
 *   <li>A large request waits until it may <em>upload</em> the rest.
 *   <li>A request that takes much memory when it is parsed waits until it may <em>execute</em>.
 * </ol>
 *
 * <p>A request is refused at once if it would queue behind a request from the same address that has
 * already waited for a quarter of its timeout. Small requests overtake much larger requests.
 *
 * <p>Before an upload or an execution waits, it borrows from the first stage, so that requests wait
 * only when about half of the memory is in use.
 *
 * <p>Invariant: a request waits only for the memory of a later stage, and the later stages lend
 * nothing. Requests therefore cannot wait for each other in a cycle.
 */
public final class RequestMemory {
  /** Requests longer than this wait for their upload. It is HTTP/2's initial window size. */
  public static final int LARGE_BYTES = 64 << 10;

  /** A request that takes at most this much memory is short: it never waits, and has a reserve. */
  public static final int SHORT_BYTES = 2 << 10;

  /** A client address may buffer at most this many times the amount that remains free. */
  private static final int HELD_PER_FREE = 3;

  /** Whether a parsed request may be executed. */
  public enum AdmissionDecision {
    NOW,
    LATER,
    REFUSED
  }

  private final EventLoop loop;
  private final @Nullable ConnectionMemoryPool lender;
  private final Runnable onRefusal;
  private final long size;
  private final MemoryBudget uploads;
  private final MemoryBudget executions;
  private final long maxBuffered;

  private final Map<String, Long> bufferedBy = new HashMap<>();
  private volatile long buffered;
  private boolean hasRefused;

  /**
   * @param size in bytes
   * @param lender null for the memory of unauthenticated clients, whose requests are small and
   *     never wait, so that the first stage has all of it
   * @param onRefusal runs whenever a request gets no memory
   */
  public RequestMemory(
      EventLoop loop, long size, @Nullable ConnectionMemoryPool lender, Runnable onRefusal) {
    this.lender = lender;
    this.loop = loop;
    this.size = size;
    this.onRefusal = onRefusal;
    long staged = lender == null ? 0 : size;
    uploads = new MemoryBudget(loop, staged / 5, refusal -> {}, new SpareBuffers());
    executions = new MemoryBudget(loop, staged / 4, refusal -> {}, new SpareBuffers());
    maxBuffered = size - uploads.size() - executions.size();
  }

  /** The last third of the first stage is kept for the reserves and for the requests that wait. */
  private final class SpareBuffers implements MemoryBudget.Spare {
    @Override
    public long available() {
      return maxBuffered / 3 * 2 - buffered;
    }

    @Override
    public void count(long bytes) {
      long total = buffered + bytes;
      buffered = total;
    }
  }

  public long size() {
    return size;
  }

  /** The number of bytes that all stages hold. Thread-safe. */
  public long used() {
    return buffered + uploads.used() + executions.used();
  }

  /** The number of requests that wait for memory. Thread-safe. */
  public int waiting() {
    return uploads.waiting() + executions.waiting();
  }

  /** Whether requests are waiting, or have been refused since the last call. */
  public boolean pollShortage() {
    boolean isShort = hasRefused || uploads.isContended() || executions.isContended();
    hasRefused = false;
    return isShort;
  }

  /**
   * Opens the account of one request.
   *
   * @param client the client's IP address
   * @param isKnown whether the client is authenticated, which the reserve for short requests needs
   */
  public Account account(String client, boolean isKnown) {
    return new Account(client, isKnown);
  }

  /** The memory of one request. */
  public final class Account {
    private final String client;
    private final boolean isKnown;
    private boolean isUrgent;

    /** The bytes that the request holds outside the stage of execution. */
    private long held;

    /** The part of the held bytes that is borrowed. */
    private long borrowed;

    /** The size of the granted upload, which covers that many of the held bytes. */
    private long covered;

    /** The size of the current execution if it is short, and therefore part of the held bytes. */
    private long shortExecution;

    private @Nullable CompletableFuture<MemoryBudget.Reservation> upload;
    private @Nullable CompletableFuture<MemoryBudget.Reservation> execution;

    private Account(String client, boolean isKnown) {
      this.client = client;
      this.isKnown = isKnown;
    }

    /** Sets whether the request may use all of the reserve, as lease renewals and probes may. */
    public void setUrgent(boolean isUrgent) {
      this.isUrgent = isUrgent;
    }

    /** Acquires additional bytes without waiting. Returns false if there is no room. */
    public boolean hold(long bytes) {
      long more = growth(bytes);
      if (more == 0 || hasRoom(more)) {
        count(bytes);
      } else if (isKnown
          && lender != null
          && lender.hasRoom(more, ConnectionMemoryPool.Purpose.BURST)) {
        lender.count(more);
        borrowed += more;
        held += bytes;
      } else {
        hasRefused = true;
        onRefusal.run();
        return false;
      }
      return true;
    }

    private boolean hasRoom(long more) {
      long free = maxBuffered - buffered - more;
      if (isUrgent && held + more <= 2 * LARGE_BYTES) {
        return free >= 0;
      } else if (isKnown && held + more <= 2 * SHORT_BYTES) {
        return free >= maxBuffered / 32;
      }
      return free >= maxBuffered / 8
          && bufferedBy.getOrDefault(client, 0L) + more <= HELD_PER_FREE * free;
    }

    /** Increases or decreases the number of held bytes, ignoring the limit. */
    public void count(long bytes) {
      buffer(growth(bytes));
      held += bytes;
    }

    private long growth(long bytes) {
      return Math.max(0, held + bytes - covered) - Math.max(0, held - covered);
    }

    private void cover(long bytes) {
      buffer(Math.max(0, held - bytes) - Math.max(0, held - covered));
      covered = bytes;
    }

    private void buffer(long change) {
      long returned = Math.min(borrowed, Math.max(0, -change));
      if (lender != null) {
        lender.count(-returned);
      }
      borrowed -= returned;
      long bytes = change + returned;
      long total = buffered + bytes;
      buffered = total;
      if (bytes != 0 && bufferedBy.merge(client, bytes, Long::sum) == 0) {
        bufferedBy.remove(client);
      }
    }

    /**
     * Waits for the memory to receive a large request. May be called only once.
     *
     * @param granted runs when the memory is reserved, possibly at once
     */
    public void reserveUpload(long bytes, Runnable granted) {
      CompletableFuture<MemoryBudget.Reservation> own = uploads.reserve(client, bytes);
      upload = own;
      Runnable unlessEnded =
          () -> {
            if (upload == own) {
              cover(bytes);
              granted.run();
            }
          };
      if (own.isDone()) {
        unlessEnded.run();
      } else {
        own.thenRunAsync(unlessEnded, loop::next);
      }
    }

    /** Ends the upload, or stops waiting for it. The held bytes remain held. */
    public void endUpload() {
      cover(0);
      release(upload);
      upload = null;
    }

    /**
     * Acquires the memory that a parsed request retains until {@link #endExecution}.
     *
     * @param resume runs later if the result is {@link AdmissionDecision#LATER}. The caller must
     *     drop the parsed request meanwhile, and then parse it and call this method again
     */
    public AdmissionDecision beginExecution(long bytes, Runnable resume) {
      if (bytes <= SHORT_BYTES || lender == null) {
        // Even an empty request is refused when cancelled calls have used up the memory.
        long needed = Math.max(1, bytes);
        shortExecution = hold(needed) ? needed : 0;
        return shortExecution > 0 ? AdmissionDecision.NOW : AdmissionDecision.REFUSED;
      }
      CompletableFuture<MemoryBudget.Reservation> own =
          execution == null ? executions.reserve(client, bytes) : execution;
      execution = own;
      if (own.isDone()) {
        return AdmissionDecision.NOW;
      }
      own.thenRunAsync(
          () -> {
            if (execution == own) {
              resume.run();
            }
          },
          loop::next);
      return AdmissionDecision.LATER;
    }

    /** Releases the memory of {@link #beginExecution}, or stops waiting for it. */
    public void endExecution() {
      count(-shortExecution);
      shortExecution = 0;
      release(execution);
      execution = null;
    }

    private static void release(@Nullable CompletableFuture<MemoryBudget.Reservation> memory) {
      if (memory != null && (memory.isDone() || !memory.cancel(false))) {
        memory.join().release();
      }
    }

    /** The expected wait for {@link #reserveUpload}; see {@link MemoryBudget#delayNanos}. */
    public long uploadDelayNanos(long bytes) {
      return uploads.delayNanos(client, bytes);
    }

    /** The expected wait for {@link #beginExecution}. */
    public long executionDelayNanos(long bytes) {
      return executions.delayNanos(client, bytes);
    }

    /** Whether the request holds any memory beyond the reserve for short requests. */
    public boolean isEvictable() {
      return held > (isKnown ? SHORT_BYTES : 0) || covered > 0 || execution != null;
    }

    /** Releases all memory of this account. */
    public void close() {
      endExecution();
      count(-held);
      endUpload();
    }
  }
}
