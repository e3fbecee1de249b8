package synod.cli.torture;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import synod.check.HistoryFiles;
import synod.check.HistoryWriter;
import synod.cli.CommandFailedException;
import synod.cli.workload.Acknowledged;
import synod.cli.workload.DiskAudit;
import synod.cli.workload.Failover;
import synod.cli.workload.NodeStatuses;
import synod.cli.workload.Pace;
import synod.cli.workload.Recorder;
import synod.cli.workload.StoreClient;
import synod.cli.workload.Tally;

/** One run, from the first start of the nodes to the verdict. */
final class TortureRun {
  private static final Duration START_PATIENCE = Duration.ofSeconds(90);
  private static final Duration REST_PATIENCE = Duration.ofSeconds(30);
  private static final Duration CLIENTS_PATIENCE = Duration.ofSeconds(30);
  private static final long LOOK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /**
   * Extra time that clients wait beyond a node's own timeout. Short, so that a silent node doesn't
   * block most of the clients.
   */
  private static final Duration MARGIN = Duration.ofMillis(300);

  private static final Failover.Patience HASTY =
      new Failover.Patience(Duration.ofMillis(700), Duration.ofSeconds(15), Duration.ofSeconds(3));

  /**
   * Longer than the pause of a leader, so that some clients get answers from it after it resumes.
   */
  private static final Failover.Patience PATIENT =
      new Failover.Patience(Duration.ofSeconds(12), Duration.ofSeconds(25), Duration.ZERO);

  private static final int ONE_PATIENT_IN = 8;
  private static final int LEASE_HOLDERS = 8;
  private static final int LOCK_HOLDERS = 4;

  private final Lab lab;
  private final Path historyFile;
  private final Set<Kind> wanted;
  private final long seed;
  private final Duration duration;
  private final int clients;
  private final int rate;
  private final Telling telling;
  private final Acknowledged acknowledged = new Acknowledged();
  private final Tally tally = new Tally();
  private final Availability availability = new Availability();
  private final LeaseTally leases = new LeaseTally();
  private final LockTally lock = new LockTally();
  private final AtomicBoolean working = new AtomicBoolean(true);

  /** Receives progress messages, one line each. */
  interface Telling {
    void say(String format, Object... arguments);
  }

  TortureRun(
      Lab lab,
      Path directory,
      Set<Kind> wanted,
      long seed,
      Duration duration,
      int clients,
      int rate,
      Telling telling) {
    this.lab = lab;
    this.historyFile = directory.resolve("history.jsonl");
    this.wanted = wanted;
    this.seed = seed;
    this.duration = duration;
    this.clients = clients;
    this.rate = rate;
    this.telling = telling;
  }

  TortureReport play() throws IOException, InterruptedException {
    lab.make(wanted, duration, seed);
    Map<Kind, String> missing = new EnumMap<>(Kind.class);
    missing.putAll(lab.missing());
    List<Fault> faults = Faults.of(lab, wanted, missing);
    Map<String, Set<Kind>> without = new TreeMap<>();
    missing.forEach(
        (kind, why) -> without.computeIfAbsent(why, w -> EnumSet.noneOf(Kind.class)).add(kind));
    without.forEach((why, kinds) -> telling.say("WITHOUT %s: %s", Kind.labels(kinds), why));
    if (lab.network().isEmpty()) {
      telling.say("no network namespaces: all nodes are on the loopback interface");
    }
    if (faults.isEmpty()) {
      throw new CommandFailedException("this machine supports none of the selected faults");
    }
    lab.startAll(START_PATIENCE, waiting -> telling.say("%s", waiting));
    TortureReport report = new TortureReport(seed, wanted, missing);
    try (HistoryWriter history = HistoryWriter.create(historyFile)) {
      torture(faults, history, report);
    }
    lab.cluster()
        .stop(Lab.STOP_PATIENCE)
        .forEach(name -> report.problem(name + " did not stop when asked to"));
    telling.say("checking");
    report.audits(DiskAudit.of(lab.nodes(), acknowledged), acknowledged.size());
    report.verdict(HistoryFiles.check(historyFile));
    return report;
  }

  private void torture(List<Fault> faults, HistoryWriter history, TortureReport report)
      throws InterruptedException {
    TortureClient.Common common =
        new TortureClient.Common(lab::nodes, new Registers(), tally, availability);
    long start = System.nanoTime();
    tally.start(start);
    Nemesis nemesis =
        new Nemesis(
            lab,
            faults,
            seed,
            availability,
            line -> telling.say("%6.1f s  %s", (System.nanoTime() - start) / 1e9, line));
    ExecutorService threads = Executors.newCachedThreadPool();
    List<Future<?>> crowd = new ArrayList<>();
    try {
      for (int i = 1; i <= clients; i++) {
        crowd.add(threads.submit(client(i, common, history)));
      }
      for (int i = 1; i <= LEASE_HOLDERS; i++) {
        crowd.add(threads.submit(leaseHolder(i)));
      }
      for (int i = 1; i <= LOCK_HOLDERS; i++) {
        Random random = new Random(seed - LEASE_HOLDERS - i);
        crowd.add(
            threads.submit(
                new LockHolder("l" + i, lab.clientSettings(), lock, random, working::get)));
      }
      nemesis.run(start + duration.toNanos());
      nemesis.calm();
    } catch (CommandFailedException e) {
      telling.say("%s", e.getMessage());
      report.problem(e.getMessage());
    } finally {
      working.set(false);
      threads.shutdown();
    }
    // Leases take seconds to run out after this, in which nobody writes.
    long lastAsked = System.nanoTime();
    if (!threads.awaitTermination(CLIENTS_PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
      report.problem("clients did not end");
      threads.shutdownNow();
    }
    long end = System.nanoTime();
    crowd.forEach(client -> judge(client, report));
    tally.stop(end);
    report.operations(tally, end - start);
    report.leases(leases);
    report.lock(lock);
    report.events(nemesis.events(), nemesis.roleStops(), availability, lastAsked);
    settle(client(0, common, history), report);
  }

  private TortureClient client(int number, TortureClient.Common common, HistoryWriter history) {
    String name = "c" + number;
    Random random = new Random(seed + number);
    StoreClient client =
        new StoreClient(
            name,
            lab.http(MARGIN),
            Recorder.of(history),
            acknowledged,
            number % ONE_PATIENT_IN == 0 ? PATIENT : HASTY,
            random);
    Pace pace = new Pace(TimeUnit.SECONDS.toNanos(clients) / rate);
    return new TortureClient(name, client, common, random, pace, working::get);
  }

  private LeaseHolder leaseHolder(int number) {
    return new LeaseHolder(
        "h" + number,
        lab.http(MARGIN),
        lab::nodes,
        acknowledged,
        availability,
        leases,
        new Random(seed - number),
        working::get);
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
  private void settle(TortureClient reader, TortureReport report) {
    if (awaitRest(report)) {
      reader.readEverywhere();
      awaitRest(report);
    }
  }

  private boolean awaitRest(TortureReport report) {
    long deadline = System.nanoTime() + REST_PATIENCE.toNanos();
    NodeStatuses statuses = NodeStatuses.read(lab.nodes(), lab.http());
    while (!statuses.atRest(Lab.NODES)) {
      if (System.nanoTime() - deadline > 0) {
        report.problem(
            "the cluster didn't become healthy within %d s; down: %s, answering: %s"
                .formatted(
                    REST_PATIENCE.toSeconds(),
                    statuses.down().keySet(),
                    statuses.nodes().keySet()));
        return false;
      }
      LockSupport.parkNanos(LOOK_NANOS);
      statuses = NodeStatuses.read(lab.nodes(), lab.http());
    }
    return true;
  }
}
