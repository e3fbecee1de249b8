package synod.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import synod.client.thread.Cleanup;
import synod.logging.Log;
import synod.model.KeyValue;
import synod.model.internal.LeaseBudget;
import synod.platform.concurrent.Causes;

/**
 * A key that exists as long as this process is alive and can reach the store, as for the
 * registration of a service instance.
 *
 * <pre>{@code
 * EphemeralKey registration = client.ephemeralKey("workers/7", "10.0.0.7");
 * }</pre>
 *
 * <p>The key is attached to a lease. If the lease is lost, as in an outage, the key is written
 * again as soon as the store is available. If the key is deleted, it is recreated within a third of
 * the TTL. If another process overwrites the key, its value is left alone. Thread-safe.
 */
public final class EphemeralKey implements AutoCloseable {
  private static final Log LOG = Log.of(EphemeralKey.class);

  private final SynodClient client;
  private final String key;
  private final String value;
  private final Duration ttl;
  private final RetryLogger retries;
  private final CompletableFuture<Void> registered = new CompletableFuture<>();

  @GuardedBy("this")
  private @Nullable Lease lease;

  /** Whether the key was attached to {@link #lease} at the last check. */
  @GuardedBy("this")
  private boolean isAttached;

  /** The IDs of the lost leases to which the key may still be attached. */
  @GuardedBy("this")
  private final Set<Long> lostLeases = new HashSet<>();

  /** Whether the first write, which alone replaces any existing value, has succeeded. */
  @GuardedBy("this")
  private boolean wasWritten;

  @GuardedBy("this")
  private boolean isClosed;

  private EphemeralKey(SynodClient client, String key, String value, Duration ttl) {
    this.client = client;
    this.key = Objects.requireNonNull(key, "key");
    if (key.isEmpty()) {
      throw new IllegalArgumentException("the ephemeral key is empty: use at least one character");
    }
    this.value = Objects.requireNonNull(value, "value");
    this.ttl = LeaseBudget.requireValid(ttl);
    this.retries = new RetryLogger(Internals.context(client), "register " + key);
  }

  static EphemeralKey register(SynodClient client, String key, String value, Duration ttl) {
    EphemeralKey registration = new EphemeralKey(client, key, value, ttl);
    registration.grant();
    return registration;
  }

  /**
   * Completes when the key has been written for the first time. Fails if the store rejects the key
   * first, for example for lack of permission; registration is then still retried. Is cancelled if
   * the registration or its client is closed first.
   */
  public Pending<Void> registered() {
    return Pending.of(
        registered.whenCompleteAsync(
            (done, failure) -> {}, Internals.scheduler(client).callbacks()));
  }

  /** Returns whether the key had this process's live lease at the last check. Sends no request. */
  public synchronized boolean isRegistered() {
    return isAttached && lease != null && lease.isAlive();
  }

  private synchronized void grant() {
    if (isClosed || client.isClosed()) {
      registered.cancel(false);
      return;
    }
    client
        .grantLease(ttl)
        .whenComplete(
            (granted, failure) -> {
              if (failure == null) {
                use(granted);
              } else {
                report(failure);
                Retries.later(client, this::grant);
              }
            });
  }

  private synchronized void use(Lease granted) {
    if (isClosed) {
      Retries.revoke(client, granted);
      return;
    }
    lease = granted;
    isAttached = false;
    granted.lost().thenRun(() -> replace(granted));
    if (wasWritten) {
      check(granted);
    } else {
      put(granted, WriteOptions.DEFAULT);
    }
  }

  private synchronized boolean hasLostLease(KeyValue entry) {
    return lostLeases.contains(entry.lease());
  }

  private synchronized boolean isCurrent(Lease candidate) {
    return candidate.equals(lease);
  }

  private synchronized void replace(Lease lost) {
    if (isCurrent(lost)) {
      // The lost lease is not revoked, so that the key may be rewritten before it disappears.
      lostLeases.add(lost.id());
      lease = null;
      grant();
    }
  }

  private void put(Lease owner, WriteOptions options) {
    if (!isCurrent(owner)) {
      return;
    }
    client
        .put(key, value, options.withLease(owner))
        .whenComplete(
            (written, failure) -> {
              if (failure != null) {
                report(failure);
                Retries.later(client, () -> put(owner, options));
              } else if (written.isApplied()) {
                checked(owner, true);
              } else {
                check(owner);
              }
            });
  }

  private synchronized void checked(Lease owner, boolean isOwn) {
    if (isCurrent(owner)) {
      if (isOwn) {
        lostLeases.clear();
      }
      wasWritten = true;
      isAttached = isOwn;
      retries.succeeded();
      registered.complete(null);
      Retries.after(client, ttl.dividedBy(3), () -> check(owner));
    }
  }

  private void check(Lease owner) {
    if (!isCurrent(owner)) {
      return;
    }
    client
        .get(key)
        .whenComplete(
            (read, failure) -> {
              if (failure != null) {
                report(failure);
                Retries.later(client, () -> check(owner));
              } else if (read.entry().isEmpty()) {
                put(owner, WriteOptions.DEFAULT.ifAbsent());
              } else if (hasLostLease(read.entry().get())) {
                put(owner, WriteOptions.DEFAULT.ifRevision(read.entry().get().modRevision()));
              } else {
                checked(owner, read.entry().get().lease() == owner.id());
              }
            });
  }

  private synchronized void report(Throwable failure) {
    if (isClosed || client.isClosed()) {
      return;
    }
    if (!Retries.isTransient(client, failure)) {
      registered.completeExceptionally(failure);
    }
    retries.failed(failure);
  }

  /**
   * Deletes the key, unless another process has overwritten it, and waits for the result. If no
   * node responds, the key expires after its TTL at the latest.
   */
  @Override
  public void close() {
    Lease last;
    synchronized (this) {
      isClosed = true;
      last = lease;
      lease = null;
    }
    registered.cancel(false);
    try {
      if (last != null) {
        Cleanup.await(Retries.revoke(client, last));
      }
    } catch (CompletionException e) {
      LOG.warn("Could not delete {}; it will expire: {}", key, Causes.unwrap(e).getMessage());
    }
  }
}
