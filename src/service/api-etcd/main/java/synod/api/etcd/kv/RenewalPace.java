package synod.api.etcd.kv;

import java.time.Duration;
import synod.api.etcd.kv.Renewals.Urgency;

/** Infers from the pace of one keep-alive stream whether its client waits for a renewal. */
final class RenewalPace {
  /** A renewal is periodic if the previous one on its stream is at least this old. */
  private static final Duration PERIODIC_AFTER = Duration.ofMillis(250);

  private boolean hasRenewed;
  private boolean wasAnswered;
  private long renewedAt;

  /**
   * Records a renewal. A surge affects only streams that have had no answer yet.
   *
   * @param now in nanoseconds
   * @param isSurging see {@link synod.access.loop.ClientSurge}
   */
  Urgency next(long now, boolean isSurging) {
    boolean isPeriodic = hasRenewed && now - renewedAt >= PERIODIC_AFTER.toNanos();
    hasRenewed = true;
    renewedAt = now;
    if (isSurging && !wasAnswered) {
      return Urgency.IN_SURGE;
    }
    return isPeriodic ? Urgency.PERIODIC : Urgency.AWAITED;
  }

  void answered() {
    wasAnswered = true;
  }
}
