package synod.teaching.demo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.cli.http.Http;
import synod.cli.http.HttpNode;
import synod.paxos.Quorums;
import synod.teaching.workload.NodeStatuses;

/**
 * Stops Paxos roles according to a plan. During a run, the plan stops every role of every node
 * once. It also stops the leader's proposer, and as many acceptors at once as the cluster
 * tolerates. Each node's chaos scheduler also stops random roles.
 */
final class DemoChaos {
  /** Selects which roles are stopped. */
  enum Mode {
    ACCEPTORS,
    ALL,
    OFF
  }

  private static final List<String> ALL_ROLES =
      List.of("acceptor", "proposer", "learner", "gateway");
  private static final int SHORTEST_MILLIS = 400;
  private static final int LONGEST_MILLIS = 1_500;

  /**
   * Fraction of the run during which planned stops occur. The remainder lets the last roles restart
   * before the run ends.
   */
  private static final double PLANNED_SHARE = 0.85;

  private final Mode mode;
  private final List<? extends HttpNode> nodes;
  private final Quorums quorums;
  private final Http http;
  private final Random random;
  private final Deque<Stop> plan = new ConcurrentLinkedDeque<>();
  private long intervalNanos;

  /**
   * The time for which the next stop is planned, and the earliest time at which it may be attempted
   * or retried.
   */
  private long dueAt;

  private long nextAttemptAt;
  private boolean leaderStopped;
  private boolean minorityStopped;

  /**
   * A planned stop of one role. The node is null if the choice of node depends on the current
   * leader or on which nodes are up.
   */
  private record Stop(@Nullable HttpNode node, String role) {}

  /** Creates an empty plan. */
  DemoChaos(Mode mode, List<? extends HttpNode> nodes, Quorums quorums, Http http, long seed) {
    this.mode = mode;
    this.nodes = nodes;
    this.quorums = quorums;
    this.http = http;
    this.random = new Random(seed);
  }

  /** The number of acceptors that can be down while the cluster remains available. */
  static int tolerable(Quorums quorums) {
    return quorums.size() - quorums.bothPhases();
  }

  private List<String> roles() {
    return switch (mode) {
      case OFF -> List.of();
      case ACCEPTORS -> List.of("acceptor");
      case ALL -> ALL_ROLES;
    };
  }

  void start(long now, long durationNanos) throws IOException {
    if (mode == Mode.OFF) {
      return;
    }
    List<Stop> everyRole = new ArrayList<>();
    for (HttpNode node : nodes) {
      for (String role : roles()) {
        if (isRunBy(node, role)) {
          everyRole.add(new Stop(node, role));
        }
      }
    }
    Collections.shuffle(everyRole, random);
    // Schedule the role stops that have a precondition first, which leaves the most time for the
    // precondition to be met.
    plan.add(new Stop(null, "acceptor"));
    if (mode == Mode.ALL) {
      plan.add(new Stop(null, "proposer"));
    }
    plan.addAll(everyRole);
    intervalNanos = (long) (durationNanos * PLANNED_SHARE / (plan.size() + 1));
    dueAt = now + intervalNanos;
    nextAttemptAt = dueAt;
    schedule(roles());
  }

  /** Disables random role stops, and brings back the roles that are down. */
  void stop() throws IOException {
    if (mode != Mode.OFF) {
      schedule(List.of());
    }
  }

  private boolean isRunBy(HttpNode node, String role) {
    return !role.equals("acceptor") || quorums.acceptors().contains(node.name());
  }

  private void schedule(List<String> roles) throws IOException {
    Map<String, Object> schedule =
        Map.of(
            "roles",
            roles,
            "meanTimeBetweenFailures",
            mode == Mode.ALL ? "15s" : "6s",
            "downtimeMin",
            SHORTEST_MILLIS + "ms",
            "downtimeMax",
            LONGEST_MILLIS + "ms");
    for (HttpNode node : nodes) {
      http.ask(Http.request("PUT", node.url() + "/v1/chaos", schedule)).requireOk();
    }
  }

  /**
   * Performs the next planned role stop if it is due. A stop that is not yet possible is retried
   * shortly, and later stops make up for the delay.
   */
  void proceed(long now, NodeStatuses statuses) {
    if (plan.isEmpty() || now < nextAttemptAt) {
      return;
    }
    if (perform(plan.element(), statuses)) {
      plan.remove();
      dueAt += intervalNanos;
      nextAttemptAt = Math.max(dueAt, now + intervalNanos / 2);
    } else {
      nextAttemptAt = now + TimeUnit.MILLISECONDS.toNanos(100);
    }
  }

  /** Whether all planned stops have been performed. Thread-safe. */
  boolean isDone() {
    return plan.isEmpty();
  }

  private boolean perform(Stop stop, NodeStatuses statuses) {
    if (stop.node() != null) {
      return kill(stop.node(), stop.role(), downtime());
    }
    return stop.role().equals("proposer") ? killLeader(statuses) : killMinority(statuses);
  }

  /** Returns whether a quorum would remain if the given number of additional acceptors stopped. */
  private boolean canTolerate(int more, NodeStatuses statuses) {
    return quorums.size() - statuses.upAcceptors().size() + more <= tolerable(quorums);
  }

  private boolean killLeader(NodeStatuses statuses) {
    Optional<? extends HttpNode> leader =
        statuses
            .leader()
            .flatMap(name -> nodes.stream().filter(node -> node.name().equals(name)).findAny());
    boolean stopped = leader.isPresent() && kill(leader.get(), "proposer", downtime());
    leaderStopped |= stopped;
    return stopped;
  }

  /** Stops as many acceptors at once as the cluster tolerates. */
  private boolean killMinority(NodeStatuses statuses) {
    int count = tolerable(quorums);
    if (!canTolerate(count, statuses)) {
      return false;
    }
    List<HttpNode> victims = new ArrayList<>(nodes);
    victims.removeIf(node -> !isRunBy(node, "acceptor"));
    Collections.shuffle(victims, random);
    boolean all = true;
    for (HttpNode victim : victims.subList(0, count)) {
      all &= kill(victim, "acceptor", LONGEST_MILLIS + "ms");
    }
    minorityStopped |= all;
    return all;
  }

  private boolean kill(HttpNode node, String role, String downtime) {
    try {
      Map<String, String> order = Map.of("role", role, "downtime", downtime);
      return http.ask(Http.request("POST", node.url() + "/v1/chaos/kill", order)).isOk();
    } catch (IOException e) {
      return false; // Ignore the error: the node is unreachable.
    }
  }

  private String downtime() {
    return SHORTEST_MILLIS + random.nextInt(LONGEST_MILLIS - SHORTEST_MILLIS) + "ms";
  }

  /**
   * Returns the planned role stops that were never performed, if any.
   *
   * @param stops the number of times each role was stopped, keyed by names such as {@code n3
   *     acceptor}
   */
  List<String> missed(Map<String, Long> stops) {
    List<String> missed = new ArrayList<>();
    for (HttpNode node : nodes) {
      for (String role : roles()) {
        if (isRunBy(node, role) && stops.getOrDefault(node.name() + " " + role, 0L) == 0) {
          missed.add("the " + role + " of " + node.name() + " was never stopped");
        }
      }
    }
    if (mode == Mode.ALL && !leaderStopped) {
      missed.add("the leader's proposer was never stopped");
    }
    if (mode != Mode.OFF && !minorityStopped) {
      missed.add(tolerable(quorums) + " acceptors were never down at once");
    }
    return missed;
  }
}
