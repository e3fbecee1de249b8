package synod.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import synod.client.exception.LeaseEndedException;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;
import synod.concurrent.Causes;
import synod.model.Reason;
import synod.model.internal.KvLimits;

/** How the recipes recover from failed operations. */
final class Retries {
  private static final Duration PAUSE = Duration.ofMillis(500);

  private Retries() {}

  /** Returns whether a later attempt may succeed without an operator's help. */
  static boolean isTransient(SynodClient client, Throwable failure) {
    Throwable cause = Causes.unwrap(failure);
    return !client.isClosed()
        && (cause instanceof UnknownOutcomeException
            || cause instanceof LeaseEndedException
            || (cause instanceof RefusedException refused
                && (refused.reason() == Reason.UNAVAILABLE
                    || refused.reason() == Reason.OVERLOADED)));
  }

  /** Runs the next attempt after a pause. The attempt must not block. */
  static void later(SynodClient client, Runnable attempt) {
    Internals.scheduler(client).later(PAUSE, attempt);
  }

  /**
   * Revokes a lease, and keeps trying during an outage. The store extends leases after an outage,
   * so the lease's keys would otherwise remain for another TTL.
   *
   * @return the result of the first attempt
   */
  static CompletionStage<?> revoke(SynodClient client, Lease lease) {
    if (client.isClosed()) {
      // A closing client revokes its leases itself, after it has notified their holders.
      return CompletableFuture.completedStage(null);
    }
    return lease
        .revoke()
        .whenComplete(
            (revision, failure) -> {
              if (failure != null && isTransient(client, failure)) {
                later(client, () -> revoke(client, lease));
              }
            });
  }

  /** Returns the TTL, or throws if the store would never grant it. */
  static Duration checkTtl(Duration ttl) {
    if (ttl.compareTo(Duration.ofSeconds(1)) < 0
        || ttl.compareTo(Duration.ofMillis(KvLimits.MAX_LEASE_TTL_MILLIS)) > 0) {
      throw new IllegalArgumentException(
          "the TTL is " + ttl + "; it must be at least one second and at most 285 years");
    }
    return ttl;
  }
}
