package synod.client.recipe;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.client.Lease;
import synod.client.Pending;
import synod.client.SynodClient;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;

/**
 * Represents this process's ownership of a {@link Lock}, or its leadership in an election.
 * Thread-safe.
 *
 * <p>Ownership ends when it is {@link #release released} or {@link #lost}. The holder uses its
 * local clock to detect the loss before another process can take over, even if no node is
 * reachable. However, a process that is paused, for example by a long garbage collection, cannot
 * detect the loss in time. Therefore, include the fencing {@link #token} in writes to other
 * systems, and have those systems reject any token lower than the highest they have seen.
 */
public final class Ownership implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Ownership.class);

  private final SynodClient client;
  private final Lease lease;
  private final byte[] key;
  private final long token;
  private final CompletableFuture<String> lost = new Pending<>();
  private final AtomicBoolean isReleased = new AtomicBoolean();

  Ownership(SynodClient client, Lease lease, byte[] key, long token) {
    this.client = client;
    this.lease = lease;
    this.key = key;
    this.token = token;
    lease.lost().thenAccept(this::lose);
  }

  /**
   * Completes {@code turn} with this ownership, or releases the ownership if the caller has given
   * up.
   *
   * @return false, without completing {@code turn}, if the ownership is already lost because the
   *     store's response was late or this process was paused
   */
  boolean begin(Pending<Ownership> turn) {
    if (!isHeld()) {
      return false;
    }
    checkKeyLater();
    if (!turn.complete(this)) {
      release();
    }
    return true;
  }

  private void lose(String why) {
    if (!isReleased.get()) {
      // Complete the future on a callback thread, so that the application's callbacks may block.
      lost.completeAsync(() -> why, client.scheduler().callbacks());
    }
  }

  /** Returns the key that represents this process in the queue. */
  public byte[] key() {
    return key.clone();
  }

  private String name() {
    return new String(key, StandardCharsets.UTF_8);
  }

  /** Returns the fencing token, which increases with each new owner of the lock or leadership. */
  public long token() {
    return token;
  }

  /** Returns whether this process is still the exclusive owner, according to its own clock. */
  public boolean isHeld() {
    return !isReleased.get() && !lost.isDone() && lease.isAlive();
  }

  /**
   * Returns how long ownership is guaranteed to stay exclusive, even if no node is reachable from
   * now on. Another process can take over sooner only if the owner's key is deleted.
   */
  public Duration remaining() {
    return isReleased.get() ? Duration.ZERO : lease.remaining();
  }

  /**
   * Completes with the reason when ownership is lost; never completes after {@link #release}. The
   * loss is reported a quarter of the TTL before another process can take over, unless an operator
   * has deleted the key. Callbacks run on separate threads and may block.
   */
  public CompletionStage<String> lost() {
    return lost;
  }

  /**
   * Schedules a check that the owner's key still exists, because the key can be deleted while its
   * lease is alive.
   */
  private void checkKeyLater() {
    client.scheduler().later(lease.ttl().dividedBy(3), this::checkKey);
  }

  private void checkKey() {
    if (isHeld()) {
      client
          .get(key)
          .whenComplete(
              (read, failure) -> {
                if (failure == null
                    && (read.found() == null || read.found().createRevision() != token)) {
                  lose("somebody has deleted the key " + name());
                } else {
                  checkKeyLater();
                }
              });
    }
  }

  /**
   * Releases ownership. Once the result completes, the next waiter can take over. If no node
   * responds, the next waiter takes over when the TTL expires.
   */
  public Pending<Void> release() {
    if (!isReleased.compareAndSet(false, true)) {
      return Pending.of(CompletableFuture.completedStage(null));
    }
    return Pending.of(
        client
            .delete(key)
            .whenComplete(
                (deleted, failure) -> {
                  if (failure == null) {
                    lease.giveBack();
                  } else {
                    // Even if the revocation fails, renewals stop and the key expires with the
                    // lease.
                    lease.revoke();
                  }
                })
            .thenAccept(deleted -> {}));
  }

  /** {@link #release Releases} ownership and waits for the result. */
  @Override
  public void close() {
    try {
      release().await();
    } catch (RefusedException | UnknownOutcomeException e) {
      LOG.warn(
          "Could not release {}; it will expire within {} s: {}",
          name(),
          lease.ttl().toSeconds(),
          e.getMessage());
    }
  }
}
