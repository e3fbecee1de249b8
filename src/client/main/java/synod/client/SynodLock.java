package synod.client;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import synod.client.exception.LockLostException;
import synod.client.exception.RefusedException;

/**
 * A fair distributed lock with fencing tokens. It has one holder at a time across all threads and
 * processes, and is granted in request order. The exception is the read lock of a {@link
 * SynodReadWriteLock}, which its holders share.
 *
 * <pre>{@code
 * SynodLock lock = new SynodLock(client, "backup");
 * lock.lock();
 * try {
 *   backup.run(lock.token());
 * } finally {
 *   lock.unlock();
 * }
 * }</pre>
 *
 * <p>With the methods of {@link Lock}, the lock belongs to the calling thread, which may re-enter
 * it through the same {@code SynodLock} object. {@link #acquire} and {@link #tryAcquire} instead
 * return an {@link Ownership} that any thread may release; they are not reentrant, and instead of
 * waiting for a lock that the calling thread has locked, they throw an {@link
 * IllegalStateException}. In both cases the lock can be lost; {@link Ownership} describes when, and
 * how to guard against it.
 *
 * <p>All methods that acquire the lock block. A call that times out, is interrupted or throws
 * withdraws its request in the background, and releases the lock if it was granted at the same
 * moment. Waiting continues through outages of the store. A {@link RefusedException} is thrown if
 * the client is closed or the store rejects the request, for example for lack of permission. Calls
 * that do not wait also throw it if the store is unavailable.
 *
 * <p>The lock uses all keys that start with {@code name + "/"}, so one lock's name must not start
 * with another lock's name and a slash. Without contention, acquiring and releasing take one round
 * trip each, plus one to grant a lease if the client has no spare lease. Thread-safe.
 */
public final class SynodLock implements Lock {
  /** The default TTL: the longest time that waiters are blocked after a holder dies. */
  public static final Duration DEFAULT_TTL = Duration.ofSeconds(10);

  private final LockQueue queue;
  private final boolean isReadLock;

  /** The threads that have locked this lock, or the other lock of the same read-write lock. */
  private final Map<Thread, Hold> holds;

  /** A thread's ownership, and how often the thread has locked it for reading and for writing. */
  private record Hold(Ownership ownership, int reads, int writes) {}

  /** Creates a lock with the {@link #DEFAULT_TTL}. */
  public SynodLock(SynodClient client, String name) {
    this(client, name, DEFAULT_TTL);
  }

  /**
   * Creates a lock.
   *
   * @param ttl how long waiters may be blocked after a holder dies; at least one second. A holder
   *     that cannot reach the store for three quarters of the TTL loses the lock
   */
  public SynodLock(SynodClient client, String name, Duration ttl) {
    queue = LockQueue.exclusive(client, name, ttl);
    isReadLock = false;
    holds = new ConcurrentHashMap<>();
  }

  /** Creates the read lock that belongs to a write lock. */
  SynodLock(SynodLock write) {
    queue = LockQueue.shared(write.queue.client(), write.queue.name(), write.queue.ttl());
    isReadLock = true;
    holds = write.holds;
  }

  /** Waits for the lock, and returns an ownership that is not tied to the current thread. */
  public Ownership acquire() throws InterruptedException {
    return await(Long.MAX_VALUE).orElseThrow();
  }

  /** Like {@link #acquire}, but returns an empty result if the lock is not free. */
  public Optional<Ownership> tryAcquire() {
    return LockRequest.awaitUninterruptibly(queue, LockQueue.NO_VALUE, false);
  }

  /**
   * Like {@link #acquire}, but returns an empty result when the timeout expires.
   *
   * @param timeout how long to wait, including the round trips to the store; zero to acquire the
   *     lock only if it is free
   */
  public Optional<Ownership> tryAcquire(Duration timeout) throws InterruptedException {
    return await(TimeUnit.NANOSECONDS.convert(timeout));
  }

  private Optional<Ownership> await(long nanos) throws InterruptedException {
    if (nanos > 0 && holds.containsKey(Thread.currentThread())) {
      throw new IllegalStateException(
          "this thread has locked " + queue.name() + " and would wait for itself: unlock it first");
    }
    return LockRequest.await(queue, LockQueue.NO_VALUE, nanos);
  }

  /**
   * Waits for the lock, ignoring interrupts.
   *
   * @throws LockLostException if the thread re-enters a lock that it has lost. The other locking
   *     methods do the same
   */
  @Override
  public void lock() {
    if (!reenter()) {
      enter(LockRequest.awaitUninterruptibly(queue, LockQueue.NO_VALUE, true));
    }
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    LockRequest.checkInterrupt();
    if (!reenter()) {
      enter(Optional.of(acquire()));
    }
  }

  @Override
  public boolean tryLock() {
    return reenter() || enter(tryAcquire());
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    LockRequest.checkInterrupt();
    return reenter() || enter(await(unit.toNanos(time)));
  }

  private boolean enter(Optional<Ownership> acquired) {
    acquired.ifPresent(ownership -> count(new Hold(ownership, 0, 0), 1));
    return acquired.isPresent();
  }

  private boolean reenter() {
    Hold hold = holds.get(Thread.currentThread());
    if (hold == null) {
      return false;
    }
    if (!hold.ownership().isHeld()) {
      throw lost(hold);
    }
    if (!isReadLock && hold.writes() == 0) {
      throw new IllegalStateException(
          "the read lock "
              + queue.name()
              + " cannot be upgraded, because two readers would wait for each other: unlock it first");
    }
    count(hold, 1);
    return true;
  }

  private void count(Hold hold, int change) {
    holds.put(
        Thread.currentThread(),
        isReadLock
            ? new Hold(hold.ownership(), hold.reads() + change, hold.writes())
            : new Hold(hold.ownership(), hold.reads(), hold.writes() + change));
  }

  /**
   * Decrements the hold count. At zero, releases the lock as {@link Ownership#close} does.
   *
   * @throws LockLostException if the hold count has reached zero and the lock was lost earlier. The
   *     thread may then lock again
   * @throws IllegalMonitorStateException if the current thread has not locked this object
   */
  @Override
  public void unlock() {
    Hold hold = hold();
    if (hold.reads() + hold.writes() > 1) {
      count(hold, -1);
      return;
    }
    holds.remove(Thread.currentThread());
    if (hold.ownership().isHeld()) {
      hold.ownership().close();
    } else {
      LockLostException lost = lost(hold);
      hold.ownership().release();
      throw lost;
    }
  }

  private LockLostException lost(Hold hold) {
    String why = hold.ownership().ended().getNow("its lease was not renewed in time");
    return new LockLostException("the lock " + queue.name() + " was lost: " + why);
  }

  private Hold hold() {
    Hold hold = holds.get(Thread.currentThread());
    if (hold == null || getHoldCount() == 0) {
      throw new IllegalMonitorStateException("this thread does not hold the lock " + queue.name());
    }
    return hold;
  }

  /**
   * Returns the current thread's ownership, which reports a loss of the lock.
   *
   * @throws IllegalMonitorStateException if the current thread has not locked this object
   */
  public Ownership ownership() {
    return hold().ownership();
  }

  /**
   * Returns the current thread's {@link Ownership#token fencing token}.
   *
   * @throws IllegalMonitorStateException if the current thread has not locked this object
   */
  public long token() {
    return ownership().token();
  }

  /** Returns whether the current thread has locked this object and has not lost the lock. */
  public boolean isHeldByCurrentThread() {
    return getHoldCount() > 0 && ownership().isHeld();
  }

  /** Returns how many times the current thread must call {@link #unlock}. */
  public int getHoldCount() {
    Hold hold = holds.get(Thread.currentThread());
    if (hold == null) {
      return 0;
    }
    return isReadLock ? hold.reads() : hold.writes();
  }

  /** Always throws an {@link UnsupportedOperationException}. */
  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException("a SynodLock has no conditions; use a watch instead");
  }
}
