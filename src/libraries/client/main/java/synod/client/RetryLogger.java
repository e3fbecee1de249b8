package synod.client;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import synod.logging.Log;
import synod.model.request.Outcome;
import synod.platform.concurrent.Causes;

/**
 * Logs the failures of work that keeps retrying, because no caller sees them. The first failure
 * causes a warning, which is repeated once a minute with the latest reason. The next success is
 * logged too. Thread-safe.
 */
final class RetryLogger {
  private static final Log LOG = Log.of(RetryLogger.class);
  private static final Duration REPEAT = Duration.ofMinutes(1);

  private final ClientContext client;
  private final String work;

  @GuardedBy("this")
  private boolean isFailing;

  @GuardedBy("this")
  private long warnedAt;

  /**
   * @param work completes the sentence "Cannot ...", as in "renew leases"
   */
  RetryLogger(ClientContext client, String work) {
    this.client = client;
    this.work = work;
  }

  /** Records an attempt that ended with an exception, and that will be repeated. */
  void failed(Throwable failure) {
    failed(Causes.message(Causes.unwrap(failure)));
  }

  /** Records an attempt that had no useful outcome, and that will be repeated. */
  void failed(Outcome outcome) {
    if (outcome instanceof Outcome.Refused refused) {
      failed(refused.detail());
    } else if (outcome instanceof Outcome.Unknown unknown) {
      failed(unknown.detail());
    } else {
      failed("unexpected outcome " + outcome);
    }
  }

  private synchronized void failed(String reason) {
    long now = client.scheduler().nanoTime();
    if (!client.isClosed() && (!isFailing || now - warnedAt >= REPEAT.toNanos())) {
      isFailing = true;
      warnedAt = now;
      LOG.warn("Cannot {}, and will keep trying: {}", work, reason);
    }
  }

  /** Records a successful attempt. */
  synchronized void succeeded() {
    if (isFailing) {
      isFailing = false;
      LOG.info("Recovered, and can {} again", work);
    }
  }
}
