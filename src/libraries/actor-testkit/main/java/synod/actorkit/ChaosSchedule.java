package synod.actorkit;

import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;
import java.util.stream.Collectors;
import synod.actorkit.PaxosTestKit.Role;
import synod.node.config.NodeConfig;
import synod.platform.text.Durations;

/**
 * What the chaos schedulers stop, and how often, as under {@code synod.chaos} in a node's settings.
 * Immutable.
 */
public final class ChaosSchedule {
  private final long seed;
  private final Set<Role> roles;
  private final Duration interval;
  private final Duration downtimeMin;
  private final Duration downtimeMax;

  private ChaosSchedule(
      long seed, Set<Role> roles, Duration interval, Duration downtimeMin, Duration downtimeMax) {
    this.seed = seed;
    this.roles = roles;
    this.interval = interval;
    this.downtimeMin = downtimeMin;
    this.downtimeMax = downtimeMax;
  }

  /**
   * Returns the schedule of {@code synod node --chaos}: each acceptor stops about every 10 s, for
   * 0.5 to 3 s. The same seed gives the same stops.
   */
  public static ChaosSchedule seeded(long seed) {
    return new ChaosSchedule(
        seed,
        EnumSet.of(Role.ACCEPTOR),
        Duration.ofSeconds(10),
        Duration.ofMillis(500),
        Duration.ofSeconds(3));
  }

  /** Returns a schedule that stops these roles instead. */
  public ChaosSchedule stopping(Role first, Role... others) {
    Set<Role> all = EnumSet.of(first);
    Collections.addAll(all, others);
    return new ChaosSchedule(seed, all, interval, downtimeMin, downtimeMax);
  }

  /**
   * Returns a schedule with this mean time between two stops of each role of each node.
   *
   * @throws IllegalArgumentException unless the time is from a millisecond to a day
   */
  public ChaosSchedule every(Duration mean) {
    Outages.requireUsable(mean, "the time between stops");
    return new ChaosSchedule(seed, roles, mean, downtimeMin, downtimeMax);
  }

  /**
   * Returns a schedule with this range of downtimes.
   *
   * @throws IllegalArgumentException unless both are from a millisecond to a day, and in order
   */
  public ChaosSchedule downFor(Duration min, Duration max) {
    Outages.requireUsable(min, "a downtime");
    Outages.requireUsable(max, "a downtime");
    if (min.compareTo(max) > 0) {
      throw new IllegalArgumentException(
          "the shortest downtime, " + min + ", exceeds the longest, " + max);
    }
    return new ChaosSchedule(seed, roles, interval, min, max);
  }

  /** The roles have a fixed order, because it decides between stops that are due together. */
  NodeConfig.Chaos settings() {
    Set<synod.paxos.Role> targets =
        roles.stream()
            .map(Role::internal)
            .collect(Collectors.toCollection(() -> EnumSet.noneOf(synod.paxos.Role.class)));
    return new NodeConfig.Chaos(targets, interval, downtimeMin, downtimeMax, seed);
  }

  @Override
  public String toString() {
    return roles
        + " about every "
        + Durations.readable(interval)
        + ", for "
        + Durations.readable(downtimeMin)
        + " to "
        + Durations.readable(downtimeMax)
        + ", seed "
        + seed;
  }
}
