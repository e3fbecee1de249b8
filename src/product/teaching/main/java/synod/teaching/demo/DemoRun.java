package synod.teaching.demo;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import synod.checker.Verdict;
import synod.checker.history.HistoryWriter;
import synod.cli.http.Http;
import synod.cli.http.HttpNode;
import synod.cli.io.CancellableWaits;
import synod.cli.io.CommandFailedException;
import synod.paxos.Quorums;
import synod.platform.concurrent.Poll;
import synod.teaching.workload.Acknowledged;
import synod.teaching.workload.Availability;
import synod.teaching.workload.FailoverSender;
import synod.teaching.workload.NodeStatuses;
import synod.teaching.workload.OperationPacer;
import synod.teaching.workload.OperationTally;
import synod.teaching.workload.RunReport;
import synod.teaching.workload.StoreClient;

/**
 * Runs concurrent clients against a cluster while fault injection stops roles. Records every
 * operation for the linearizability check.
 */
final class DemoRun {
  /**
   * Timeout of administrative requests. Also the extra time that clients wait beyond a node's own
   * timeout.
   */
  static final Duration HTTP_TIMEOUT = Duration.ofSeconds(2);

  private static final int BAR = 30;
  private static final double WANTED_SUCCESS = 0.95;
  private static final long WANTED_GAP_MILLIS = 4_000;

  /**
   * Client timeouts. Fault injection stops roles, not nodes, so a node may respond again
   * immediately after a timeout.
   */
  private static final FailoverSender.Timeouts CLIENT_TIMEOUTS =
      new FailoverSender.Timeouts(
          Duration.ofMillis(1_500), HTTP_TIMEOUT, Duration.ofSeconds(8), Duration.ZERO);

  private final Screen screen;
  private final DemoOptions options;
  private final List<? extends HttpNode> nodes;
  private final List<? extends HttpNode> gateways;
  private final Http http;
  private final Quorums quorums;
  private final ExecutorService threads;

  private final Path historyFile;
  private final HistoryWriter history;
  private final Acknowledged acknowledged = new Acknowledged();
  private final OperationTally tally = new OperationTally();
  private final Availability availability = new Availability();
  private final DemoChaos chaos;
  private long startNanos;
  private long endNanos;

  /**
   * The number of times that fault injection stopped each role during this run. Valid after {@link
   * #readEverywhere}.
   */
  private final Map<String, Long> stops = new TreeMap<>();

  /**
   * Prepares a run.
   *
   * @param nodes all nodes of the cluster, which must be available
   * @throws CommandFailedException if no node responds
   */
  DemoRun(
      DemoOptions options,
      List<? extends HttpNode> nodes,
      Http http,
      DemoChaos.Mode mode,
      Screen screen)
      throws IOException {
    this.screen = screen;
    this.options = options;
    this.nodes = nodes;
    this.http = http;
    // The first status of a cold node can take longer than a request may.
    NodeStatuses begin =
        NodeStatuses.await(nodes, http, statuses -> statuses.isWhole(nodes.size()));
    this.gateways = nodes.stream().filter(node -> begin.runs(node.name(), "gateway")).toList();
    this.quorums = begin.quorums();
    this.chaos = new DemoChaos(mode, nodes, quorums, http, options.seed());
    this.threads = Executors.newVirtualThreadPerTaskExecutor();
    Path directory = Files.createTempDirectory("synod-history-");
    this.historyFile = directory.resolve("history.jsonl");
    directory.toFile().deleteOnExit();
    historyFile.toFile().deleteOnExit();
    this.history = new HistoryWriter(historyFile, System::nanoTime);
  }

  Acknowledged acknowledged() {
    return acknowledged;
  }

  HistoryWriter history() {
    return history;
  }

  Http http() {
    return http;
  }

  /** The number of operations that the concurrent clients have finished. */
  long operations() {
    return tally.total();
  }

  /**
   * Runs the clients under faults for the configured duration.
   *
   * @param observer called on this thread with the nodes' status, about ten times per second
   */
  void load(Consumer<NodeStatuses> observer) throws IOException, InterruptedException {
    NodeStatuses.await(nodes, http, statuses -> statuses.nodes().size() == nodes.size())
        .stops()
        .forEach((role, before) -> stops.put(role, -before));
    startNanos = System.nanoTime();
    long end = startNanos + options.duration().toNanos();
    // A planned stop may have to wait for other roles to restart, so the plan can take longer than
    // a short configured duration.
    BooleanSupplier goesOn =
        () ->
            System.nanoTime() - end < (chaos.isDone() ? 0 : NodeStatuses.HEALTH_TIMEOUT.toNanos());
    chaos.start(startNanos, options.duration().toNanos());
    Consumer<StoreClient.Done> successes = done -> availability.acknowledged(done.endNanos());
    List<Future<?>> working = new ArrayList<>();
    for (int i = 1; i <= options.clients(); i++) {
      DemoClient client = client("c" + i, tally, i);
      working.add(
          threads.submit(
              () -> client.run(new OperationPacer(options.intervalNanos()), goesOn, successes)));
    }
    try {
      watch(working, observer);
    } finally {
      end();
      screen.status("");
    }
    chaos.stop();
  }

  /** Waits until the cluster has recovered from the faults, and reads every key at every node. */
  void readEverywhere(Predicate<NodeStatuses> recovered) {
    NodeStatuses.await(nodes, http, recovered)
        .stops()
        .forEach((role, count) -> stops.merge(role, count, Long::sum));
    client("reader", new OperationTally(), 0).readEverywhere();
  }

  private void watch(List<Future<?>> working, Consumer<NodeStatuses> observer)
      throws InterruptedException {
    long lookedAt = System.nanoTime();
    boolean lacked = false;
    while (working.stream().anyMatch(client -> !client.isDone())) {
      NodeStatuses statuses = NodeStatuses.read(nodes, http);
      long now = System.nanoTime();
      boolean lacks = statuses.lacksQuorum(quorums);
      if (lacked && lacks) {
        availability.withoutQuorum(lookedAt, now);
      }
      lacked = lacks;
      lookedAt = now;
      observer.accept(statuses);
      showProgress(now);
      chaos.proceed(now, statuses);
      Poll.pause(Poll.INTERVAL.toMillis());
    }
    endNanos = System.nanoTime();
    for (Future<?> client : working) {
      try {
        client.get();
      } catch (ExecutionException e) {
        throw new CommandFailedException(
            "a client failed: " + requireNonNull(e.getCause()).getMessage(), e);
      }
    }
  }

  private void showProgress(long now) {
    int done = (int) Math.min(BAR, BAR * (now - startNanos) / options.duration().toNanos());
    screen.status(
        "  [%s%s] %d operations"
            .formatted("#".repeat(done), ".".repeat(BAR - done), tally.total()));
  }

  /** Interrupts the clients and waits for their last requests. */
  private void end() {
    threads.shutdownNow();
    try {
      threads.awaitTermination(CLIENT_TIMEOUTS.attempt().toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private DemoClient client(String name, OperationTally counting, int number) {
    Random random = new Random(options.seed() + number);
    StoreClient client =
        new StoreClient(name, http, history, acknowledged, counting, CLIENT_TIMEOUTS, random);
    return new DemoClient(gateways, client, random);
  }

  /** Checks the clients' success rate, and verifies that all planned role stops were performed. */
  RunReport report() {
    RunReport report = new RunReport(options);
    double perSecond = tally.total() * 1e9 / (endNanos - startNanos);
    long anyGap = availability.longestGapNanos(startNanos, endNanos) / 1_000_000;
    long gap = availability.longestGapWithQuorumNanos(startNanos, endNanos) / 1_000_000;
    report.operations(tally, perSecond);
    report.line(
        "%.0f operations per second; longest time without a success: %d ms; with a quorum of acceptors up: %d ms",
        perSecond, anyGap, gap);
    report.field("longestGapMillis", anyGap);
    report.field("longestGapWithQuorumMillis", gap);
    if (tally.succeeded() < WANTED_SUCCESS * tally.total()) {
      double percent = 100.0 * tally.succeeded() / tally.total();
      report.problem("only %.1f %% of the operations succeeded", percent);
    }
    if (gap > WANTED_GAP_MILLIS) {
      report.problem(
          "for %d ms no operation succeeded although a quorum of acceptors was up%s",
          gap, CancellableWaits.overloadRemark());
    }
    report.line("stopped by chaos: " + describeStops());
    report.field("stops", stops);
    chaos.missed(stops).forEach(missed -> report.problem("chaos was incomplete: " + missed));
    return report;
  }

  /** Ends the history, and adds the result of its check to the report. */
  Verdict checkHistory(RunReport report) throws IOException {
    history.close();
    return report.checkHistory(historyFile);
  }

  private String describeStops() {
    long total = stops.values().stream().mapToLong(Long::longValue).sum();
    String each =
        stops.entrySet().stream()
            .filter(role -> role.getValue() > 0)
            .map(role -> role.getKey() + " " + role.getValue())
            .collect(Collectors.joining(", "));
    return total == 0 ? "nothing" : total + " times (" + each + ")";
  }
}
