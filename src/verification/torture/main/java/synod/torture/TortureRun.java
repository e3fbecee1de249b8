package synod.torture;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import synod.cli.io.CommandFailedException;
import synod.cli.local.LocalNode;
import synod.platform.concurrent.Poll;
import synod.teaching.workload.Acknowledged;
import synod.teaching.workload.Availability;
import synod.teaching.workload.NodeStatuses;
import synod.teaching.workload.OperationTally;
import synod.teaching.workload.RunReport;
import synod.torture.etcd.EtcdWorkload;
import synod.torture.fault.Fault;
import synod.torture.fault.Faults;
import synod.torture.fault.Nemesis;
import synod.torture.load.TortureLoad;
import synod.torture.machine.FaultKind;
import synod.torture.machine.Lab;

/** A single torture run, from starting the nodes to reporting the verdict. */
final class TortureRun {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(90);
  private static final Duration CLIENTS_TIMEOUT = Duration.ofSeconds(30);

  private final Lab lab;
  private final TortureOptions options;
  private final Path directory;
  private final RunReport report;
  private final Map<FaultKind, String> missing = new EnumMap<>(FaultKind.class);
  private final Progress progress;
  private final OperationTally tally = new OperationTally();
  private final Availability availability = new Availability();
  private final AtomicBoolean working = new AtomicBoolean(true);

  /** Receives progress messages, one line each. */
  interface Progress {
    void say(String format, Object... arguments);
  }

  TortureRun(TortureOptions options, Lab lab, Path directory, Progress progress) {
    this.options = options;
    this.lab = lab;
    this.directory = directory;
    this.progress = progress;
    this.report = new RunReport(options);
  }

  RunReport play() throws IOException, InterruptedException {
    lab.prepare(
        options.transport,
        options.tls,
        options.roundTrip,
        options.duration,
        options.isEtcd() ? EtcdWorkload.DISK_BYTES : 0,
        options.seed());
    missing.putAll(lab.machines().missing());
    List<Fault> faults = Faults.of(lab, options.wanted(), missing);
    Map<String, Set<FaultKind>> without = new TreeMap<>();
    missing.forEach(
        (kind, why) ->
            without.computeIfAbsent(why, w -> EnumSet.noneOf(FaultKind.class)).add(kind));
    without.forEach((why, kinds) -> progress.say("WITHOUT %s: %s", FaultKind.labels(kinds), why));
    if (lab.machines().network().isEmpty()) {
      progress.say(
          "no network namespaces: all nodes are on the loopback interface, and no fault cuts a node off");
    }
    if (faults.isEmpty()) {
      throw new CommandFailedException(
          missing.isEmpty()
              ? "roles stop only in the background of other faults; add another kind to --faults"
              : "this machine supports none of the selected faults");
    }
    lab.startAll(START_TIMEOUT, waiting -> progress.say("%s", waiting));
    TortureLoad.Shared shared =
        new TortureLoad.Shared(lab, tally, availability, new Acknowledged(), working::get);
    TortureLoad load =
        options.isEtcd()
            ? new EtcdWorkload(shared, directory, options.seed())
            : new HttpLoad(shared, directory, options.seed());
    torture(faults, load);
    readAfterConvergence(load);
    if (options.transport.equals("akka")) {
      awaitAkkaRoutes();
    }
    try {
      load.finish();
    } catch (CommandFailedException e) {
      report.problem(e.getMessage());
    }
    lab.crashes().forEach(report::problem);
    lab.cluster()
        .stop(Lab.STOP_TIMEOUT)
        .forEach(name -> report.problem(name + " did not stop when asked to"));
    if (!options.roundTrip.isZero()) {
      attempt(this::reportDelay);
    }
    progress.say("checking");
    load.check(report);
    return report;
  }

  private void torture(List<Fault> faults, TortureLoad load) throws InterruptedException {
    long start = System.nanoTime();
    Duration usedBefore = processorTime();
    Nemesis nemesis =
        new Nemesis(
            lab,
            faults,
            options.seed(),
            availability,
            line -> progress.say("%6.1f s  %s", (System.nanoTime() - start) / 1e9, line));
    ExecutorService threads = Executors.newCachedThreadPool();
    List<Future<?>> clients = new ArrayList<>();
    try {
      load.clients(options.clients(), options.intervalNanos())
          .forEach(client -> clients.add(threads.submit(client)));
      nemesis.run(start + options.duration.toNanos());

    } catch (CommandFailedException e) {
      progress.say("%s", e.getMessage());
      report.problem(e.getMessage());
    } finally {
      working.set(false);
      threads.shutdown();
    }
    // Record when the clients were asked to stop. They may take several more seconds to end, and
    // start no new writes during that time.
    long lastAsked = System.nanoTime();
    if (!threads.awaitTermination(CLIENTS_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      report.problem("clients did not end");
      threads.shutdownNow();
    }
    long end = System.nanoTime();
    for (Future<?> client : clients) {
      try {
        if (client.isDone()) {
          client.get();
        }
      } catch (ExecutionException e) {
        report.problem("a client failed: " + e.getCause());
      }
    }
    nemesis.addTo(report, lastAsked);
    Map<String, String> leftOut = new TreeMap<>();
    missing.forEach((kind, why) -> leftOut.put(kind.label(), why));
    leftOut.forEach((kind, why) -> report.line(kind + ": left out, " + why));
    report.field("leftOut", leftOut);
    reportOperations((end - start) / 1e9);
    report.line(
        "the clients and the faults used %.2f of this machine's %d cores",
        (double) processorTime().minus(usedBefore).toNanos() / (end - start),
        Runtime.getRuntime().availableProcessors());
  }

  private void reportDelay() {
    long packets = lab.machines().network().orElseThrow().endDelay();
    report.line(
        "a round trip of %d ms between the nodes delayed %d packets",
        options.roundTrip.toMillis(), packets);
  }

  private static Duration processorTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
  }

  private void reportOperations(double seconds) {
    double perSecond = tally.total() / Math.max(1, seconds);
    report.operations(tally, perSecond);
    report.line("%.0f operations per second over %.0f s", perSecond, seconds);
    report.field("seconds", seconds);
    if (perSecond < options.leastRate) {
      report.problem("only %.0f operations per second, less than %d", perSecond, options.leastRate);
    }
  }

  /**
   * Waits until all replicas have applied the same slots, reads all keys from every node, and waits
   * for the replicas to converge again.
   */
  private void readAfterConvergence(TortureLoad load) {
    Runnable awaitRest =
        () -> NodeStatuses.await(lab.nodes(), lab.http(), statuses -> statuses.atRest(lab.size()));
    if (lab.nodes().stream().allMatch(LocalNode::isAlive) && attempt(awaitRest)) {
      attempt(load::readEverywhere);
      attempt(awaitRest);
    }
  }

  /** The peer channel hides a broken Akka cluster from every other check. */
  private void awaitAkkaRoutes() {
    AtomicReference<List<String>> detours = new AtomicReference<>(List.of());
    boolean hasHealed =
        Poll.until(
            Lab.RECOVERY_TIMEOUT,
            () -> {
              detours.set(NodeStatuses.read(lab.nodes(), lab.http()).detours());
              return List.of().equals(detours.get());
            });
    if (hasHealed) {
      report.line("after the faults, all nodes that answer reach each other through Akka");
    } else {
      report.problem("the messages have not returned to Akka: %s", String.valueOf(detours.get()));
    }
  }

  /** Runs a step, and returns whether it succeeded. A failure is reported as a problem. */
  private boolean attempt(Runnable step) {
    try {
      step.run();
      return true;
    } catch (CommandFailedException e) {
      report.problem(e.getMessage());
      return false;
    }
  }
}
