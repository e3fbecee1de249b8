package synod.client;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.concurrent.Causes;

/**
 * Represents this process's ownership of a {@link SynodLock}, or its leadership in an election.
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
  private final CompletableFuture<String> lost = new CompletableFuture<>();
  private final AtomicBoolean isReleased = new AtomicBoolean();
  private final Pending<Void> released = new Pending<>();
  private volatile boolean isKept;

  /** Completes with the reason when {@link #isHeld} becomes false. Not exposed to applications. */
  private final CompletableFuture<String> ended = new CompletableFuture<>();

  Ownership(SynodClient client, Lease lease, byte[] key, long token) {
    this.client = client;
    this.lease = lease;
    this.key = key;
    this.token = token;
    InternalClient.setHolder(lease, this::lose);
  }

  CompletableFuture<String> ended() {
    return ended;
  }

  /** Makes {@link #isHeld} false, but keeps successors waiting until {@link #release}. */
  void stepDown(String why) {
    ended.complete(why);
  }

  /**
   * Makes a closing client wait for {@link #release}. A recipe calls this before it notifies its
   * listeners of the ownership, and releases it after it has notified them of the end.
   */
  void keepUntilReleased() {
    isKept = true;
  }

  /** Runs the application's callbacks. The result completes when the key may be deleted. */
  private CompletionStage<?> lose(String why) {
    if (!isReleased.get()) {
      ended.complete(why);
      lost.complete(why);
    }
    return isKept ? released : CompletableFuture.completedStage(null);
  }

  /** Returns the key that represents this process in the queue. */
  public byte[] key() {
    return key.clone();
  }

  String name() {
    return new String(key, StandardCharsets.UTF_8);
  }

  /** Returns the fencing token, which increases with each new owner of the lock or leadership. */
  public long token() {
    return token;
  }

  /** Returns whether this process is still an owner, according to its own clock. */
  public boolean isHeld() {
    return !ended.isDone() && lease.isAlive();
  }

  /**
   * Returns how long ownership is guaranteed to last, even if no node is reachable from now on.
   * Another process can take over sooner only if the owner's key is deleted or its client is
   * closed.
   */
  public Duration remaining() {
    return isReleased.get() ? Duration.ZERO : lease.remaining();
  }

  /**
   * Completes with the reason when ownership is lost; never completes after {@link #release}. The
   * loss is reported a quarter of the TTL before another process can take over, unless an operator
   * has deleted the key or the client is closed. Closing the client makes {@link #isHeld} false and
   * hands over after the callbacks have returned, so a callback can wait for the work to stop.
   * Callbacks run on separate threads and may block. Each call returns a new stage, so poll {@link
   * #isHeld} instead.
   */
  public CompletionStage<String> lost() {
    // A caller that completed or waited on the shared future could suppress or run other callbacks.
    return lost.minimalCompletionStage();
  }

  /**
   * Schedules a check that the owner's key still exists, because the key can be deleted while its
   * lease is alive.
   */
  void checkKeyLater() {
    InternalClient.scheduler(client).later(lease.ttl().dividedBy(3), this::checkKey);
  }

  private void checkKey() {
    if (isHeld()) {
      client
          .get(key)
          .whenComplete(
              (read, failure) -> {
                if (failure == null && !isOwnKey(read)) {
                  lose("the key " + name() + " was deleted");
                } else {
                  checkKeyLater();
                }
              });
    }
  }

  /** Returns whether a read of {@link #key} found the key that this process created. */
  boolean isOwnKey(GetResult read) {
    return read.entry().filter(entry -> entry.createRevision() == token).isPresent();
  }

  /**
   * Releases ownership. Once the result completes, the next waiter can take over. If the result
   * fails because no node responds, the client keeps trying in the background, and the next waiter
   * takes over when the TTL expires at the latest. Further calls have no effect.
   */
  public Pending<Void> release() {
    if (isReleased.compareAndSet(false, true)) {
      ended.complete("it was released");
      deleteKey()
          .whenComplete(
              (deleted, failure) -> {
                if (failure == null) {
                  released.complete(null);
                } else {
                  released.completeExceptionally(failure);
                }
              });
    }
    return Pending.of(released);
  }

  private CompletionStage<?> deleteKey() {
    if (!lease.isAlive()) {
      return Retries.revoke(client, lease);
    }
    return client
        .delete(key)
        .whenComplete(
            (deleted, failure) -> {
              if (failure == null) {
                InternalClient.giveBack(lease);
              } else {
                Retries.revoke(client, lease);
              }
            });
  }

  /**
   * {@link #release Releases} ownership and waits for the result, even if the thread is
   * interrupted. A failure is logged.
   */
  @Override
  public void close() {
    try {
      release().join();
    } catch (CompletionException e) {
      LOG.warn(
          "Could not release {}; it will expire within {} s: {}",
          name(),
          lease.ttl().toSeconds(),
          Causes.unwrap(e).getMessage());
    }
  }
}
