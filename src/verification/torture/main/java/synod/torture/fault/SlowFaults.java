package synod.torture.fault;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import synod.cli.local.LocalNode;
import synod.torture.fault.Fault.Effect;
import synod.torture.machine.CpuLimits;
import synod.torture.machine.DelayLine;
import synod.torture.machine.Network;

/**
 * Faults that make the network or the processors slow. Under latency and CPU limits, the cluster
 * must acknowledge a write before the fault ends.
 */
final class SlowFaults {
  private static final int LONGEST_ROUND_TRIP_MILLIS = 500;
  private static final int SHORTEST_MILLIS = 6_000;
  private static final int LONGEST_MILLIS = 12_000;

  /**
   * Time allowed for an election and a write under the highest injected latency or the lowest CPU
   * limit.
   */
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(15);

  private static final Pattern QUEUED_PACKETS = Pattern.compile("overlimits (\\d+)");

  private SlowFaults() {}

  /** Limits the network bandwidth of all nodes, so that packets are queued. */
  static Effect bandwidth(Injection fault, Network network) {
    List<String> nodes = fault.lab().nodes().stream().map(LocalNode::name).toList();
    String discipline = tokenBucket(fault.random().nextInt(250, 1_500));
    nodes.forEach(node -> network.shape(node, discipline));
    fault.hold(discipline + " at all nodes", fault.random().nextInt(3_500, 7_000));
    List<Long> counts =
        nodes.stream().map(node -> network.statistic(node, QUEUED_PACKETS)).toList();
    nodes.forEach(network::unshape);
    long affected = counts.stream().filter(count -> count > 0).count();
    long total = counts.stream().mapToLong(Long::longValue).sum();
    return new Effect(
        affected > 0, "%d packets had to wait at %d nodes".formatted(total, affected));
  }

  /** Returns the queueing discipline that limits a node to the given kilobits per second. */
  static String tokenBucket(int kilobits) {
    return "tbf rate " + kilobits + "kbit burst 8kb latency 800ms";
  }

  /**
   * Delays all packets between nodes.
   *
   * @param killsLeader whether to force a leader election under the highest injected latency
   */
  static Effect latency(Injection fault, Network network, boolean killsLeader) {
    int roundTrip =
        killsLeader
            ? LONGEST_ROUND_TRIP_MILLIS
            : fault.random().nextInt(50, LONGEST_ROUND_TRIP_MILLIS + 1);
    List<LocalNode> running = new ArrayList<>(fault.lab().nodes());
    List<DelayLine> lines = new ArrayList<>();
    for (LocalNode node : running) {
      List<String> peers =
          fault.nodesExcept(node).stream().map(peer -> network.address(peer.name())).toList();
      lines.add(new DelayLine(network, node.name(), peers, roundTrip / 2.0));
    }
    fault.hold(roundTrip + " ms round trip between all nodes", duration(fault));
    String killed = "";
    if (killsLeader) {
      LocalNode leader = fault.awaitLeader().orElse(fault.anyNode());
      leader.kill();
      running.remove(leader);
      killed = leader.name() + " was killed, ";
    }
    String write = fault.requireWrite(running, WRITE_TIMEOUT);
    List<Long> delayed = lines.stream().map(DelayLine::end).toList();
    fault.lab().nodes().stream()
        .filter(node -> !running.contains(node))
        .forEach(fault.lab()::start);
    return new Effect(
        !delayed.contains(0L),
        "%d packets were late, %s%s"
            .formatted(delayed.stream().mapToLong(Long::longValue).sum(), killed, write));
  }

  /** Limits the leader to at most a quarter of a core, or each node to at most half a core. */
  static Effect starve(Injection fault, CpuLimits limits, boolean all) {
    int drawn = all ? fault.random().nextInt(20, 51) : fault.random().nextInt(10, 26);
    List<LocalNode> victims =
        all ? fault.lab().nodes() : List.of(fault.awaitLeader().orElse(fault.anyNode()));
    List<Long> pids = victims.stream().flatMap(node -> node.pid().stream().boxed()).toList();
    try (limits) {
      int percent = limits.throttle(pids, drawn);
      fault.hold(
          "%d %% of a core for %s".formatted(percent, Injection.names(victims)), duration(fault));
      String write = fault.requireWrite(fault.lab().nodes(), WRITE_TIMEOUT);
      long throttled = limits.throttled(pids);
      return new Effect(
          throttled > 0, "throttled in %d periods of 100 ms, %s".formatted(throttled, write));
    }
  }

  private static int duration(Injection fault) {
    return fault.random().nextInt(SHORTEST_MILLIS, LONGEST_MILLIS);
  }
}
