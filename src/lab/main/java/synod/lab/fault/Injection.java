package synod.lab.fault;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Http;
import synod.cli.io.HttpAnswer;
import synod.cli.io.Poll;
import synod.cli.local.LocalNode;
import synod.cli.workload.NodeStatuses;
import synod.lab.machine.Lab;

/**
 * A single injection of a fault. Provides the fault's random choices, controls its duration and
 * sends its requests to the cluster. Used by one thread.
 *
 * @param narration receives the fault's description after the fault has started
 * @param problems receives a message for each missed time limit; the run continues but is reported
 *     as failed
 */
record Injection(Lab lab, Random random, Consumer<String> narration, Consumer<String> problems) {
  private static final long WATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(5);

  /** A request to a node. */
  interface Question<T> {
    /** Returns the result, or null to retry. */
    @Nullable T ask(LocalNode node) throws IOException;
  }

  /** Announces the fault, and keeps it active for the given time. */
  void hold(String what, long millis) {
    hold(what, millis, () -> {});
  }

  /**
   * Announces the fault, and keeps it active for the given time.
   *
   * @param what a description of the affected nodes and the fault's severity
   * @param watch observes the fault's effect; called a few times per second
   */
  void hold(String what, long millis, Runnable watch) {
    narration.accept(what);
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    while (System.nanoTime() - end < 0) {
      watch.run();
      LockSupport.parkNanos(Math.min(WATCH_NANOS, Math.max(1, end - System.nanoTime())));
    }
  }

  LocalNode anyNode() {
    return lab.nodes().get(random.nextInt(lab.size()));
  }

  /** A new list of all nodes, in random order. */
  List<LocalNode> shuffledNodes() {
    List<LocalNode> nodes = new ArrayList<>(lab.nodes());
    Collections.shuffle(nodes, random);
    return nodes;
  }

  List<LocalNode> nodesExcept(LocalNode excluded) {
    return lab.nodes().stream().filter(node -> node != excluded).toList();
  }

  static String names(Collection<LocalNode> nodes) {
    return nodes.stream().map(LocalNode::name).sorted().collect(Collectors.joining(" "));
  }

  /**
   * Tries the nodes in turn until one returns a result. Several attempts may be needed, because a
   * required role may be stopped on some nodes.
   *
   * @param what the expected outcome, for the error message
   * @throws CommandFailedException if there is no result within {@link Lab#RECOVERY_TIMEOUT}
   */
  static <T> T ask(String what, List<LocalNode> nodes, Question<T> question) {
    return ask(what, nodes, Lab.RECOVERY_TIMEOUT, question);
  }

  private static <T> T ask(
      String what, List<LocalNode> nodes, Duration timeout, Question<T> question) {
    long start = System.nanoTime();
    String last = "";
    for (int i = 0; System.nanoTime() - start < timeout.toNanos(); i++) {
      LocalNode node = nodes.get(i % nodes.size());
      try {
        T answer = question.ask(node);
        if (answer != null) {
          return answer;
        }
      } catch (IOException e) {
        last = "; " + node.name() + ": " + e;
      }
      Poll.pause(Poll.INTERVAL_MILLIS);
    }
    throw new CommandFailedException(
        "not within %d s: %s%s".formatted(timeout.toSeconds(), what, last));
  }

  /**
   * Sends a request without a body. The timeout limits how long the node may process the request.
   */
  HttpAnswer send(LocalNode node, String method, String path, Duration timeout) throws IOException {
    String url = Http.withTimeout(node.url() + path, timeout);
    return lab.http().ask(Http.request(method, url, null).timeout(timeout.plus(Lab.HTTP_TIMEOUT)));
  }

  /**
   * Tries to write through the nodes in turn, and reports a problem if no write is acknowledged in
   * time. Returns a description of the outcome.
   */
  String requireWrite(List<LocalNode> nodes, Duration timeout) {
    long start = System.nanoTime();
    try {
      ask(
          "a write succeeds",
          nodes,
          timeout,
          node -> send(node, "PUT", "/v1/kv/probe", WRITE_TIMEOUT).requireOk());
      return String.format(Locale.ROOT, "a write took %.1f s", (System.nanoTime() - start) / 1e9);
    } catch (CommandFailedException e) {
      problems.accept(e.getMessage());
      return e.getMessage();
    }
  }

  /** Transfers leadership to the given node. */
  void makeLead(LocalNode node) {
    String path = "/v1/leader?node=" + node.name();
    ask(
        node.name() + " leads",
        lab.nodes(),
        asked ->
            lab.http().ask(Http.request("POST", asked.url() + path, Map.of())).isOk()
                ? leader().filter(node::equals).orElse(null)
                : null);
  }

  /**
   * Returns the node that reports itself as leader with the highest ballot, or empty if no node
   * claims leadership.
   */
  Optional<LocalNode> leader() {
    return NodeStatuses.read(lab.nodes(), lab.http()).leader().map(lab.cluster()::node);
  }

  /** Keeps the nodes down for a random time of up to three seconds. */
  void holdDown(List<LocalNode> nodes) {
    hold(names(nodes), random.nextInt(500, 3_000));
  }

  /** Like {@link #leader}, but waits for any election in progress to finish. */
  Optional<LocalNode> awaitLeader() {
    AtomicReference<LocalNode> found = new AtomicReference<>();
    Poll.until(
        ELECTION_TIMEOUT,
        () -> {
          leader().ifPresent(found::set);
          return found.get() != null;
        });
    return Optional.ofNullable(found.get());
  }
}
