package synod.benchmarks.scenario;

import static synod.benchmarks.load.OperationKind.GET;
import static synod.benchmarks.load.OperationKind.PUT;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import synod.benchmarks.cluster.DelayRelay;
import synod.benchmarks.cluster.EtcdDriver;
import synod.benchmarks.cluster.Retry;
import synod.benchmarks.cluster.Servers;
import synod.benchmarks.cluster.Servers.Member;
import synod.benchmarks.cluster.SyncDelay;
import synod.benchmarks.cluster.Target;
import synod.benchmarks.load.Load;
import synod.benchmarks.load.OperationKind;
import synod.benchmarks.load.OutcomeCounts;
import synod.benchmarks.load.Workload;
import synod.benchmarks.report.BenchReport;
import synod.benchmarks.report.Figure;
import synod.cli.io.CancellableWaits;
import synod.platform.text.Durations;

/**
 * Measures one cluster whose nodes reach each other through a {@link DelayRelay}. The delays change
 * while the cluster runs, so that one start and one warm-up serve all of them.
 */
public final class NetworkRun {
  private static final int STEADY_RATE = 400;
  private static final int WARM_UP_IN_FLIGHT = 8;

  /**
   * The conditions of one measurement.
   *
   * @param sync how much longer each sync of each node takes
   */
  public record Delays(Duration roundTrip, Duration sync) {
    private static final Delays NONE = new Delays(Duration.ZERO, Duration.ZERO);

    private String label() {
      return Durations.text(roundTrip) + (sync.isZero() ? "" : ", sync " + Durations.text(sync));
    }
  }

  private enum At {
    LEADER,
    FOLLOWER
  }

  private record Case(
      String name, At node, OperationKind kind, int outstanding, int rate, Workload workload) {
    Load load(Delays delays) {
      return new Load(delays.label() + " " + name, kind, outstanding, rate);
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
          new Case("put at leader", At.LEADER, PUT, 1, 0, small),
          new Case("put at follower", At.FOLLOWER, PUT, 1, 0, small),
          new Case("steady put at leader", At.LEADER, PUT, STEADY_RATE, STEADY_RATE, small),
          new Case("steady put at follower", At.FOLLOWER, PUT, STEADY_RATE, STEADY_RATE, small),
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

  /**
   * Starts the servers, runs all rounds, and leaves the servers running.
   *
   * @param passes the maximum number of times that each step of the warm-up is repeated
   */
  public void play(
      List<Delays> all, Rounds rounds, int passes, BenchReport report, Consumer<String> progress)
      throws InterruptedException {
    boolean warmsUp = !rounds.warmUp().isZero();
    try {
      apply(Delays.NONE);
      servers.start();
      report.addVersion(servers.version());
      WorkloadRunner.fill(client(At.LEADER), small);
      boolean isWarm = !warmsUp;
      for (int pass = 1; pass <= passes && !isWarm; pass++) {
        progress.accept(name + ": warm-up, pass " + pass);
        isWarm = runAtFullSpeed(rounds.warmUpOf(name));
      }
      for (Case each : cases) {
        progress.accept(name + ": " + each.name());
        // Delays and idle time lead the nodes into code that the full speed has not reached.
        isWarm = !warmsUp;
        for (int pass = 1; pass <= passes && !isWarm; pass++) {
          isWarm = BenchRun.isWarm(measure(each, all.get(0), rounds.window()));
        }
        for (int round = 1; round <= rounds.count(); round++) {
          for (Delays delays : all) {
            report.add(each.load(delays), name, measure(each, delays, rounds.window()));
          }
        }
      }
    } finally {
      clients.values().forEach(Target::close);
    }
  }

  /**
   * Runs all cases without pauses, because a JVM compiles a method only after many calls.
   *
   * @return whether the compilers were quiet in every case
   */
  private boolean runAtFullSpeed(Duration time) throws InterruptedException {
    boolean isWarm = true;
    // In reverse order, the background work of the large puts ends before the first measurement.
    for (int i = cases.size() - 1; i >= 0; i--) {
      Case each = cases.get(i);
      Load load =
          new Load(each.name(), each.kind(), Math.min(each.outstanding(), WARM_UP_IN_FLIGHT), 0);
      isWarm &= BenchRun.isWarm(measure(each, load, time.dividedBy(cases.size())));
    }
    return isWarm;
  }

  private void apply(Delays delays) {
    relay.setRoundTrip(delays.roundTrip());
    SyncDelay.set(delays.sync());
  }

  private Map<Figure, Double> measure(Case what, Delays delays, Duration window)
      throws InterruptedException {
    apply(delays);
    return measure(what, what.load(delays), window);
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
