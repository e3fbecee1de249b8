package synod.lab.torture;

import java.io.IOException;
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
import java.util.concurrent.locks.LockSupport;
import synod.cli.io.CommandFailedException;
import synod.cli.local.LocalNode;
import synod.lab.fault.Fault;
import synod.lab.fault.Faults;
import synod.lab.fault.Nemesis;
import synod.lab.machine.FaultKind;
import synod.lab.machine.Lab;
import synod.lab.workload.Availability;
import synod.lab.workload.NodeStatuses;
import synod.lab.workload.Tally;

/** One run, from the first start of the nodes to the verdict. */
final class TortureRun {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(90);
  private static final Duration REST_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration CLIENTS_TIMEOUT = Duration.ofSeconds(30);
  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private final Lab lab;
  private final TortureLoad.Factory loads;
  private final Set<FaultKind> wanted;
  private final long seed;
  private final Duration duration;
  private final int clients;
  private final int rate;
  private final Progress progress;
  private final Tally tally = new Tally();
  private final Availability availability = new Availability();
  private final AtomicBoolean working = new AtomicBoolean(true);

  /** Receives progress messages, one line each. */
  interface Progress {
    void say(String format, Object... arguments);
  }

  TortureRun(
      Lab lab,
      TortureLoad.Factory loads,
      Set<FaultKind> wanted,
      long seed,
      Duration duration,
      int clients,
      int rate,
      Progress progress) {
    this.lab = lab;
    this.loads = loads;
    this.wanted = wanted;
    this.seed = seed;
    this.duration = duration;
    this.clients = clients;
    this.rate = rate;
    this.progress = progress;
  }

  TortureReport play() throws IOException, InterruptedException {

    Map<FaultKind, String> missing = new EnumMap<>(FaultKind.class);
    missing.putAll(lab.machines().missing());
    List<Fault> faults = Faults.of(lab, wanted, missing);
    Map<String, Set<FaultKind>> without = new TreeMap<>();
    missing.forEach(
        (kind, why) ->
            without.computeIfAbsent(why, w -> EnumSet.noneOf(FaultKind.class)).add(kind));
    without.forEach((why, kinds) -> progress.say("WITHOUT %s: %s", FaultKind.labels(kinds), why));
    if (lab.machines().network().isEmpty()) {
      progress.say("no network namespaces: all nodes are on the loopback interface");
    }
    if (faults.isEmpty()) {
      throw new CommandFailedException("this machine supports none of the selected faults");
    }
    lab.startAll(START_TIMEOUT, waiting -> progress.say("%s", waiting));
    TortureReport report = new TortureReport(seed, wanted, missing);
    TortureLoad load = loads.create(tally, availability);
    torture(faults, load, report);
    try {
      load.finish();
    } catch (CommandFailedException e) {
      report.problem(e.getMessage());
    }
    lab.crashes().forEach(report::problem);
    lab.cluster()
        .stop(Lab.STOP_TIMEOUT)
        .forEach(name -> report.problem(name + " did not stop when asked to"));
    progress.say("checking");
    load.check(report);
    return report;
  }

  private void torture(List<Fault> faults, TortureLoad load, TortureReport report)
      throws InterruptedException {
    long start = System.nanoTime();
    tally.start(start);
    Nemesis nemesis =
        new Nemesis(
            lab,
            faults,
            seed,
            availability,
            line -> progress.say("%6.1f s  %s", (System.nanoTime() - start) / 1e9, line));
    ExecutorService threads = Executors.newCachedThreadPool();
    List<Future<?>> crowd = new ArrayList<>();
    try {
      load.clients(clients, rate, working::get)
          .forEach(client -> crowd.add(threads.submit(client)));
      nemesis.run(start + duration.toNanos());
      nemesis.stopRoleChaos();
    } catch (CommandFailedException e) {
      progress.say("%s", e.getMessage());
      report.problem(e.getMessage());
    } finally {
      working.set(false);
      threads.shutdown();
    }
    // Leases take seconds to expire after this point, and no client writes during that time.
    long lastAsked = System.nanoTime();
    if (!threads.awaitTermination(CLIENTS_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      report.problem("clients did not end");
      threads.shutdownNow();
    }
    long end = System.nanoTime();
    crowd.forEach(client -> judge(client, report));
    tally.stop(end);
    report.operations(tally, end - start);
    report.events(nemesis.events(), nemesis.roleStops(), availability, lastAsked);
    settle(load, report);
  }

  private static void judge(Future<?> client, TortureReport report) {
    try {
      if (client.isDone()) {
        client.get();
      }
    } catch (ExecutionException e) {
      report.problem("a client failed: " + e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailedException("interrupted", e);
    }
  }

  /**
   * Waits until all replicas have applied the same slots, reads all keys at every node, and waits
   * again.
   */
  private void settle(TortureLoad load, TortureReport report) {
    if (lab.nodes().stream().allMatch(LocalNode::isAlive) && awaitRest(report)) {
      try {
        load.readEverywhere();
      } catch (CommandFailedException e) {
        report.problem(e.getMessage());
      }
      awaitRest(report);
    }
  }

  private boolean awaitRest(TortureReport report) {
    long deadline = System.nanoTime() + REST_TIMEOUT.toNanos();
    NodeStatuses statuses = NodeStatuses.read(lab.nodes(), lab.http());
    while (!statuses.atRest(lab.size())) {
      if (System.nanoTime() - deadline > 0) {
        report.problem(
            "the cluster didn't become healthy within %d s; down: %s, answering: %s"
                .formatted(
                    REST_TIMEOUT.toSeconds(), statuses.down().keySet(), statuses.nodes().keySet()));
        return false;
      }
      LockSupport.parkNanos(LOOK_NANOS);
      statuses = NodeStatuses.read(lab.nodes(), lab.http());
    }
    return true;
  }
}
