package synod.actorkit;

import akka.Done;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import synod.node.health.NodeEvent;
import synod.node.state.RoleState;
import synod.node.state.RoleStatus;
import synod.paxos.Role;
import synod.platform.text.Durations;

/**
 * Stops and restarts roles for a test, and traces what chaos and the supervisors do. A stop makes
 * the actor throw, so its real supervisor restarts it. Not thread-safe.
 */
final class Outages {
  /** The downtime of a role that only the test brings back. */
  static final Duration UNTIL_RESTARTED = Duration.ofDays(100);

  private static final Duration LONGEST = Duration.ofDays(1);

  private final PaxosTestKit paxos;
  private final Trace trace;

  /** The roles whose next stop is the test's own, and so is in the trace already. */
  private final Set<String> ordered = new HashSet<>();

  Outages(PaxosTestKit paxos, Trace trace) {
    this.paxos = paxos;
    this.trace = trace;
  }

  static void requireUsable(Duration time, String what) {
    if (time.compareTo(Duration.ofMillis(1)) < 0 || time.compareTo(LONGEST) > 0) {
      throw new IllegalArgumentException(what + " must be from 1 ms to a day, not " + time);
    }
  }

  static String name(String node, Role role) {
    return "the " + role.label() + " of " + node;
  }

  /** Returns the parent of the nodes' chaos schedulers, which ends them at its first message. */
  static Behavior<Done> chaos(Collection<TestNode> nodes, ChaosSchedule schedule) {
    return Behaviors.setup(
        context -> {
          nodes.forEach(node -> context.spawn(node.chaosActor(schedule), node.name()));
          return Behaviors.receiveMessage(_ -> Behaviors.stopped());
        });
  }

  /** Stops roles, even if they are down. The downtime replaces that of an earlier stop. */
  void stop(TestNode node, List<Role> roles, Duration downtime) {
    List<Role> targets =
        roles.stream()
            .filter(role -> !hasFailed(node, role))
            .filter(role -> !(downtime.equals(UNTIL_RESTARTED) && waitsForTheTest(node, role)))
            .toList();
    targets.forEach(role -> ordered.add(name(node.name(), role)));
    List<CompletableFuture<Void>> stops =
        targets.stream()
            .map(role -> node.roles.restartState(role).requestStop(downtime).toCompletableFuture())
            .toList();
    paxos.timePasses(Duration.ZERO);
    // A role that has only just stopped hears nothing until its supervisor has restarted it.
    paxos.runUntil(() -> stops.stream().allMatch(CompletableFuture::isDone));
  }

  void restart(TestNode node, String what, List<Role> roles) {
    if (roles.stream().allMatch(node::isUp)) {
      throw new IllegalStateException(what + " is running; call stop or crash before restart");
    }
    trace.action("restart " + what);
    roles.forEach(role -> node.roles.restartState(role).endDowntime());
    paxos.timePasses(Duration.ZERO);
    // The supervisor delays the restart of a role that has only just stopped.
    paxos.runUntil(() -> roles.stream().allMatch(node::isUp));
  }

  void awaitRestart(TestNode node, Role role) {
    if (waitsForTheTest(node, role)) {
      throw new IllegalStateException(
          name(node.name(), role) + " was stopped without a downtime; call restart instead");
    }
    paxos.timePasses(remainingDowntime(node, role));
    paxos.runUntil(() -> node.isUp(role));
  }

  void onEvent(NodeEvent event) {
    if (event instanceof NodeEvent.RoleStopped(String node, Role role, Duration downtime)
        && !ordered.remove(name(node, role))) {
      trace.turningPoint(
          "chaos stops " + name(node, role) + " for " + Durations.readable(downtime));
    } else if (event instanceof NodeEvent.RoleResumed(String node, Role role, long generation)
        && generation > 1) {
      trace.turningPoint(name(node, role) + " is back: its supervisor has restarted it");
    }
  }

  private static boolean hasFailed(TestNode node, Role role) {
    return node.status(role).state() == RoleState.FAILED;
  }

  private static boolean waitsForTheTest(TestNode node, Role role) {
    return remainingDowntime(node, role).compareTo(LONGEST) > 0;
  }

  private static Duration remainingDowntime(TestNode node, Role role) {
    RoleStatus status = node.status(role);
    return Duration.ofMillis(Math.max(0, status.downUntilMillis() - node.context.wallMillis()));
  }
}
