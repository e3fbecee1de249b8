package synod.bench;

import static synod.bench.Checks.inRange;
import static synod.bench.Checks.require;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.bench.report.FigureReport;
import synod.bench.scenario.WatchRun;
import synod.bench.target.Servers;
import synod.bench.target.Target;

/** {@code synod bench watch}: measures the event latency and the memory use of watches. */
@Command(
    name = "watch",
    description = {
      "Measure the event latency of watches and the memory use of idle watches.",
      "Opens many watches on one prefix at the leader, with the same gRPC client for every store, and measures the delay from a put to its event at each watch.",
      ""
    })
final class WatchBenchCommand extends BenchmarkCommand<FigureReport> {
  private static final int WATCHES_MAX = 100_000;

  @Mixin private StoreOptions stores;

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

  WatchBenchCommand() {
    super(new FigureReport(), Map.of("--targets", "grpc,etcd"));
  }

  @Override
  void check() {
    checkNodes(1);
    inRange("--clients", clients, 1, Checks.CLIENTS_MAX);
    requireShared("--watches", watches);
    requireShared("--idle", idle);
    inRange("--rate", rate, 1, 10_000);
    rounds.check();
    stores.check(true);
  }

  private void requireShared(String option, int count) {
    require(
        count >= clients && count <= WATCHES_MAX && count % clients == 0,
        "%s: a multiple of --clients %d up to %d, not %d"
            .formatted(option, clients, WATCHES_MAX, count));
  }

  @Override
  void play() throws InterruptedException {
    List<Target> started = new ArrayList<>();
    for (String name : stores.names()) {
      Servers servers = stores.servers(name, nodes(), directory);
      servers.start();
      report.addVersion(servers.version());
      started.add(Target.atLeader(name, servers));
    }
    new WatchRun(watches, idle, clients, rate, report, this::say).run(started, rounds.rounds());
    started.forEach(Target::close);
  }
}
