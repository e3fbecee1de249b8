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
 * A {@link Lock} that this process has, or an office that it was elected for. Any thread may call.
 *
 * <p>It ends with {@link #release}, or is {@link #lost}. The latter is known here before anybody
 * else can have it, even if no node can be reached: the holder's own clock decides. Only a process
 * that stands still, as during a long garbage collection, can't notice in time. So let what it
 * writes elsewhere carry the {@link #token}, and refuse there whatever comes with a lower one than
 * before.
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
   * Tells the owner, unless he doesn't want it any more.
   *
   * @return false, without telling him, if it is lost already: the store's answer was late or this
   *     process was paused, so the next one may have it by now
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
      // On a thread on which callbacks may wait.
      lost.completeAsync(() -> why, client.scheduler().callbacks());
    }
  }

  /** The key with which this process stands in the line. */
  public byte[] key() {
    return key.clone();
  }

  private String name() {
    return new String(key, StandardCharsets.UTF_8);
  }

  /** The fencing token: it grows from owner to owner of a name. */
  public long token() {
    return token;
  }

  /** Whether nobody else can have it now, by this process's clock. */
  public boolean isHeld() {
    return !isReleased.get() && !lost.isDone() && lease.isAlive();
  }

  /**
   * The time for which nobody else can have it, even if no node is reached any more; only an
   * operator who deletes the key can give it to somebody earlier.
   */
  public Duration remaining() {
    return isReleased.get() ? Duration.ZERO : lease.remaining();
  }

  /**
   * Completes when it is lost, with the reason; never after {@link #release}. That is a quarter of
   * the ttl before somebody else can have it, unless an operator has deleted the key. Callbacks run
   * on threads of their own and may wait.
   */
  public CompletionStage<String> lost() {
    return lost;
  }

  /** Somebody may delete the key though the lease lives. */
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
   * Gives it up, so that the next one can have it when the result is there. If that fails because
   * no node answers, the next one waits until the ttl is over.
   */
  public Pending<Void> release() {
    Pending<Void> released = new Pending<>();
    if (!isReleased.compareAndSet(false, true)) {
      released.complete(null);
      return released;
    }
    client
        .delete(key)
        .whenComplete(
            (deleted, failure) -> {
              if (failure == null) {
                lease.giveBack();
              } else {
                // Not renewed any more, it ends with the key in any case.
                lease.revoke();
              }
              LockQueue.complete(released, null, failure);
            });
    return released;
  }

  /** {@link #release Releases} it and waits for that. */
  @Override
  public void close() {
    try {
      release().await();
    } catch (RefusedException | UnknownOutcomeException e) {
      LOG.warn(
          "{} is not released, but ends by itself within {} s: {}",
          name(),
          lease.ttl().toSeconds(),
          e.getMessage());
    }
  }
}
