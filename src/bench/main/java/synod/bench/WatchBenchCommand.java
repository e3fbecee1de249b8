package synod.bench;

import static synod.bench.Checks.inRange;
import static synod.bench.Checks.require;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.bench.report.Report.Setting;
import synod.bench.report.WatchReport;
import synod.bench.scenario.WatchRun;
import synod.bench.target.EtcdDriver;
import synod.bench.target.Machine;
import synod.bench.target.Servers;

/** {@code synod bench watch}: measures the event latency and the memory use of watches. */
@Command(
    name = "watch",
    description = {
      "Measure the event latency of watches and the memory use of idle watches.",
      "Opens many watches on one prefix at the leader, with the same gRPC client for every store, and measures the delay from a put to its event at each watch.",
      ""
    })
final class WatchBenchCommand extends BenchmarkCommand<WatchReport> {
  private static final int WATCHES_MAX = 100_000;

  @Mixin private GrpcTargetOptions stores;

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
      description = "Idle watches, whose memory use is measured (${DEFAULT-VALUE}).")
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

  @Mixin private RoundOptions rounds;

  /** The command's options, as recorded in the JSON results. */
  private record Options(
      List<String> targets,
      int nodes,
      int watches,
      int idle,
      int clients,
      int rate,
      @JsonUnwrapped RoundOptions schedule) {}

  @Override
  void check() {
    stores.check();
    inRange("--clients", clients, 1, Checks.CLIENTS_MAX);
    requireShared("--watches", watches);
    requireShared("--idle", idle);
    inRange("--rate", rate, 1, 10_000);
    rounds.check();
    stores.requireInstalled();
  }

  private void requireShared(String option, int count) {
    require(
        count >= clients && count <= WATCHES_MAX && count % clients == 0,
        "%s: a multiple of --clients %d up to %d, not %d"
            .formatted(option, clients, WATCHES_MAX, count));
  }

  @Override
  WatchReport createReport(Machine machine) {
    String description =
        "%d nodes; %,d watches and %,d idle watches from %d clients, %d puts per second; %s"
            .formatted(stores.nodes, watches, idle, clients, rate, rounds.description());
    Options options =
        new Options(stores.targets, stores.nodes, watches, idle, clients, rate, rounds);
    return new WatchReport(new Setting(machine, description, options), watches, idle);
  }

  @Override
  void play() throws InterruptedException {
    List<WatchRun.Store> started = stores.targets.stream().distinct().map(this::start).toList();
    new WatchRun(watches, idle, clients, rate, report, progress).run(started, rounds.rounds());
    started.forEach(store -> store.writer().close());
  }

  private WatchRun.Store start(String name) {
    Servers servers = stores.servers(name, directory);
    servers.start(progress::begin);
    report.addVersion(servers.version());
    Servers.Member leader = servers.leader();
    return new WatchRun.Store(name, servers, leader, new EtcdDriver(leader.grpc(), false));
  }
}
