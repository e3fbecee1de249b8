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
   * Returns the shortest TTL that survives the failover from a silent leader. The outage consists
   * of one election timeout until the failure is noticed, and up to one more for the election.
   */
  private static Duration shortestTtl(Duration electionTimeoutMax) {
    return electionTimeoutMax.multipliedBy(4);
  }

  /**
   * Returns the TTL, or throws an {@link IllegalArgumentException} if no cluster would grant it.
   */
  public static Duration requireValid(Duration ttl) {
    if (ttl.compareTo(Duration.ofMillis(KvLimits.MIN_TTL_MILLIS)) < 0) {
      throw new IllegalArgumentException(
          "the TTL of "
              + ttl.toMillis()
              + " ms is too short for a failover: use at least four times the cluster's election-timeout-max, and at least one second");
    }
    if (ttl.compareTo(Duration.ofMillis(KvLimits.MAX_LEASE_TTL_MILLIS)) > 0) {
      throw new IllegalArgumentException("the TTL must be at most 285 years");
    }
    return ttl;
  }

  /** Returns a message if a command grants a lease that a failover could end. */
  public static Optional<String> check(Command command, Duration electionTimeoutMax) {
    long shortest = shortestTtl(electionTimeoutMax).toMillis();
    if (!(command instanceof Command.GrantLease grant) || grant.ttlMillis() >= shortest) {
      return Optional.empty();
    }
    return Optional.of(
        "a TTL of "
            + grant.ttlMillis()
            + " ms is too short for this cluster's failover: use at least "
            + shortest
            + " ms, which is four times synod.timing.election-timeout-max");
  }
}
