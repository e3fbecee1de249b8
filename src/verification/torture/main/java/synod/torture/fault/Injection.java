package synod.torture.fault;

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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import synod.cli.http.Http;
import synod.cli.http.HttpAnswer;
import synod.cli.io.CancellableWaits;
import synod.cli.io.CommandFailedException;
import synod.cli.local.LocalNode;
import synod.platform.concurrent.Causes;
import synod.platform.concurrent.Poll;
import synod.teaching.workload.NodeStatuses;
import synod.torture.machine.Lab;

/**
 * A single injection of a fault. Provides the fault's random choices, controls its duration and
 * sends its requests to the cluster. Used by one thread.
 *
 * @param narration receives the fault's description after the fault has started
 * @param problems receives a message for each missed time limit; the run continues but is reported
 *     as failed
 */
record Injection(
    Lab lab,
    DiskIds diskIds,
    Random random,
    Consumer<String> narration,
    Consumer<String> problems) {
  private static final long WATCH_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration WRITE_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration PROBE_TIMEOUT = Duration.ofMillis(700);
  private static final String STRAY = "/v1/kv/stray";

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
    watch(millis, watch);
  }

  /** Runs a check a few times per second for the given time. */
  static void watch(long millis, Runnable watch) {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    while (System.nanoTime() - end < 0) {
      watch.run();
      LockSupport.parkNanos(Math.min(WATCH_NANOS, Math.max(1, end - System.nanoTime())));
    }
  }

  LocalNode anyNode() {
    return lab.nodes().get(random.nextInt(lab.size()));
  }

  /** Returns the leader in at least half of the cases. */
  LocalNode leaderOrAny() {
    LocalNode any = anyNode();
    return random.nextBoolean() ? awaitLeader().orElse(any) : any;
  }

  /** A new list of all nodes, in random order. */
  List<LocalNode> shuffledNodes() {
    List<LocalNode> nodes = new ArrayList<>(lab.nodes());
    Collections.shuffle(nodes, random);
    return nodes;
  }

  List<LocalNode> nodesExcept(LocalNode excluded) {
    return lab.nodes().stream().filter(node -> !node.name().equals(excluded.name())).toList();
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
    AtomicInteger attempts = new AtomicInteger();
    AtomicReference<String> last = new AtomicReference<>("");
    Optional<T> answer =
        Poll.repeat(
            timeout,
            Poll.INTERVAL,
            () -> {
              LocalNode node = nodes.get(attempts.getAndIncrement() % nodes.size());
              try {
                return Optional.ofNullable(question.ask(node));
              } catch (IOException e) {
                last.set("; " + node.name() + ": " + Causes.message(e));
                return Optional.empty();
              }
            },
            Optional::isPresent);
    return answer.orElseThrow(
        () ->
            new CommandFailedException(
                "not within %d s: %s%s".formatted(timeout.toSeconds(), what, last.get())));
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

  /** Creates a new key through one of the nodes, and returns its path once it is acknowledged. */
  String writeMarker(List<LocalNode> nodes) {
    String marker = "/v1/kv/marker-" + Long.toHexString(random.nextLong());
    ask("a write succeeds", nodes, node -> send(node, "PUT", marker, WRITE_TIMEOUT).requireOk());
    return marker;
  }

  /** Fails the run unless a node has the write that {@link #writeMarker} has made. */
  void requireMarker(LocalNode reader, String marker) {
    int status =
        ask(
            reader.name() + " serves a read",
            List.of(reader),
            node -> {
              int answer = send(node, "GET", marker, PROBE_TIMEOUT).status();
              return answer < 500 ? answer : null;
            });
    if (status != 200) {
      throw new CommandFailedException(
          "%s answers a read of an acknowledged write with %d".formatted(reader.name(), status));
    }
  }

  /**
   * Fails the run if a node serves a write or a linearizable read.
   *
   * @param why the reason why it must not, as a predicate of the node
   */
  void requireNoQuorum(LocalNode node, String why) {
    requireRefusal(node, why, "PUT", STRAY);
    requireRefusal(node, why, "GET", STRAY);
  }

  /** Like {@link #requireNoQuorum}, but the node must also refuse stale reads. */
  void requireNoService(LocalNode node, String why) {
    requireNoQuorum(node, why);
    requireRefusal(node, why, "GET", STRAY + "?consistency=stale");
  }

  private void requireRefusal(LocalNode node, String why, String method, String path) {
    try {
      int status = send(node, method, path, PROBE_TIMEOUT).status();
      if (status < 500) {
        throw new CommandFailedException(
            "%s %s, but answered %s %s with %d; see %s"
                .formatted(node.name(), why, method, path, status, node.log()));
      }
    } catch (IOException e) {
      // A node that does not answer serves nothing.
    }
  }

  /** Waits until a node answers HTTP requests, whatever its state is. */
  void awaitAnswer(LocalNode node) {
    await(node, "answers", asked -> lab.http().get(node.url() + "/health/live"));
  }

  /** Waits until a starting node either answers or exits, and returns whether it runs. */
  boolean awaitStart(LocalNode node) {
    CancellableWaits.require(
        Lab.RECOVERY_TIMEOUT,
        () -> node.name() + " answers or exits",
        () -> !node.isAlive() || state(node).isPresent());
    return node.isAlive();
  }

  void awaitReady(LocalNode node) {
    await(node, "is ready", asked -> lab.http().get(node.url() + "/health/ready").requireOk());
  }

  /** Waits until a node's {@link #state} meets a condition, and returns that state. */
  String awaitState(LocalNode node, String what, Predicate<String> condition) {
    return await(node, what, asked -> state(node).filter(condition).orElse(null));
  }

  /** The label of a node's {@link synod.membership.MemberState}; empty if it does not answer. */
  Optional<String> state(LocalNode node) {
    return node.status().map(status -> status.cluster().membership());
  }

  private static <T> T await(LocalNode node, String what, Question<T> question) {
    return ask(
        node.name() + " " + what,
        List.of(node),
        asked -> {
          if (!node.isAlive()) {
            throw new CommandFailedException(node.name() + " exited; see " + node.log());
          }
          return question.ask(node);
        });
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
