package synod.client;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.function.Consumer;
import java.util.function.Function;
import synod.client.LockHolds.Hold;
import synod.client.exception.LockLostException;
import synod.client.exception.RefusedException;

/**
 * A fair distributed lock with fencing tokens. It has one holder at a time across all threads and
 * processes, and is granted in request order. The exception is the read lock of a {@link
 * SynodReadWriteLock}, which its holders share.
 *
 * <pre>{@code
 * SynodLock lock = client.lock("backup");
 * lock.lock();
 * try {
 *   backup.run(lock.token());
 * } finally {
 *   lock.unlock();
 * }
 * }</pre>
 *
 * <p>With {@link #withLock(Action) withLock}, {@link #callWithLock} and the methods of {@link
 * Lock}, the lock belongs to the calling thread, which may re-enter it. All {@code SynodLock}
 * objects with the same client and name are the same lock. {@link #acquire} and {@link #tryAcquire}
 * instead return an {@link Ownership} that any thread may release; they are not reentrant, and
 * instead of waiting for a lock that the calling thread has locked, they throw an {@link
 * IllegalStateException}. In both cases the lock can be lost; {@link Ownership} describes when, and
 * how to guard against it.
 *
 * <p>If a thread ends without unlocking, the lock stays held, as a {@link
 * java.util.concurrent.locks.ReentrantLock} does, and the client logs a warning. To free the lock,
 * delete the key that the warning names, or close the client.
 *
 * <p>Only the {@code Async} methods wait without blocking a thread. A call that times out, is
 * interrupted or throws withdraws its request in the background, and releases the lock if it was
 * granted at the same moment. Waiting continues through outages of the store. A {@link
 * RefusedException} is thrown if the client is closed or the store rejects the request, for example
 * for lack of permission. Calls that do not wait also throw it if the store is unavailable. During
 * an outage, {@link #tryLock()} and any call with a timeout of zero can therefore take the client's
 * request timeout.
 *
 * <p>A wait can itself fail, for example when hundreds of tasks block in the common {@code
 * ForkJoinPool}. The call then throws the pool's {@code RejectedExecutionException}. Run many
 * blocking tasks on an executor of their own.
 *
 * <p>Without contention, acquiring and releasing take one round trip each, plus one to grant a
 * lease if the client has no spare lease. Thread-safe.
 */
public final class SynodLock implements Lock {
  /** The default TTL: the longest time that waiters are blocked after a holder dies. */
  public static final Duration DEFAULT_TTL = Duration.ofSeconds(10);

  /**
   * Work that needs the lock and has no result. It extends {@link Consumer} so that Java prefers it
   * when it chooses between the two forms of {@code withLock}.
   *
   * @param <E> the checked exception that the work throws, if any
   */
  @FunctionalInterface
  public interface Action<E extends Exception> extends Consumer<Ownership> {
    /** Does the work. The ownership has the fencing token, and must not be released here. */
    void run(Ownership ownership) throws E;

    /** Like {@link #run}, but wraps a checked exception in a {@link CompletionException}. */
    @Override
    @SuppressWarnings("FunctionalInterfaceMethodChanged") // A Consumer cannot throw it unwrapped.
    default void accept(Ownership ownership) {
      try {
        run(ownership);
      } catch (RuntimeException e) {
        throw e;
      } catch (Exception e) {
        throw new CompletionException(e);
      }
    }
  }

  /**
   * Work that needs the lock and has a result.
   *
   * @param <T> the type of the result
   * @param <E> the checked exception that the work throws, if any
   */
  @FunctionalInterface
  public interface Task<T, E extends Exception> {
    /** Does the work. The ownership has the fencing token, and must not be released here. */
    T run(Ownership ownership) throws E;
  }

  private final LockQueue queue;
  private final LockHolds holds;

  SynodLock(LockQueue queue) {
    this.queue = queue;
    holds = Internals.context(queue.client()).holds();
  }

  /**
   * Waits for the lock, runs a task on this thread, and unlocks however the task ends. The task may
   * re-enter the lock.
   *
   * @throws LockLostException if the lock was lost meanwhile. If the task has also thrown, the loss
   *     is added to its exception as suppressed
   */
  @SuppressWarnings("overloads") // An Action is a Consumer, so no call is ambiguous.
  public <E extends Exception> void withLock(Action<E> task) throws E, InterruptedException {
    Objects.requireNonNull(task, "task");
    callWithLock(
        ownership -> {
          task.run(ownership);
          return ownership;
        });
  }

  /**
   * Like {@link #withLock(Action)}. Kotlin chooses this form for a lambda, because it cannot infer
   * the type of an exception.
   */
  @SuppressWarnings("overloads")
  public void withLock(Consumer<Ownership> task) throws InterruptedException {
    Action<RuntimeException> action = Objects.requireNonNull(task, "task")::accept;
    withLock(action);
  }

  /**
   * Like {@link #withLock(Action)}, but returns the task's result. It has its own name because Java
   * could not choose an overload for a lambda such as {@code held -> work()}.
   */
  @SuppressWarnings("try") // The resource exists only to unlock.
  public <T, E extends Exception> T callWithLock(Task<T, E> task) throws E, InterruptedException {
    Objects.requireNonNull(task, "task");
    lockInterruptibly();
    try (Unlocking unlocking = this::unlock) {
      return task.run(ownership());
    }
  }

  private interface Unlocking extends AutoCloseable {
    @Override
    void close();
  }

  /**
   * Waits for the lock without blocking, starts a task on a callback thread, and releases the lock
   * when the task's stage completes or the task throws. It is not reentrant.
   *
   * <p>Giving up the result withdraws a waiting request. A task that has started keeps the lock
   * until its stage completes, whatever happens to the result or to its dependent stages.
   *
   * @return the task's result, after the release. It fails with the task's exception, or else with
   *     a {@link LockLostException} if the lock was lost meanwhile
   */
  public <T> Pending<T> withLockAsync(Function<Ownership, ? extends CompletionStage<T>> task) {
    return LockRequest.scoped(queue, Objects.requireNonNull(task, "task"));
  }

  /**
   * Waits for the lock, and returns an ownership that any thread may release.
   *
   * @throws IllegalStateException if this thread has acquired the exclusive lock earlier and that
   *     ownership is still open, so that it would wait forever. Code that hands ownerships to other
   *     threads uses {@link #acquireAsync} instead
   */
  public Ownership acquire() throws InterruptedException {
    return remember(await(LockRequest.FOREVER)).orElseThrow();
  }

  /** Like {@link #acquire}, but returns an empty result if the lock is not free. */
  public Optional<Ownership> tryAcquire() {
    return remember(LockRequest.awaitUninterruptibly(queue, 0));
  }

  /**
   * Like {@link #acquire}, but returns an empty result when the timeout expires.
   *
   * @param timeout how long to wait; zero to acquire the lock only if it is free. A free lock is
   *     acquired however short the timeout is, provided that the store responds within two seconds
   */
  public Optional<Ownership> tryAcquire(Duration timeout) throws InterruptedException {
    return remember(await(TimeUnit.NANOSECONDS.convert(timeout)));
  }

  /**
   * Like {@link #acquire}, but does not block. Cancelling or completing the result, or a stage that
   * is chained to it, withdraws the request, as {@link Pending} describes. If the result already
   * holds the ownership, the caller must {@link Ownership#release release} it instead, so prefer
   * {@link #withLockAsync}.
   */
  public Pending<Ownership> acquireAsync() {
    return LockRequest.submit(queue, LockRequest.FOREVER, Optional::orElseThrow);
  }

  /** Like {@link #acquireAsync}, with a timeout as in {@link #tryAcquire(Duration)}. */
  public Pending<Optional<Ownership>> tryAcquireAsync(Duration timeout) {
    return LockRequest.submit(queue, TimeUnit.NANOSECONDS.convert(timeout), acquired -> acquired);
  }

  private Optional<Ownership> remember(Optional<Ownership> acquired) {
    acquired.ifPresent(ownership -> holds.addAcquired(queue, ownership));
    return acquired;
  }

  private Optional<Ownership> await(long nanos) throws InterruptedException {
    if (nanos > 0) {
      checkMayWait(nanos);
    }
    return LockRequest.await(queue, nanos);
  }

  private void checkMayWait(long nanos) {
    if (holds.get(queue) != null) {
      throw new IllegalStateException(
          "this thread has locked " + queue.name() + " and would wait for itself: unlock it first");
    }
    if (holds.hasAcquiredOtherSide(queue)) {
      throw queue.isShared()
          ? new IllegalStateException(
              "this thread has acquired the write lock "
                  + queue.name()
                  + " and would wait for itself: downgrade or release it first")
          : cannotUpgrade();
    }
    if (nanos == LockRequest.FOREVER && holds.hasAcquiredExclusively(queue)) {
      throw new IllegalStateException(
          "this thread has acquired "
              + queue.name()
              + " and would wait for itself: close that ownership first, nest withLock instead, or use acquireAsync if another thread releases it");
    }
  }

  private IllegalStateException cannotUpgrade() {
    return new IllegalStateException(
        "the read lock "
            + queue.name()
            + " cannot be upgraded, because two readers would wait for each other: release it first");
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
      checkMayWait(LockRequest.FOREVER);
      enter(LockRequest.awaitUninterruptibly(queue, LockRequest.FOREVER));
    }
  }

  @Override
  public void lockInterruptibly() throws InterruptedException {
    LockRequest.checkInterrupt();
    if (!reenter()) {
      enter(await(LockRequest.FOREVER));
    }
  }

  @Override
  public boolean tryLock() {
    return reenter() || enter(LockRequest.awaitUninterruptibly(queue, 0));
  }

  @Override
  public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
    LockRequest.checkInterrupt();
    return reenter() || enter(await(unit.toNanos(time)));
  }

  private boolean enter(Optional<Ownership> acquired) {
    acquired.ifPresent(
        ownership -> {
          count(new Hold(ownership, 0, 0), 1);
          ownership.warnIfAbandonedBy(Thread.currentThread());
        });
    return acquired.isPresent();
  }

  private boolean reenter() {
    Hold hold = holds.get(queue);
    if (hold == null) {
      return false;
    }
    if (!hold.ownership().isHeld()) {
      throw hold.ownership().lostException();
    }
    if (!queue.isShared() && hold.writes() == 0) {
      throw cannotUpgrade();
    }
    count(hold, 1);
    return true;
  }

  private void count(Hold hold, int change) {
    holds.set(
        queue,
        queue.isShared()
            ? new Hold(hold.ownership(), hold.reads() + change, hold.writes())
            : new Hold(hold.ownership(), hold.reads(), hold.writes() + change));
  }

  /**
   * Decrements the hold count. At zero, releases the lock as {@link Ownership#close} does. A writer
   * that has also locked the read lock keeps that lock, and admits other readers.
   *
   * @throws LockLostException if the hold count has reached zero and the lock was lost earlier. The
   *     thread may then lock again
   * @throws IllegalMonitorStateException if the current thread has not locked this object
   */
  @Override
  public void unlock() {
    Hold hold = hold();
    count(hold, -1);
    if (hold.reads() + hold.writes() == 1) {
      hold.ownership().await(hold.ownership().release(), "release");
    } else if (!queue.isShared() && hold.writes() == 1) {
      hold.ownership().await(hold.ownership().downgrade(), "downgrade");
    }
  }

  private Hold hold() {
    Hold hold = holds.get(queue);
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
    Hold hold = holds.get(queue);
    if (hold == null) {
      return 0;
    }
    return queue.isShared() ? hold.reads() : hold.writes();
  }

  /** Always throws an {@link UnsupportedOperationException}. */
  @Override
  public Condition newCondition() {
    throw new UnsupportedOperationException("a SynodLock has no conditions; use a watch instead");
  }
}
