package synod.benchmarks;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.benchmarks.cluster.DelayRelay;
import synod.benchmarks.cluster.Servers;
import synod.benchmarks.cluster.SyncDelay;
import synod.benchmarks.cluster.TargetName;
import synod.benchmarks.report.BenchReport;
import synod.benchmarks.scenario.NetworkRun;
import synod.benchmarks.scenario.NetworkRun.Delays;
import synod.cli.io.DurationConverter;
import synod.platform.text.Durations;

/** {@code synod bench network}: measures clusters whose nodes are a given round trip apart. */
@Command(
    name = "network",
    description = {
      "Measure latency with a given round trip between the nodes, and with slow disks.",
      "A relay delays the traffic between the nodes, and clients stay beside their node. The loads are gets and puts, one at a time and 400 per second, at the leader and at a follower, and then 16 puts of 100 KB at a time at the leader. Only one target runs at a time.",
      ""
    })
final class NetworkCommand extends BenchmarkCommand<BenchReport> {
  /** A longer delay would need longer election timeouts than the stores' defaults. */
  private static final Duration DELAY_MAX = Duration.ofMillis(200);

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

  @Option(
      names = "--sync",
      split = ",",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      description =
          "Also measure each round trip while every sync takes this much longer, up to 200ms. Needs Linux 5.19 and cc.")
  private List<Duration> syncs = List.of();

  @Mixin private WarmRoundOptions rounds;

  NetworkCommand() {
    super(new BenchReport(), Map.of("--targets", "grpc,etcd", "--seconds", "2"));
  }

  @Override
  void check() {
    checkDelays("--round-trip", roundTrips);
    checkDelays("--sync", syncs);
    Checks.require(
        syncs.isEmpty() || SyncDelay.isAvailable(), "--sync: only scripts/bench can delay syncs");
    rounds.check();
    checkNodes(2);
    stores.check(true);
  }

  private static void checkDelays(String option, List<Duration> delays) {
    for (Duration time : delays) {
      Checks.require(
          time.compareTo(DELAY_MAX) <= 0,
          "%s: at most %s, not %s"
              .formatted(option, Durations.text(DELAY_MAX), Durations.text(time)));
    }
    Checks.require(
        delays.stream().distinct().count() == delays.size(), option + ": a time is listed twice");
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
    List<Delays> delays =
        Stream.concat(Stream.of(Duration.ZERO), syncs.stream())
            .flatMap(sync -> roundTrips.stream().map(roundTrip -> new Delays(roundTrip, sync)))
            .toList();
    try (DelayRelay relay = new DelayRelay();
        Servers servers = stores.servers(name, nodes(), directory, relay)) {
      new NetworkRun(name, servers, relay)
          .play(delays, rounds.rounds(), rounds.passes, report, this::say);
    }
  }
}
