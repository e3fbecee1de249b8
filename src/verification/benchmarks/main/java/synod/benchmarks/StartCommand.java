package synod.benchmarks;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.benchmarks.load.Load;
import synod.benchmarks.report.FigureReport;
import synod.benchmarks.scenario.Rounds;
import synod.benchmarks.scenario.StartRun;
import synod.cli.io.DurationConverter;

/** {@code synod bench start}: measures the start of new clusters and their first minute. */
@Command(
    name = "start",
    description = {
      "Measure the time to the first write, idle nodes, and the first minute under load.",
      "First warms up the load generator on clusters that it discards. Then it starts a single node and a cluster in every round, and leaves them idle for --seconds in the first round. Finally it sends puts with 64 in flight to a new node and a new cluster, and then 500 per second to a new cluster for half as long.",
      ""
    })
final class StartCommand extends BenchmarkCommand<FigureReport> {
  @Mixin private StoreOptions stores;
  @Mixin private RoundOptions schedule;

  @Option(
      names = "--cold",
      paramLabel = "TIME",
      converter = DurationConverter.class,
      defaultValue = "60s",
      description = "Duration of the load on a new cluster (${DEFAULT-VALUE}).")
  private Duration cold;

  StartCommand() {
    super(new FigureReport(), Map.of("--targets", "grpc,etcd", "--seconds", "10"));
  }

  @Override
  void check() {
    checkNodes(1);
    schedule.check();
    stores.check(true);
  }

  private interface Step {
    void measure(StartRun run) throws InterruptedException;
  }

  @Override
  void play() throws InterruptedException {
    Rounds rounds = schedule.rounds();
    Set<Integer> sizes = new TreeSet<>(List.of(1, nodes()));
    onEach("warm-up of the load generator", run -> run.warmUp(rounds.warmUp()));
    for (int round = 1; round <= rounds.count(); round++) {
      Duration idle = round == 1 ? rounds.window() : Duration.ZERO;
      for (int size : sizes) {
        onEach("start %d with --nodes=%d".formatted(round, size), run -> run.start(size, idle));
      }
    }
    for (int size : sizes) {
      onEach(
          "cold, 64 in flight, with --nodes=" + size,
          run -> run.cold(size, Load.puts(64, 0), cold, List.of(1, 3, 6, 12)));
    }
    onEach(
        "cold, 500 per second",
        run -> run.cold(nodes(), Load.puts(64, 500), cold, List.of(1, 3, 6)));
  }

  private void onEach(String what, Step step) throws InterruptedException {
    for (String name : stores.names()) {
      say(name + ": " + what);
      StartRun run = new StartRun(name, size -> stores.servers(name, size, directory), report);
      attempt(name + ", " + what + ": ", () -> step.measure(run));
    }
  }
}
