package synod.model.internal;

import java.time.Duration;
import java.util.Optional;

/**
 * Divides the TTL of a Java client's lease. Counted from the last renewal, one eighth passes until
 * the next renewal, one half is for an outage, and one eighth is for reaching a node afterwards.
 * The client then reports the lease as lost, which leaves the holder a quarter to stop its work.
 */
public final class LeaseBudget {
  private LeaseBudget() {}

  /** Returns the longest time between two renewals while the cluster is available. */
  public static Duration renewalInterval(Duration ttl) {
    return ttl.dividedBy(8);
  }

  /** Returns the longest outage that a lease survives, whenever the outage begins. */
  public static Duration survivedOutage(Duration ttl) {
    return ttl.dividedBy(2);
  }

  /** Returns the time after the last renewal at which the client reports the lease as lost. */
  public static Duration lostAfter(Duration ttl) {
    return renewalInterval(ttl).multipliedBy(2).plus(survivedOutage(ttl));
  }

  /**
   * Returns a message if a command grants a lease that would be lost whenever the leader falls
   * silent, because no election can begin in time.
   */
  public static Optional<String> check(
      Command command, Duration electionTimeoutMin, Duration electionTimeoutMax) {
    if (!(command instanceof Command.GrantLease grant)) {
      return Optional.empty();
    }
    Duration ttl = Duration.ofMillis(Math.max(grant.ttlMillis(), KvLimits.MIN_TTL_MILLIS));
    if (lostAfter(ttl).compareTo(electionTimeoutMin) > 0) {
      return Optional.empty();
    }
    return Optional.of(
        "a TTL of "
            + ttl.toMillis()
            + " ms cannot survive a failover, because this cluster waits up to "
            + electionTimeoutMax.toMillis()
            + " ms for a silent leader: use a TTL above "
            + electionTimeoutMax.multipliedBy(2).toMillis()
            + " ms, or lower synod.timing.election-timeout-min and election-timeout-max");
  }
}
