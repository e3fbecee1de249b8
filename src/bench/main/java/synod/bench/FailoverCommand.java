package synod.bench;

import static synod.bench.Checks.atLeast;
import static synod.bench.Checks.inRange;
import static synod.bench.Checks.oneOf;
import static synod.bench.Checks.require;
import static synod.bench.target.TargetName.ETCD;
import static synod.bench.target.TargetName.SYNOD;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.bench.load.LostException;
import synod.bench.load.Workload;
import synod.bench.report.FailoverReport;
import synod.bench.report.Report.Setting;
import synod.bench.scenario.FailoverRun;
import synod.bench.target.EtcdServers;
import synod.bench.target.IsolatedSynodServers;
import synod.bench.target.LocalSynodServers;
import synod.bench.target.Machine;
import synod.bench.target.ReplacementFault;
import synod.bench.target.ServerFault;
import synod.bench.target.Servers;
import synod.bench.target.TargetName;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Durations;

/**
 * {@code synod bench failover}: measures how long a cluster is unavailable for writes after its
 * leader fails.
 */
@Command(
    name = "failover",
    description = {
      "Measure how long a cluster is unavailable for writes after its leader fails.",
      "Fails the leader repeatedly while clients write at the other nodes, and prints how long no"
          + " write succeeded.",
      "Faults: kill (kill -9 of its process), chaos (its proposer is stopped while its node keeps"
          + " running; Synod only),",
      "cut (its machine is isolated from all others and the clients, in network namespaces; Synod"
          + " only; needs root),",
      "replace and replace-follower (a spare node replaces the leader or a follower as a voter;"
          + " Synod only).",
      ""
    },
    exitCodeList = {
      "0:everything possible on this machine was measured",
      "1:the run failed or is incomplete; its measurements are printed",
      "2:invalid command line"
    })
final class FailoverCommand extends BenchmarkCommand<FailoverReport> {
  private static final String KILL = "kill";
  private static final String CHAOS = "chaos";
  private static final String CUT = "cut";
  private static final String REPLACE = "replace";
  private static final String REPLACE_FOLLOWER = "replace-follower";
  private static final int KEYS = 1_000;
  private static final int KEY_BYTES = 16;
  private static final int VALUE_BYTES = 100;

  private final BiFunction<Path, Integer, IsolatedSynodServers> isolated;

  @Option(
      names = "--targets",
      split = ",",
      paramLabel = "TARGET",
      defaultValue = "synod",
      description = "Stores to test: synod, etcd (${DEFAULT-VALUE}).")
  private List<String> targets;

  @Option(
      names = "--how",
      split = ",",
      paramLabel = "WAY",
      defaultValue = "kill,chaos,cut",
      description =
          "Faults: kill, chaos, cut, replace, replace-follower (if not given, ${DEFAULT-VALUE}).")
  private List<String> ways;

  @Option(
      names = "--trials",
      paramLabel = "N",
      defaultValue = "20",
      description = "Number of trials for each fault (${DEFAULT-VALUE}).")
  private int trials;

  @Option(
      names = "--nodes",
      paramLabel = "N",
      defaultValue = "3",
      description = "Number of nodes of each cluster (${DEFAULT-VALUE}).")
  private int nodes;

  @Option(
      names = "--clients",
      paramLabel = "N",
      defaultValue = "4",
      description =
          "Number of clients. Each writes without a pause, one write at a time (${DEFAULT-VALUE}).")
  private int clients;

  @Option(
      names = "--attempt",
      paramLabel = "TIME",
      converter = Durations.class,
      defaultValue = "250ms",
      description =
          "Time without an answer after which a client tries another write (${DEFAULT-VALUE}).")
  private Duration attempt;

  @Mixin private EtcdOption etcd;

  /**
   * One planned measurement. The cluster is created just before the measurement, so that the ports
   * chosen for it are still free when it starts.
   */
  private record Plan(String target, String how, Supplier<Setup> setup) {}

  private record Setup(Servers servers, ServerFault fault) {}

  FailoverCommand() {
    this(IsolatedSynodServers::create);
  }

  /**
   * @param isolated replaces {@link IsolatedSynodServers#create} in tests
   */
  FailoverCommand(BiFunction<Path, Integer, IsolatedSynodServers> isolated) {
    this.isolated = isolated;
  }

  @Override
  void check() {
    targets.forEach(target -> oneOf("--targets", target, SYNOD, ETCD));
    ways.forEach(way -> oneOf("--how", way, KILL, CHAOS, CUT, REPLACE, REPLACE_FOLLOWER));
    require(
        targets.contains(SYNOD) || ways.contains(KILL), "--how: etcd's leader can only be killed");
    atLeast("--trials", trials, 1);
    inRange("--nodes", nodes, 3, Checks.NODES_MAX);
    inRange("--clients", clients, 1, Checks.CLIENTS_MAX);
    targets.forEach(target -> etcd.requireInstalled(TargetName.of(target)));
  }

  @Override
  FailoverReport createReport(Machine machine) {
    String description =
        "%d nodes, %d clients, each with one write of %d bytes in flight"
            .formatted(nodes, clients, VALUE_BYTES);
    return new FailoverReport(new Setting(machine, description, null));
  }

  @Override
  void play() throws InterruptedException {
    Workload workload = Workload.uniform(KEYS, KEY_BYTES, VALUE_BYTES);
    FailoverRun failover = new FailoverRun(workload, clients, attempt, trials, progress);
    List<Plan> plans = plans();
    for (int i = 0; i < plans.size(); i++) {
      Plan plan = plans.get(i);
      String name = plan.target() + ", " + plan.how();
      double plansDone = i;
      try {
        Setup setup = plan.setup().get();
        try (Servers servers = setup.servers()) {
          servers.start(progress::begin);
          report.addVersion(servers.version());
          failover.run(
              servers,
              setup.fault(),
              trial -> {
                progress.reach((plansDone + (trial - 1.0) / trials) / plans.size());
                progress.begin("%s: trial %d of %d".formatted(name, trial, trials));
              },
              result -> report.add(plan.target(), plan.how(), result));
        }
      } catch (LostException e) {
        report.markIncomplete(name + ": " + e.getMessage());
      } catch (CommandFailedException e) {
        report.markIncomplete(name + ": " + reason(e));
      }
    }
  }

  private List<Plan> plans() {
    List<Plan> plans = new ArrayList<>();
    for (String way : new LinkedHashSet<>(ways)) {
      for (String target : new LinkedHashSet<>(targets)) {
        if (target.equals(SYNOD) && way.equals(CUT)) {
          cut().ifPresent(setup -> plans.add(new Plan(SYNOD, CUT, () -> setup)));
        } else if (target.equals(SYNOD)) {
          plans.add(new Plan(SYNOD, way, () -> synod(way)));
        } else if (way.equals(KILL)) {
          plans.add(new Plan(ETCD, KILL, this::etcd));
        }
      }
    }
    return plans;
  }

  /**
   * Creates the network namespaces for the network partition fault. If they cannot be created,
   * reports the problem before the first trial.
   */
  private Optional<Setup> cut() {
    try {
      IsolatedSynodServers servers = directory.hold(isolated.apply(directory.next(), nodes));
      return Optional.of(new Setup(servers, servers));
    } catch (CommandFailedException e) {
      String why = SYNOD + ", " + CUT + ": " + reason(e);
      report.without(why);
      progress.say("without " + why);
      return Optional.empty();
    }
  }

  private Setup synod(String way) {
    int spares = way.startsWith(REPLACE) ? 1 : 0;
    LocalSynodServers servers =
        directory.hold(LocalSynodServers.create(directory.next(), nodes + spares, "", null));
    ServerFault fault =
        switch (way) {
          case KILL -> servers::kill;
          case CHAOS -> ServerFault.CHAOS;
          default -> new ReplacementFault(servers, way.equals(REPLACE));
        };
    return new Setup(servers, fault);
  }

  private Setup etcd() {
    EtcdServers servers = directory.hold(new EtcdServers(directory.next(), nodes, etcd.program));
    return new Setup(servers, servers::kill);
  }
}
