package synod.teaching.demo;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import synod.cli.http.Http;
import synod.cli.http.HttpAnswer;
import synod.cli.io.CancellableWaits;
import synod.cli.io.CommandFailedException;
import synod.cli.local.LocalCluster;
import synod.cli.local.LocalNode;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.platform.concurrent.Causes;
import synod.teaching.demo.Screen.Tone;

/**
 * The running cluster as the story sees it. This class gives orders to the nodes' chaos schedulers,
 * and waits until the nodes' events show the result. While it waits, it passes the events to the
 * narrator and the timeline. Every wait throws a {@link CommandFailedException} if a node has
 * exited or after {@link #TIMEOUT}. Not thread-safe.
 */
final class Stage {
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static final Duration POLL = Duration.ofMillis(15);
  private static final long LIFE_CHECK_NANOS = Duration.ofMillis(500).toNanos();
  private static final int CONFLICT = 409;

  /** The story restarts each role that it stops, however long a presenter pauses. */
  private static final String UNTIL_RESTARTED = "24h";

  private final LocalCluster cluster;
  private final Http http = new Http(TIMEOUT);
  private final NodeEventReader journals;
  private final CausalOrder order;
  private final Narrator narrator;
  private final Timeline timeline;
  private boolean isNarrating = true;
  private long lifeCheckedAt = System.nanoTime();

  Stage(LocalCluster cluster, Quorums quorums, Path journalDirectory, Screen screen) {
    List<String> names = cluster.nodes().stream().map(LocalNode::name).toList();
    this.cluster = cluster;
    this.journals = new NodeEventReader(journalDirectory, names);
    this.order = new CausalOrder(names);
    this.narrator = new Narrator(quorums, screen::line);
    this.timeline = new Timeline(quorums, names);
  }

  Narrator narrator() {
    return narrator;
  }

  Timeline timeline() {
    return timeline;
  }

  /** Passes all further events only to the timeline. */
  void endNarration() {
    narrator.flush();
    isNarrating = false;
  }

  /** Processes the events that the nodes have written since the last call. */
  void observe() {
    journals.readInto(order);
    for (var next = order.next(); next.isPresent(); next = order.next()) {
      timeline.add(next.get());
      if (isNarrating) {
        narrator.narrate(next.get());
      }
    }
    if (System.nanoTime() - lifeCheckedAt > LIFE_CHECK_NANOS) {
      lifeCheckedAt = System.nanoTime();
      requireAlive();
    }
  }

  void requireAlive() {
    List<LocalNode> dead = cluster.nodes().stream().filter(node -> !node.isAlive()).toList();
    if (!dead.isEmpty()) {
      throw new CommandFailedException(LocalCluster.names(dead) + " exited unexpectedly");
    }
  }

  /** Waits for a condition; {@code what} completes the words "waiting for". */
  void await(String what, BooleanSupplier condition) {
    boolean holds =
        CancellableWaits.until(
            TIMEOUT,
            POLL,
            () -> {
              observe();
              return condition.getAsBoolean();
            });
    if (!holds) {
      throw new CommandFailedException(
          "gave up after %d s waiting for %s%s"
              .formatted(TIMEOUT.toSeconds(), what, CancellableWaits.overloadRemark()));
    }
  }

  /** Waits for the result of an operation. */
  <T> T result(String operation, CompletableFuture<T> pending) {
    await("the result of " + operation, pending::isDone);
    try {
      return pending.join();
    } catch (CompletionException e) {
      throw new CommandFailedException(
          operation + " failed: " + requireNonNull(e.getCause()).getMessage(), e);
    }
  }

  /** Processes the events up to the given time, which may be in the future. */
  void catchUp(long micros) {
    await("the events of all nodes", () -> order.isCompleteUpTo(micros));
  }

  /** Prints a line after the lines about all that has happened so far. */
  void say(Tone tone, String text) {
    catchUp(Observed.now());
    narrator.say(tone, text);
  }

  void stopAcceptor(String node) {
    order(node, "kill", Map.of("role", "acceptor", "downtime", UNTIL_RESTARTED));
    await(node + "'s acceptor to stop", () -> narrator.isStopped(node, Role.ACCEPTOR));
  }

  /** Orders a proposer to stop after its next proposal, and returns false if it does not lead. */
  boolean stopAfterProposing(String node) {
    return order(
        node,
        "kill",
        Map.of("role", "proposer", "downtime", UNTIL_RESTARTED, "afterProposing", true));
  }

  /** Restarts a role if it is stopped. */
  void restart(String node, Role role) {
    if (narrator.isStopped(node, role)) {
      order(node, "restart", Map.of("role", role.label()));
      await(node + "'s " + role.label() + " to restart", () -> !narrator.isStopped(node, role));
    }
  }

  /** Returns false if the role is not in the state that the order requires. */
  private boolean order(String node, String action, Map<String, Object> body) {
    try {
      HttpAnswer answer =
          http.ask(Http.request("POST", cluster.node(node).url() + "/v1/chaos/" + action, body));
      return answer.status() != CONFLICT && answer.requireOk().isOk();
    } catch (IOException e) {
      requireAlive();
      throw new CommandFailedException(
          "the chaos scheduler of "
              + node
              + " took no order: "
              + Causes.message(e)
              + CancellableWaits.overloadRemark(),
          e);
    }
  }
}
