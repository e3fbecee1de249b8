package synod.lab.demo;

import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import synod.cli.io.CommandFailedException;
import synod.cli.io.HttpNode;
import synod.lab.check.LinearizabilityChecker;
import synod.lab.history.OperationHistory;
import synod.lab.history.Recorder;
import synod.lab.workload.Acknowledged;
import synod.lab.workload.Failover;
import synod.lab.workload.NodeHttp;
import synod.lab.workload.NodeStatuses;
import synod.lab.workload.StoreClient;
import synod.lab.workload.Tally;
import synod.paxos.Quorums;

/**
 * Runs concurrent clients against a cluster while chaos stops roles. Prints events as they happen
 * and records every operation for the linearizability check. Used by both the demo and the
 * exercise.
 */
final class DemoRun {
  private static final Duration REST_TIMEOUT = Duration.ofSeconds(30);

  /** Chaos stops roles, not nodes, so a node may answer again right after a timeout. */
  static final Failover.Timeouts CLIENT_TIMEOUTS =
      new Failover.Timeouts(Duration.ofMillis(1_500), Duration.ofSeconds(8), Duration.ZERO);

  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final PrintStream out = System.out;
  private final DemoOptions options;
  private final String prefix;
  private final List<? extends HttpNode> nodes;
  private final List<? extends HttpNode> gateways;
  private final NodeHttp http;
  private final Quorums quorums;
  private final Map<String, Long> stopsBefore;
  private final ExecutorService threads;

  private final OperationHistory history = new OperationHistory();
  private final Acknowledged acknowledged = new Acknowledged();
  private final Tally tally = new Tally();
  private final Explanation explanation;
  private double perSecond;

  /**
   * @param prefix the prefix of all keys used
   * @param nodes all nodes of the cluster, which must be available
   * @throws CommandFailedException if no node responds
   */
  DemoRun(DemoOptions options, String prefix, List<? extends HttpNode> nodes, NodeHttp http) {
    this.options = options;
    this.prefix = prefix;
    this.nodes = nodes;
    this.http = http;
    NodeStatuses begin = NodeStatuses.read(nodes, http);
    this.gateways = nodes.stream().filter(node -> begin.runs(node.name(), "gateway")).toList();
    this.quorums = begin.quorums();
    this.stopsBefore = begin.stops();
    this.explanation = new Explanation(quorums);
    this.threads = Executors.newFixedThreadPool(options.clients());
  }

  Quorums quorums() {
    return quorums;
  }

  /** The nodes that serve clients. */
  List<? extends HttpNode> gateways() {
    return gateways;
  }

  Acknowledged acknowledged() {
    return acknowledged;
  }

  /** Populates the store, then runs the clients and chaos for the configured duration. */
  void play(DemoChaos chaos) throws IOException, InterruptedException {
    DemoClient populating = client("setup", new Tally(), 0, () -> false);
    DataSet.ITEMS.forEach(populating::populate);
    out.printf(
        "filled the store with %d capitals; first: %s%s = %s%n",
        DataSet.ITEMS.size(), prefix, DataSet.ITEMS.get(0).key(), DataSet.ITEMS.get(0).value());
    long start = System.nanoTime();
    long end = start + options.duration().toNanos();
    // A stop may have to wait until other roles are back, so the plan can outlast a short duration.
    BooleanSupplier goesOn =
        () -> System.nanoTime() - end < (chaos.isDone() ? 0 : REST_TIMEOUT.toNanos());
    tally.start(start);
    chaos.start(start, options.duration().toNanos());
    Narrator narrator =
        new Narrator(out, System.console() != null, quorums, start, options.duration().toNanos());
    List<Future<?>> working = new ArrayList<>();
    for (int i = 1; i <= options.clients(); i++) {
      working.add(threads.submit(client("c" + i, tally, i, goesOn)));
    }
    try {
      watch(working, chaos, narrator);
    } finally {
      end();
      narrator.clearBar();
      chaos.stop();
    }
  }

  private void watch(List<Future<?>> working, DemoChaos chaos, Narrator narrator)
      throws IOException, InterruptedException {
    long lookedAt = System.nanoTime();
    boolean lacked = false;
    while (working.stream().anyMatch(client -> !client.isDone())) {
      NodeStatuses statuses = NodeStatuses.read(nodes, http);
      long now = System.nanoTime();
      boolean lacks = statuses.lacksQuorum(quorums);
      if (lacked && lacks) {
        tally.withoutQuorum(lookedAt, now);
      }
      lacked = lacks;
      lookedAt = now;
      narrator.observe(statuses, tally, now);
      explanation.observe(statuses);
      chaos.proceed(now, statuses);
      LockSupport.parkNanos(LOOK_NANOS);
    }
    long now = System.nanoTime();
    tally.stop(now);
    perSecond = tally.perSecond(now);
    for (Future<?> client : working) {
      try {
        client.get();
      } catch (ExecutionException e) {
        throw new CommandFailedException("a client failed: " + e.getCause().getMessage(), e);
      }
    }
  }

  /** Interrupts the clients and waits for their last requests. */
  void end() {
    threads.shutdownNow();
    try {
      threads.awaitTermination(CLIENT_TIMEOUTS.attempt().toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private DemoClient client(String name, Tally counting, int number, BooleanSupplier goesOn) {
    Random random = new Random(options.seed() + number);
    StoreClient client =
        new StoreClient(name, http, Recorder.of(history), acknowledged, CLIENT_TIMEOUTS, random);
    return new DemoClient(
        name,
        prefix,
        gateways,
        client,
        counting,
        random,
        number == 0 ? 0 : options.pauseNanos(),
        goesOn);
  }

  /** Reads every key through every node, for the history. */
  void readEverywhere() {
    DemoClient reading = client("reader", new Tally(), 0, () -> false);
    DataSet.ITEMS.forEach(reading::readEverywhere);
  }

  /**
   * Waits until the cluster has recovered from chaos.
   *
   * @throws CommandFailedException if that takes too long
   */
  NodeStatuses await(Predicate<NodeStatuses> wanted) {
    long deadline = System.nanoTime() + REST_TIMEOUT.toNanos();
    while (true) {
      NodeStatuses statuses = NodeStatuses.read(nodes, http);
      if (wanted.test(statuses)) {
        return statuses;
      }
      if (System.nanoTime() > deadline) {
        throw new CommandFailedException(
            "the cluster didn't become healthy within "
                + REST_TIMEOUT.toSeconds()
                + " s after chaos ended; down: "
                + statuses.down().keySet()
                + ", answering: "
                + statuses.nodes().keySet());
      }
      LockSupport.parkNanos(LOOK_NANOS);
    }
  }

  /** How often chaos has stopped each role since the beginning. */
  Map<String, Long> stops(NodeStatuses end) {
    Map<String, Long> stops = new TreeMap<>(end.stops());
    stopsBefore.forEach((role, before) -> stops.merge(role, -before, Long::sum));
    return stops;
  }

  /**
   * Checks the history.
   *
   * @param stops how often chaos has stopped each role
   */
  DemoReport report(Map<String, Long> stops) {
    return new DemoReport(
        options.seed(),
        tally,
        perSecond,
        stops,
        history.size(),
        LinearizabilityChecker.check(history),
        explanation);
  }
}
