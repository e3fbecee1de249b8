package synod.benchmarks;

import static synod.benchmarks.Checks.atLeast;
import static synod.benchmarks.Checks.oneOf;
import static synod.benchmarks.Checks.require;
import static synod.benchmarks.cluster.TargetName.SYNOD;

import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.benchmarks.cluster.IsolatedSynodServers;
import synod.benchmarks.cluster.ServerFault;
import synod.benchmarks.cluster.Servers;
import synod.benchmarks.report.FigureReport;
import synod.benchmarks.scenario.FailoverRun;
import synod.cli.io.CommandFailedException;
import synod.cli.io.DurationConverter;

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
      "Faults: kill (kill -9 of its process), pause (SIGSTOP, so it falls silent and keeps its connections), and cut (its machine is isolated from all others and the clients, in network namespaces; needs the target synod and root).",
      ""
    })
final class FailoverCommand extends BenchmarkCommand<FigureReport> {
  private static final String KILL = "kill";
  private static final String PAUSE = "pause";
  private static final String CUT = "cut";
  private final BiFunction<Path, Integer, IsolatedSynodServers> isolated;

  @Mixin private StoreOptions stores;

  @Option(
      names = "--how",
      split = ",",
      paramLabel = "WAY",
      defaultValue = "kill,pause,cut",
      description = "Faults: kill, pause, cut (${DEFAULT-VALUE}).")
  private List<String> ways;

  @Option(
      names = "--trials",
      paramLabel = "N",
      defaultValue = "20",
      description = "Number of trials for each fault (${DEFAULT-VALUE}).")
  private int trials;

  @Option(
      names = "--warm-up",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      defaultValue = "5s",
      description = "Duration of the load before the first trial (${DEFAULT-VALUE}).")
  private Duration warmUp;

  FailoverCommand() {
    this(IsolatedSynodServers::create);
  }

  /**
   * @param isolated replaces {@link IsolatedSynodServers#create} in tests
   */
  FailoverCommand(BiFunction<Path, Integer, IsolatedSynodServers> isolated) {
    super(new FigureReport(), Map.of());
    this.isolated = isolated;
  }

  @Override
  void check() {
    ways.forEach(way -> oneOf("--how", way, KILL, PAUSE, CUT));
    require(
        stores.names().contains(SYNOD) || !ways.stream().allMatch(CUT::equals),
        "--how: cut needs the target synod");
    require(
        !cuts() || stores.hasDefaultServers(),
        "--how: cut supports neither --tls nor --heap; use --how=kill,pause");
    atLeast("--trials", trials, 1);
    checkNodes(3);
    stores.check(false);
  }

  private boolean cuts() {
    return ways.contains(CUT) && stores.names().contains(SYNOD);
  }

  @Override
  void play() throws InterruptedException {
    Optional<IsolatedSynodServers> network = cuts() ? network() : Optional.empty();
    for (String way : new LinkedHashSet<>(ways)) {
      for (String target : stores.names()) {
        if (!way.equals(CUT) || (target.equals(SYNOD) && network.isPresent())) {
          attempt(target + ", " + way + ": ", () -> measure(target, way, network));
        }
      }
    }
  }

  /**
   * Creates the network namespaces for the network partition fault. If they cannot be created,
   * reports the problem before the first trial.
   */
  private Optional<IsolatedSynodServers> network() {
    try {
      return Optional.of(directory.hold(isolated.apply(directory.next(), nodes())));
    } catch (CommandFailedException e) {
      String why = "without " + SYNOD + ", " + CUT + ": " + e.getMessage();
      report.note(why);
      say(why);
      return Optional.empty();
    }
  }

  private void measure(String target, String way, Optional<IsolatedSynodServers> network)
      throws InterruptedException {
    say("%s, %s: %d trials".formatted(target, way, trials));
    try (Servers servers =
        way.equals(CUT) ? network.orElseThrow() : stores.servers(target, nodes(), directory)) {
      servers.start();
      report.addVersion(servers.version());
      ServerFault fault =
          switch (way) {
            case CUT -> network.orElseThrow();
            case PAUSE -> ServerFault.pause(servers);
            default -> servers::kill;
          };
      new FailoverRun(trials, warmUp)
          .run(target, servers, fault, figures -> report.add(way, target, figures));
    }
  }
}
