package synod.bench.scenario;

import static synod.bench.load.OperationKind.GET;
import static synod.bench.load.OperationKind.PUT;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import synod.bench.cluster.DelayRelay;
import synod.bench.cluster.EtcdDriver;
import synod.bench.cluster.Retry;
import synod.bench.cluster.Servers;
import synod.bench.cluster.Servers.Member;
import synod.bench.cluster.Target;
import synod.bench.load.Load;
import synod.bench.load.OperationKind;
import synod.bench.load.OutcomeCounts;
import synod.bench.load.Workload;
import synod.bench.report.BenchReport;
import synod.bench.report.Figure;
import synod.cli.io.CancellableWaits;
import synod.text.Durations;

/**
 * Measures one cluster whose nodes reach each other through a {@link DelayRelay}. The round trip
 * changes while the cluster runs, so that one start and one warm-up serve all round trips.
 */
public final class NetworkRun {
  private static final int STEADY_RATE = 400;
  private static final int WARM_UP_IN_FLIGHT = 8;

  private enum At {
    LEADER,
    FOLLOWER
  }

  private record Case(
      String name, At node, OperationKind kind, int outstanding, int rate, Workload workload) {
    Load load(Duration roundTrip) {
      return new Load(Durations.text(roundTrip) + " " + name, kind, outstanding, rate);
    }
  }

  private final Workload small = Workload.uniform(200, 16, 100);
  private final Workload large = Workload.objects("large/", 100, 100_000, 100_000);

  /** The large puts come last, because they leave work in the background. */
  private final List<Case> cases =
      List.of(
          new Case("get at leader", At.LEADER, GET, 1, 0, small),
          new Case("get at follower", At.FOLLOWER, GET, 1, 0, small),
          new Case("steady get at leader", At.LEADER, GET, STEADY_RATE, STEADY_RATE, small),
          new Case("steady get at follower", At.FOLLOWER, GET, STEADY_RATE, STEADY_RATE, small),
          new Case("steady put", At.LEADER, PUT, STEADY_RATE, STEADY_RATE, small),
          new Case("large put", At.LEADER, PUT, 16, 0, large));

  private final Map<String, Target> clients = new HashMap<>();
  private final String name;
  private final Servers servers;
  private final DelayRelay relay;

  public NetworkRun(String name, Servers servers, DelayRelay relay) {
    this.name = name;
    this.servers = servers;
    this.relay = relay;
  }

  /** Starts the servers, runs all rounds, and leaves the servers running. */
  public void play(
      List<Duration> roundTrips, Rounds rounds, BenchReport report, Consumer<String> progress)
      throws InterruptedException {
    try {
      servers.start();
      report.addVersion(servers.version());
      WorkloadRunner.fill(client(At.LEADER), small);
      if (!rounds.warmUp().isZero()) {
        progress.accept(name + ": warm-up");
        warmUp(rounds.warmUpOf(name));
      }
      for (Case each : cases) {
        progress.accept(name + ": " + each.name());
        for (int round = 1; round <= rounds.count(); round++) {
          for (Duration roundTrip : roundTrips) {
            relay.setRoundTrip(roundTrip);
            Load load = each.load(roundTrip);
            report.add(load, name, measure(each, load, rounds.window()));
          }
        }
      }
    } finally {
      clients.values().forEach(Target::close);
    }
  }

  /** Runs at full speed and without a delay, because a JVM compiles a method after many calls. */
  private void warmUp(Duration time) throws InterruptedException {
    // In reverse order, the background work of the large puts ends before the first measurement.
    for (int i = cases.size() - 1; i >= 0; i--) {
      Case each = cases.get(i);
      int inFlight = Math.min(each.outstanding(), WARM_UP_IN_FLIGHT);
      measure(each, new Load(each.name(), each.kind(), inFlight, 0), time.dividedBy(cases.size()));
    }
  }

  private Map<Figure, Double> measure(Case what, Load load, Duration window)
      throws InterruptedException {
    OutcomeCounts outcomes = new OutcomeCounts();
    try (WorkloadRunner meter =
        WorkloadRunner.start(client(what.node()), load, what.workload(), outcomes)) {
      CancellableWaits.pause(BenchRun.rampUp(window));
      Servers.CpuTime cpu = servers.cpuTime();
      meter.take();
      long before = outcomes.successes();
      CancellableWaits.pause(window);
      // With a long round trip, a request may take longer than the window.
      Retry.await(
          WorkloadRunner.TIMEOUT,
          "no request of " + load.label() + " succeeds",
          () -> outcomes.successes() > before);
      Map<Figure, Double> figures = meter.take();
      figures.put(Figure.JIT, servers.cpuTime().compilerPercentSince(cpu));
      meter.finish();
      return figures;
    }
  }

  /** Finds the leader each time, so that an election does not falsify all later measurements. */
  private Target client(At node) {
    Member leader = servers.leader();
    Member member = node == At.LEADER ? leader : servers.without(leader).get(0);
    return clients.computeIfAbsent(
        member.name(), key -> new Target(name, servers, () -> new EtcdDriver(member)));
  }
}
