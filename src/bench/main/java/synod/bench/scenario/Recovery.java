package synod.bench.scenario;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import synod.bench.load.Load;
import synod.bench.load.LostException;
import synod.bench.load.Workload;
import synod.bench.report.Figure;
import synod.bench.report.FigureReport;
import synod.bench.scenario.RecoveryLoad.Stretch;
import synod.bench.target.LocalSynodServers;
import synod.bench.target.Retry;
import synod.bench.target.Servers;
import synod.bench.target.Servers.Member;
import synod.bench.target.Target;
import synod.bench.target.TargetName;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Http;
import synod.cli.io.Waiting;

/**
 * Measures a cluster with a large data set: taking backups, restarting a node, and recovering a
 * node that has lost its disk.
 *
 * @param servers running servers without data
 * @param stateBytes the size of the data set, on which the catch-up rate is based
 * @param small the background writes during the measurements, which don't touch the keys of the
 *     data set
 * @param rate puts per second while backups are taken
 * @param outstanding puts in flight while a node catches up
 */
public record Recovery(
    LocalSynodServers servers,
    long stateBytes,
    Workload small,
    Rounds rounds,
    int rate,
    int outstanding,
    FigureReport report,
    Consumer<String> progress) {
  private static final Duration TIMEOUT = Duration.ofSeconds(120);

  /** Timeout of a backup request. This is the maximum request timeout that a node accepts. */
  private static final Duration BACKUP_TIMEOUT = Duration.ofSeconds(60);

  private static final Executor OWN_THREAD = task -> new Thread(task).start();
  private static final int IN_FLIGHT_MAX = 4_096;
  private static final double MEGA = 1e6;

  /**
   * Fills the cluster with the given data set and runs all measurements.
   *
   * @throws LostException if the cluster becomes unavailable
   */
  public void run(Workload state) throws InterruptedException {
    progress.accept("filling");
    long start = System.nanoTime();
    try (Target target = target(servers.members())) {
      Meter.fill(target, state);
    }
    report.note("filled in %.1f s".formatted(secondsSince(start)));
    backups();
    restarts();
    for (int round = 1; round <= rounds.count(); round++) {
      diskLoss(round);
    }
  }

  // Backup measurements

  private void backups() throws InterruptedException {
    try (RecoveryLoad load =
        new RecoveryLoad(target(servers.members()), Load.puts(IN_FLIGHT_MAX, rate), small)) {
      Waiting.pause(rounds.warmUp());
      load.take();
      for (int round = 1; round <= rounds.count(); round++) {
        begin(round, "without backups");
        Waiting.pause(rounds.window());
        Stretch quiet = load.take();
        add(Figure.QUIET_PAUSE, quiet.pauseMillis());
        add(Figure.QUIET_SLOWEST, quiet.slowestMillis());
        begin(round, "backups of all nodes");
        long start = System.nanoTime();
        takeBackups();
        add(Figure.BACKUP_SECONDS, secondsSince(start));
        TimeUnit.NANOSECONDS.sleep(start + rounds.window().toNanos() - System.nanoTime());
        Stretch busy = load.take();
        add(Figure.BACKUP_PAUSE, busy.pauseMillis());
        add(Figure.BACKUP_SLOWEST, busy.slowestMillis());
        noteFailures(quiet.failures() + busy.failures(), load);
      }
    }
  }

  /** Downloads backups from all nodes at the same time, which is the worst case. */
  private void takeBackups() {
    List<CompletableFuture<Void>> taking =
        servers.members().stream()
            .map(node -> CompletableFuture.runAsync(() -> takeBackup(node), OWN_THREAD))
            .toList();
    try {
      taking.forEach(CompletableFuture::join);
    } catch (CompletionException e) {
      throw new CommandFailedException(e.getCause().getMessage(), e);
    }
  }

  private static void takeBackup(Member node) {
    // Request a stale backup, so that the measurement doesn't include a linearizable read.
    String url = Http.withTimeout(node.url() + "/v1/snapshot?consistency=stale", BACKUP_TIMEOUT);
    try (InputStream backup = Servers.HTTP.open(Http.request(url).timeout(BACKUP_TIMEOUT)).body()) {
      backup.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      throw new CommandFailedException(
          node.name() + " failed to send a backup: " + e.getMessage(), e);
    }
  }

  private void noteFailures(long failures, RecoveryLoad load) {
    if (failures > 0) {
      report.note("%,d puts failed, the last: %s".formatted(failures, load.lastFailure()));
    }
  }

  // Restart measurements

  private void restarts() {
    for (int round = 1; round <= rounds.count(); round++) {
      Member node = servers.members().get(round % servers.members().size());
      begin(round, "restarts of " + node.name());
      servers.stop(node);
      add(Figure.RESTART_STOPPED, startedToReady(node));
      servers.kill(node);
      add(Figure.RESTART_KILLED, startedToReady(node));
    }
  }

  /** Starts a node and returns the time until it is ready, in seconds. */
  private double startedToReady(Member node) {
    long start = System.nanoTime();
    servers.start(node);
    awaitReady(node);
    return secondsSince(start);
  }

  // Catch-up after a disk loss

  private void diskLoss(int round) {
    List<Member> followers = servers.without(servers.leader());
    Member lost = followers.get(followers.size() - 1);
    Load puts = Load.puts(outstanding, 0);
    try (RecoveryLoad load = new RecoveryLoad(target(servers.without(lost)), puts, small)) {
      begin(round, "throughput of the whole cluster");
      Stretch before = stretch(load);
      begin(round, lost.name() + " without its disk");
      Stretch meanwhile = catchUp(lost, load);
      begin(round, "throughput of the whole cluster again");
      Stretch after = stretch(load);
      double whole = (before.perSecond() + after.perSecond()) / 2;
      add(Figure.THROUGHPUT_WHOLE, whole);
      add(Figure.THROUGHPUT_MEANWHILE, meanwhile.perSecond());
      add(Figure.CATCH_UP_KEPT, 100 * meanwhile.perSecond() / whole);
      report.note(
          "%s fetched %,.0f MB; longest pause of puts before, meanwhile, after: %.0f, %.0f, %.0f ms"
              .formatted(
                  lost.name(),
                  stateBytes / MEGA,
                  before.pauseMillis(),
                  meanwhile.pauseMillis(),
                  after.pauseMillis()));
      noteFailures(before.failures() + meanwhile.failures() + after.failures(), load);
    }
  }

  private Stretch stretch(RecoveryLoad load) {
    Waiting.pause(rounds.warmUp());
    load.take();
    Waiting.pause(rounds.window());
    return load.take();
  }

  /**
   * Wipes and restarts a node, and waits until it is ready. Returns the results of the background
   * writes during the snapshot transfer.
   */
  private Stretch catchUp(Member lost, RecoveryLoad load) {
    servers.stop(lost);
    servers.wipe(lost);
    long start = System.nanoTime();
    servers.start(lost);
    awaitCounted(lost, "synod_snapshots_fetched_total");
    long fetching = System.nanoTime();
    load.take();
    awaitCounted(lost, "synod_snapshots_installed_total");
    Stretch meanwhile = load.take();
    double seconds = secondsSince(fetching);
    awaitReady(lost);
    add(Figure.WIPED_TO_READY, secondsSince(start));
    add(Figure.CATCH_UP_SECONDS, seconds);
    add(Figure.CATCH_UP_RATE, stateBytes / MEGA / seconds);
    return meanwhile;
  }

  // Helpers

  private void awaitReady(Member node) {
    await(
        node.name() + " isn't ready",
        () -> Servers.HTTP.get(node.url() + "/health/ready").requireOk().isOk());
  }

  /** Waits until the given counter metric of a restarted node is greater than 0. */
  private void awaitCounted(Member node, String metric) {
    await(node.name() + " has no " + metric, () -> node.metrics().get(metric) > 0);
  }

  /** Waits until a condition holds. Fails at once if a node has exited. */
  private void await(String otherwise, Retry.Attempt<Boolean> condition) {
    Retry.await(
        TIMEOUT,
        otherwise,
        () -> {
          servers.requireRunning();
          return condition.run();
        });
  }

  private Target target(List<Member> nodes) {
    return new Target(
        TargetName.SYNOD, servers, number -> TargetName.of(TargetName.SYNOD).connect(nodes));
  }

  private void add(Figure figure, double value) {
    report.add("recovery", TargetName.SYNOD, Map.of(figure, value));
  }

  private void begin(int round, String what) {
    progress.accept(rounds.name(round) + ": " + what);
  }

  private static double secondsSince(long nanos) {
    return (System.nanoTime() - nanos) / 1e9;
  }
}
