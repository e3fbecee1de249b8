package synod.store.gateway;

import synod.paxos.PaxosSettings;

/** Schedules the retries of an unanswered message to the leader, with exponential backoff. */
final class RetryTimer {
  private final long maxInterval;
  private long interval;
  private long dueAt;

  RetryTimer(PaxosSettings settings, long now) {
    long retransmit = settings.retransmitInterval().toNanos();
    maxInterval = PaxosSettings.MAX_BACKOFF * retransmit;
    // Start with an interval well above a typical round-trip time, so that high load alone causes
    // no retries.
    interval = 4 * retransmit;
    dueAt = now + interval;
  }

  long dueAt() {
    return dueAt;
  }

  /** Returns whether a retry is due, and if so schedules the next retry. */
  boolean fire(long now) {
    if (now < dueAt) {
      return false;
    }
    interval = Math.min(2 * interval, maxInterval);
    dueAt = now + interval;
    return true;
  }
}
