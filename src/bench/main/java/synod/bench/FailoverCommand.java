package synod.bench;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import synod.bench.load.Distribution;
import synod.bench.load.Driver;
import synod.bench.load.KeyGenerator;
import synod.bench.load.LostException;
import synod.bench.load.Workload;
import synod.bench.scenario.FailoverReport;
import synod.bench.scenario.FailoverRun;
import synod.bench.scenario.ProgressBar;
import synod.bench.target.EtcdFault;
import synod.bench.target.EtcdServers;
import synod.bench.target.ReplacementFault;
import synod.bench.target.RunDirectory;
import synod.bench.target.ServerFault;
import synod.bench.target.SynodDriver;
import synod.bench.target.SynodFault;
import synod.bench.target.SynodServers;
import synod.bench.target.TargetName;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Durations;
import synod.node.config.NodeConfig;

/**
 * {@code synod bench failover}: measures how long a cluster is unavailable for writes after its
 * leader fails.
 */
@Command(
    name = "failover",
    mixinStandardHelpOptions = true,
    sortOptions = false,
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
    exitCodeListHeading = "Exit codes:%n",
    exitCodeList = {
      "0:everything possible on this machine was measured",
      "1:the run failed or is incomplete; its measurements are printed",
      "2:invalid command line"
    })
final class FailoverCommand implements Callable<Integer> {
  private static final String CUT = "cut";
  private static final List<String> WAYS =
      List.of("kill", "chaos", CUT, ReplacementFault.OF_LEADER, ReplacementFault.OF_FOLLOWER);
  private static final int KEYS = 1_000;
  private static final int KEY_BYTES = 16;
  private static final int VALUE_BYTES = 100;
  private static final int IN_FLIGHT_MAX = 4_096;

  private final IsolatedClusters isolated;

  @Spec private CommandSpec spec;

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

  @Option(
      names = "--etcd",
      paramLabel = "FILE",
      description = "The etcd program (the one on the PATH).")
  private Path etcd;

  @Mixin private RunOptions run;

  /** Creates a cluster of this many nodes in a directory, each in its own network namespace. */
  interface IsolatedClusters {
    /**
     * @throws CommandFailedException with the reason why this machine can't do that
     */
    SynodServers create(Path directory, int nodes);
  }

  FailoverCommand() {
    this(SynodServers::createIsolated);
  }

  FailoverCommand(IsolatedClusters isolated) {
    this.isolated = isolated;
  }

  @Override
  public Integer call() throws Exception {
    check();
    if (targets.contains(TargetName.ETCD)) {
      TargetOptions.requireGrpc();
      EtcdServers.find(etcd);
    }
    return run.run(
        machine ->
            new FailoverReport(
                machine,
                "%d nodes, %d clients, each with one write of %d bytes in flight"
                    .formatted(nodes, clients, VALUE_BYTES)),
        this::play);
  }

  private void check() {
    for (String target : targets) {
      run.require(
          List.of(TargetName.SYNOD, TargetName.ETCD).contains(target),
          "unknown target \"" + target + "\": there are synod, etcd");
    }
    for (String way : ways) {
      run.require(
          WAYS.contains(way), "--how: one of " + String.join(", ", WAYS) + ", not \"" + way + "\"");
    }
    run.require(
        targets.contains(TargetName.SYNOD) || ways.contains("kill"),
        "--how: etcd's leader can only be killed");
    run.require(trials >= 1, "--trials: at least 1, not " + trials);
    run.require(nodes >= 3 && nodes <= 9, "--nodes: from 3 to 9, not " + nodes);
    run.require(clients >= 1 && clients <= 1_000, "--clients: from 1 to 1000, not " + clients);
  }

  private void play(RunDirectory runDirectory, FailoverReport report, ProgressBar progress)
      throws InterruptedException {
    Workload workload =
        new Workload(new KeyGenerator(KEYS, KEY_BYTES), VALUE_BYTES, Distribution.uniform(KEYS), 1);
    FailoverRun failover = new FailoverRun(workload, clients, attempt, progress);
    List<Plan> plans = plans(runDirectory, report);
    for (Plan plan : plans) {
      try (ServerFault fault = plan.making().get()) {
        fault.prepare(progress::begin);
        for (int trial = 1; trial <= trials; trial++) {
          double done = plans.indexOf(plan) + (trial - 1.0) / trials;
          progress.reach(done / plans.size());
          progress.begin(
              "%s, %s: trial %d of %d".formatted(fault.target(), fault.how(), trial, trials));
          report.add(fault, failover.run(fault));
          fault.repair(waiting -> progress.step(waiting));
        }
      } catch (LostException e) {
        report.markIncomplete(plan.name() + ": " + e.getMessage());
      } catch (CommandFailedException e) {
        throwIfInterrupted(e);
        report.markIncomplete(plan.name() + ": " + e.getMessage());
      } finally {
        progress.clear();
      }
    }
  }

  /** One measurement, on a new cluster. */
  private record Plan(String name, Supplier<ServerFault> making) {}

  private List<Plan> plans(RunDirectory runDirectory, FailoverReport report) {
    List<Plan> plans = new ArrayList<>();
    for (String way : new LinkedHashSet<>(ways)) {
      for (String target : new LinkedHashSet<>(targets)) {
        if (target.equals(TargetName.SYNOD) && way.equals(CUT)) {
          addCut(plans, runDirectory, report);
        } else if (target.equals(TargetName.SYNOD)) {
          plans.add(new Plan("synod, " + way, () -> synod(runDirectory, way)));
        } else if (way.equals("kill")) {
          plans.add(new Plan("etcd, kill", () -> etcd(runDirectory)));
        }
      }
    }
    return plans;
  }

  /**
   * Checks before the first trial whether this machine supports network namespaces, and reports if
   * not.
   */
  private void addCut(List<Plan> plans, RunDirectory runDirectory, FailoverReport report) {
    String name = "synod, " + CUT;
    try {
      SynodServers servers =
          runDirectory.hold(isolated.create(directory(runDirectory, CUT), nodes));
      plans.add(new Plan(name, () -> SynodFault.cut(servers, node -> driver(servers, node))));
    } catch (CommandFailedException e) {
      throwIfInterrupted(e);
      report.without(name, e.getMessage());
      spec.commandLine().getErr().println("synod: without " + name + ": " + e.getMessage());
      spec.commandLine().getErr().flush();
    }
  }

  private static void throwIfInterrupted(CommandFailedException failure) {
    if (Thread.currentThread().isInterrupted()) {
      throw failure;
    }
  }

  private ServerFault synod(RunDirectory runDirectory, String way) {
    boolean isReplacement = way.startsWith(ReplacementFault.OF_LEADER);
    SynodServers servers =
        runDirectory.hold(
            SynodServers.create(directory(runDirectory, way), isReplacement ? nodes + 1 : nodes));
    if (isReplacement) {
      return new ReplacementFault(way, servers, node -> driver(servers, node));
    }
    return way.equals("kill")
        ? SynodFault.kill(servers, node -> driver(servers, node))
        : SynodFault.chaos(servers, node -> driver(servers, node));
  }

  private static Path directory(RunDirectory runDirectory, String way) {
    return runDirectory.directory().resolve("synod-" + way);
  }

  private ServerFault etcd(RunDirectory runDirectory) {
    Path directory = runDirectory.directory().resolve(TargetName.ETCD);
    return new EtcdFault(runDirectory.hold(EtcdServers.create(directory, nodes, etcd)));
  }

  private static Driver driver(SynodServers servers, NodeConfig.Node node) {
    return new SynodDriver(List.of(node), IN_FLIGHT_MAX, false);
  }
}
