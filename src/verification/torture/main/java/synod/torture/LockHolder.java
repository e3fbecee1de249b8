package synod.torture;

import java.time.Duration;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import synod.client.Ownership;
import synod.client.SynodClient;
import synod.client.SynodLock;
import synod.client.config.ClientSettings;
import synod.client.exception.LockLostException;
import synod.client.exception.RefusedException;

/**
 * A client that repeatedly competes with other clients for one lock and holds the lock briefly. It
 * uses the Java client library as an application would.
 *
 * @param working whether the client should continue
 */
public record LockHolder(
    String name, ClientSettings settings, LockTally tally, Random random, BooleanSupplier working)
    implements Runnable {
  /** The shortest TTL that the nodes grant, so that faults cause holders to lose the lock. */
  private static final Duration TTL = Duration.ofMillis(3_200);

  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final int LONGEST_MILLIS = 4_000;
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

  @Override
  public void run() {
    try (SynodClient client = SynodClient.connect(settings)) {
      SynodLock lock = client.lock("lock", TTL);
      while (working.getAsBoolean()) {
        try {
          lock.tryAcquire(TIMEOUT).ifPresent(this::keep);
        } catch (RefusedException e) {
          tally.failed();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Holds the lock for a while. Reads the clock before each ownership check, so that a successful
   * check proves that the lock was held at the recorded time.
   */
  private void keep(Ownership owned) {
    try (owned) {
      long from = System.nanoTime();
      long end = from + TimeUnit.MILLISECONDS.toNanos(random.nextInt(LONGEST_MILLIS));
      long until = from;
      long now = from;
      boolean isHeld = owned.isHeld();
      if (!isHeld) {
        tally.failed();
        return;
      }
      while (isHeld && now - end < 0) {
        until = now;
        LockSupport.parkNanos(POLL_NANOS);
        now = System.nanoTime();
        isHeld = owned.isHeld();
      }
      tally.held(new LockTally.Term(name, owned.token(), from, until), !isHeld);
    } catch (LockLostException e) {
      // The faults are meant to cause losses. The tally has the time in which the lock was held.
    }
  }
}
