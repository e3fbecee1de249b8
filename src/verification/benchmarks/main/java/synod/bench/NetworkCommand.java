package synod.bench;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.bench.cluster.DelayRelay;
import synod.bench.cluster.Servers;
import synod.bench.cluster.TargetName;
import synod.bench.report.BenchReport;
import synod.bench.scenario.NetworkRun;
import synod.cli.io.DurationConverter;
import synod.text.Durations;

/** {@code synod bench network}: measures clusters whose nodes are a given round trip apart. */
@Command(
    name = "network",
    description = {
      "Measure latency with a given round trip between the nodes.",
      "A relay delays the traffic between the nodes, and clients stay beside their node. The loads are single gets and 400 gets per second, at the leader and at a follower, and then 400 puts per second and 16 puts of 100 KB at a time, at the leader. Only one target runs at a time.",
      ""
    })
final class NetworkCommand extends BenchmarkCommand<BenchReport> {
  /** A longer round trip would need longer election timeouts than the stores' defaults. */
  private static final Duration ROUND_TRIP_MAX = Duration.ofMillis(200);

  @Mixin private StoreOptions stores;

  @Option(
      names = "--round-trip",
      split = ",",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      defaultValue = "2ms,20ms",
      description =
          "Round trip between any two nodes, up to 200ms; each time is measured separately (${DEFAULT-VALUE}).")
  private List<Duration> roundTrips;

  @Mixin private RoundOptions rounds;

  NetworkCommand() {
    super(new BenchReport(), Map.of("--targets", "grpc,etcd", "--seconds", "2"));
  }

  @Override
  void check() {
    for (Duration time : roundTrips) {
      Checks.require(
          time.compareTo(ROUND_TRIP_MAX) <= 0,
          "--round-trip: at most %s, not %s"
              .formatted(Durations.text(ROUND_TRIP_MAX), Durations.text(time)));
    }
    Checks.require(
        roundTrips.stream().distinct().count() == roundTrips.size(),
        "--round-trip: a time is listed twice");
    rounds.check();
    checkNodes(2);
    stores.check(true);
  }

  @Override
  void play() throws InterruptedException {
    report.compareWith(TargetName.ETCD);
    for (String name : stores.names()) {
      attempt(name + ": ", () -> measure(name));
    }
  }

  private void measure(String name) throws InterruptedException {
    say(name + ": starting " + nodes() + " nodes");
    try (DelayRelay relay = new DelayRelay();
        Servers servers = stores.servers(name, nodes(), directory, relay)) {
      new NetworkRun(name, servers, relay).play(roundTrips, rounds.rounds(), report, this::say);
    }
  }
}
