package synod.bench;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.bench.load.Driver;
import synod.bench.load.LostException;
import synod.bench.report.BenchReport;
import synod.bench.report.WatchReport;
import synod.bench.scenario.ProgressBar;
import synod.bench.scenario.Watchers;
import synod.bench.target.EtcdDriver;
import synod.bench.target.Processes;
import synod.bench.target.RunDirectory;
import synod.bench.target.Servers;
import synod.bench.target.TargetName;

/** {@code synod bench watch}: measures the event latency and the memory use of watches. */
@Command(
    name = "watch",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Measure the event latency of watches and the memory use of idle watches.",
      "Opens many watches on one prefix at the leader, with the same gRPC client for every store, and measures the delay from a put to its event at each watch.",
      ""
    },
    exitCodeListHeading = "Exit codes:%n",
    exitCodeList = {
      "0:all measurements are complete",
      "1:the run failed or is incomplete; its measurements are printed",
      "2:invalid command line"
    })
final class WatchBenchCommand implements Callable<Integer> {
  private static final int WATCHES_MAX = 100_000;

  private static final int WARM_UP_WATCHES = 4;

  /** Puts per second. */
  private static final int WARM_UP_RATE = 500;

  /** Events per second, for all watches together. */
  private static final int WARM_UP_EVENTS = 50_000;

  @Option(
      names = "--targets",
      split = ",",
      paramLabel = "TARGET",
      defaultValue = "grpc,etcd",
      description =
          "Stores to measure: grpc (Synod), etcd, or another build of Synod as grpc:FILE.jar (${DEFAULT-VALUE}).")
  private List<String> targets;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "3",
      description = "Nodes of each cluster (${DEFAULT-VALUE}).")
  private int nodes;

  @Option(
      names = "--watches",
      paramLabel = "N",
      defaultValue = "1000",
      description = "Watches that receive every put (${DEFAULT-VALUE}).")
  private int watches;

  @Option(
      names = "--idle",
      paramLabel = "N",
      defaultValue = "10000",
      description = "Watches without changes, whose memory is measured (${DEFAULT-VALUE}).")
  private int idle;

  @Option(
      names = "--clients",
      paramLabel = "N",
      defaultValue = "100",
      description =
          "Clients that share the watches evenly. Each has one connection with one stream for its watches (${DEFAULT-VALUE}).")
  private int clients;

  @Option(
      names = "--rate",
      paramLabel = "RATE",
      defaultValue = "10",
      description = "Puts per second (${DEFAULT-VALUE}).")
  private int rate;

  @Option(
      names = "--rounds",
      paramLabel = "N",
      defaultValue = "5",
      description = "Number of rounds (${DEFAULT-VALUE}).")
  private int rounds;

  @Option(
      names = "--seconds",
      paramLabel = "SECONDS",
      defaultValue = "5",
      description = "Duration of the puts in each round (${DEFAULT-VALUE}).")
  private int seconds;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      defaultValue = "20",
      description = "Warm-up time of each target before the first round (${DEFAULT-VALUE}).")
  private int warmUp;

  @Option(
      names = "--etcd",
      paramLabel = "FILE",
      description = "The etcd program (the one on the PATH).")
  private Path etcd;

  @Mixin private RunOptions run;

  /** A store under test. Its leader serves all watches. */
  private record Watched(String name, Servers servers, Servers.Member leader, Driver writer) {}

  @Override
  public Integer call() throws Exception {
    check();
    TargetOptions.requireGrpc();
    List<String> versions = new CopyOnWriteArrayList<>();
    return run.run(
        machine ->
            new WatchReport(
                new BenchReport.Setting(machine, versions, description(), toMap()), watches, idle),
        (directory, report, progress) -> {
          try {
            play(start(directory, versions, progress), report, progress);
          } finally {
            progress.clear();
          }
        });
  }

  private void check() {
    for (String target : targets) {
      try {
        run.require(
            TargetName.of(target).usesGrpc(),
            "--targets: grpc, etcd or grpc:FILE.jar, not \"" + target + "\"");
      } catch (IllegalArgumentException e) {
        run.require(false, e.getMessage());
      }
    }
    run.require(nodes >= 1 && nodes <= 9, "--nodes: from 1 to 9, not " + nodes);
    run.require(clients >= 1 && clients <= 1_000, "--clients: from 1 to 1000, not " + clients);
    requireShared("--watches", watches);
    requireShared("--idle", idle);
    run.require(rate >= 1 && rate <= 10_000, "--rate: from 1 to 10000, not " + rate);
    run.require(rounds >= 1, "--rounds: at least 1, not " + rounds);
    run.require(seconds >= 1, "--seconds: at least 1, not " + seconds);
    run.require(warmUp >= 0, "--warm-up: at least 0, not " + warmUp);
  }

  private void requireShared(String option, int count) {
    run.require(
        count >= clients && count <= WATCHES_MAX && count % clients == 0,
        "%s: a multiple of --clients %d up to %d, not %d"
            .formatted(option, clients, WATCHES_MAX, count));
  }

  private List<Watched> start(RunDirectory directory, List<String> versions, ProgressBar progress) {
    List<Watched> started = new ArrayList<>();
    for (String name : new LinkedHashSet<>(targets)) {
      Servers servers =
          directory.hold(
              TargetName.of(name)
                  .servers(
                      directory.directory().resolve(Integer.toString(started.size())),
                      nodes,
                      etcd));
      servers.start(progress::begin);
      versions.add(servers.version());
      Servers.Member leader = servers.leading();
      started.add(new Watched(name, servers, leader, new EtcdDriver(leader.address(), false)));
    }
    return started;
  }

  private void play(List<Watched> stores, WatchReport report, ProgressBar progress)
      throws InterruptedException {
    List<Watched> left = measureDelays(stores, report, progress);
    for (Watched store : left) {
      progress.begin("memory of " + idle + " idle watches: " + store.name());
      WatchReport.Memory without = memory(store);
      try (Watchers watchers = new Watchers(store.leader().address(), "idle/", idle, clients)) {
        watchers.awaitBegun();
        report.add(store.name(), without, memory(store));
      } catch (LostException e) {
        report.markIncomplete(store.name() + ", idle watches: " + e.getMessage());
      }
    }
    stores.forEach(store -> store.writer().close());
  }

  /**
   * Measures event latency. The watches stay open across all rounds, as an application's watches
   * do.
   *
   * @return the stores that completed all rounds
   */
  private List<Watched> measureDelays(
      List<Watched> stores, WatchReport report, ProgressBar progress) throws InterruptedException {
    Map<Watched, Watchers> left = new LinkedHashMap<>();
    try {
      for (Watched store : stores) {
        left.put(store, new Watchers(store.leader().address(), "watched/", watches, clients));
      }
      for (int round = warmUp > 0 ? 0 : 1; round <= rounds; round++) {
        String when = round == 0 ? "warm-up" : "round " + round + " of " + rounds;
        for (Watched store : List.copyOf(left.keySet())) {
          progress.begin(when + ": " + store.name());
          try {
            Watchers watchers = left.get(store);
            watchers.awaitBegun();
            if (round == 0) {
              warmUp(store, watchers);
            } else {
              long before = cpuNanos(store);
              Histogram delays =
                  watchers.measure(store.writer(), rate, Duration.ofSeconds(seconds));
              report.add(store.name(), WatchReport.Delays.of(delays, cpuNanos(store) - before));
            }
          } catch (LostException e) {
            left.remove(store).close();
            report.markIncomplete(store.name() + ", " + when + ": " + e.getMessage());
          }
        }
      }
      return List.copyOf(left.keySet());
    } finally {
      left.values().forEach(Watchers::close);
    }
  }

  private static long cpuNanos(Watched store) {
    return Processes.cpuNanos(store.servers().pids()).orElse(0);
  }

  private static WatchReport.Memory memory(Watched store) {
    long live = store.servers().liveHeapBytes(store.leader());
    return new WatchReport.Memory(
        live, Processes.residentBytes(List.of(store.leader().pid().orElseThrow())).orElse(0));
  }

  /**
   * Warms up the JIT compiler, which would take ten minutes at a round's low put rate. Sends many
   * puts to a few watches first, and then more puts than usual to all watches.
   */
  private void warmUp(Watched store, Watchers all) throws LostException, InterruptedException {
    Duration half = Duration.ofSeconds(warmUp).dividedBy(2);
    try (Watchers few =
        new Watchers(store.leader().address(), "warm/", WARM_UP_WATCHES, WARM_UP_WATCHES)) {
      few.awaitBegun();
      few.measure(store.writer(), WARM_UP_RATE, half);
    }
    all.measure(
        store.writer(), Math.max(rate, Math.min(WARM_UP_RATE, WARM_UP_EVENTS / watches)), half);
  }

  /** A human-readable summary of the options. */
  private String description() {
    return String.format(
        Locale.ROOT,
        "%d nodes; %,d watches and %,d idle ones by %d clients, %d puts a second; %d rounds of %d s after %d s of warm-up",
        nodes,
        watches,
        idle,
        clients,
        rate,
        rounds,
        seconds,
        warmUp);
  }

  /** The options as JSON values. */
  private Map<String, Object> toMap() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("targets", targets);
    json.put("nodes", nodes);
    json.put("watches", watches);
    json.put("idle", idle);
    json.put("clients", clients);
    json.put("rate", rate);
    json.put("rounds", rounds);
    json.put("seconds", seconds);
    json.put("warmUpSeconds", warmUp);
    return json;
  }
}
