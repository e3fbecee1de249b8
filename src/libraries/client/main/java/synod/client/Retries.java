package synod.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import synod.client.exception.LeaseEndedException;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;
import synod.client.thread.Scheduler;
import synod.model.Reason;
import synod.platform.concurrent.Causes;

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

  private static boolean lacksSpace(Throwable failure) {
    return Causes.unwrap(failure) instanceof RefusedException refused
        && refused.reason() == Reason.QUOTA_EXCEEDED;
  }

  /** Runs the next attempt after a pause. */
  static void later(SynodClient client, Runnable attempt) {
    after(client, PAUSE, attempt);
  }

  /**
   * Runs a recipe's step after a delay. The step may call a decorator, which may block, so it must
   * not run on the timer thread that renews the leases.
   */
  static Future<?> after(SynodClient client, Duration delay, Runnable step) {
    Scheduler scheduler = Internals.scheduler(client);
    return scheduler.later(delay, () -> CompletableFuture.runAsync(step, scheduler.completions()));
  }

  /**
   * Revokes a lease, and keeps trying during an outage or while the disks are full. The store
   * extends leases after an outage, so the lease's keys would otherwise remain for another TTL.
   *
   * @return the result of the first attempt
   */
  static CompletionStage<?> revoke(SynodClient client, Lease lease) {
    String work = "revoke the lease " + lease.name();
    return revoke(client, lease, new RetryLogger(Internals.context(client), work));
  }

  private static CompletionStage<?> revoke(SynodClient client, Lease lease, RetryLogger retries) {
    if (client.isClosed()) {
      // A closing client revokes its leases itself, after it has notified their holders.
      return CompletableFuture.completedStage(null);
    }
    return lease
        .revoke()
        .whenComplete(
            (revision, failure) -> {
              if (failure == null) {
                retries.succeeded();
              } else if (isTransient(client, failure) || lacksSpace(failure)) {
                retries.failed(failure);
                later(client, () -> revoke(client, lease, retries));
              }
            });
  }
}
