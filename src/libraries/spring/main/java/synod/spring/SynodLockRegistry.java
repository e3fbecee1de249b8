package synod.spring;

import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.springframework.integration.support.locks.LockRegistry;
import synod.client.SynodClient;
import synod.client.SynodLock;
import synod.model.internal.LeaseBudget;
import synod.model.recipe.RecipeKind;

/**
 * A Spring Integration {@link LockRegistry} backed by Synod. Its locks behave like {@link
 * SynodLock}: they are fair and reentrant, and they are renewed while they are held. The registry
 * keeps state only for locks that a thread holds or waits for, so any number of names may be used.
 *
 * <p>If a lock was lost, its last {@code unlock} releases it and then throws {@link
 * synod.client.exception.LockLostException}. Thread-safe.
 */
public final class SynodLockRegistry implements LockRegistry<Lock> {
  private final SynodClient client;
  private final String prefix;
  private final Duration ttl;
  private final ConcurrentMap<String, InUse> inUse = new ConcurrentHashMap<>();

  /**
   * A lock and its reference count: the number of holds plus waiting calls, which is always
   * positive.
   */
  private record InUse(SynodLock lock, int uses) {}

  /** One of the ways to acquire a lock. */
  private interface Attempt<E extends Exception> {
    boolean acquire(SynodLock lock) throws E;
  }

  /**
   * Creates a registry. Registries with the same prefix share their locks.
   *
   * @param prefix is put before each name to form the name for {@link SynodClient#lock}
   * @param ttl how long a lock outlasts a crashed or paused holder; {@link SynodClient} gives the
   *     minimum
   */
  public SynodLockRegistry(SynodClient client, String prefix, Duration ttl) {
    this.client = client;
    this.prefix = prefix;
    this.ttl = LeaseBudget.requireValid(ttl);
  }

  /**
   * Returns the lock with the given name. The results for one name are equal.
   *
   * @throws IllegalArgumentException if the name is not a string, or is not a valid name for a lock
   */
  @Override
  public Lock obtain(Object name) {
    if (name instanceof String text) {
      RecipeKind.check("the name of the lock with its prefix", prefix + text);
      return new Handle(text);
    }
    throw new IllegalArgumentException("the name of a lock must be a String, but is " + name);
  }

  /**
   * Returns the fencing token of a lock that the current thread holds. Each later holder of that
   * lock has a higher token.
   *
   * @throws IllegalMonitorStateException if the current thread does not hold the lock
   */
  public long token(String name) {
    return held(name).token();
  }

  /** Returns the number of locks for which the registry keeps state. */
  int size() {
    return inUse.size();
  }

  private SynodLock held(String name) {
    InUse entry = inUse.get(name);
    if (entry == null || entry.lock.getHoldCount() == 0) {
      throw new IllegalMonitorStateException("this thread does not hold the lock " + name);
    }
    return entry.lock;
  }

  private <E extends Exception> boolean acquire(String name, Attempt<E> attempt) throws E {
    InUse first = new InUse(client.lock(prefix + name, ttl), 1);
    InUse entry = inUse.merge(name, first, (old, unused) -> new InUse(old.lock, old.uses + 1));
    boolean acquired = false;
    try {
      acquired = attempt.acquire(entry.lock);
      return acquired;
    } finally {
      if (!acquired) {
        endUse(name);
      }
    }
  }

  private void endUse(String name) {
    inUse.computeIfPresent(
        name, (same, old) -> old.uses == 1 ? null : new InUse(old.lock, old.uses - 1));
  }

  /** A stateless view of a lock. All handles with the same name are interchangeable. */
  private final class Handle implements Lock {
    private final String name;

    Handle(String name) {
      this.name = name;
    }

    @Override
    public void lock() {
      acquire(
          name,
          lock -> {
            lock.lock();
            return true;
          });
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
      acquire(
          name,
          lock -> {
            lock.lockInterruptibly();
            return true;
          });
    }

    @Override
    public boolean tryLock() {
      return acquire(name, SynodLock::tryLock);
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
      return acquire(name, lock -> lock.tryLock(time, unit));
    }

    @Override
    public void unlock() {
      SynodLock lock = held(name);
      try {
        lock.unlock();
      } finally {
        endUse(name);
      }
    }

    @Override
    public Condition newCondition() {
      throw new UnsupportedOperationException("distributed locks have no conditions");
    }

    private SynodLockRegistry registry() {
      return SynodLockRegistry.this;
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Handle that
          && registry().equals(that.registry())
          && name.equals(that.name);
    }

    @Override
    public int hashCode() {
      return name.hashCode();
    }
  }
}
