package synod.lab.demo;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import synod.cli.io.AddedCommand;
import synod.cli.io.Durations;
import synod.cli.io.Http;
import synod.cli.local.LocalCluster;
import synod.cli.local.LocalNode;
import synod.cli.local.NodeLauncher;
import synod.lab.workload.NodeStatuses;
import synod.lab.workload.RunReport;
import synod.node.config.Ports;
import synod.storage.file.DurableFiles;

/**
 * {@code synod demo}: runs concurrent clients against a cluster of real processes while roles fail
 * and restart, then checks that no data was lost.
 */
@Command(
    name = "demo",
    mixinStandardHelpOptions = true,
    description = {
      "Run clients against a cluster while chaos stops roles, and check that nothing is lost.",
      "The exit code is 0 only if every acknowledged write is present, the history is linearizable, the replicas agree and chaos performed all planned stops."
    })
public final class DemoCommand implements AddedCommand {
  /**
   * Launches short-lived nodes without the optimizing JIT compiler, which would use most of the CPU
   * and bring no benefit in a one-minute run.
   */
  private static final NodeLauncher LAUNCHER =
      new NodeLauncher(
          NodeLauncher.REAL.mainClass(), NodeLauncher.small(192, "-XX:TieredStopAtLevel=1"));

  private static final Duration START_TIMEOUT = Duration.ofSeconds(60);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

  @Option(
      names = "--nodes",
      defaultValue = "5",
      description = "Number of nodes (${DEFAULT-VALUE}).")
  private int nodes;

  @Option(
      names = "--chaos",
      defaultValue = "acceptors",
      description = "Roles to stop: acceptors, all or off (${DEFAULT-VALUE}).")
  private String chaosMode;

  @Mixin private DemoOptions options = new DemoOptions(32, 600);

  @Option(
      names = "--keep",
      description = "Keep the cluster's data, logs and configuration even if the demo succeeds.")
  private boolean keep;

  private final PrintStream out = System.out;

  @Override
  public Integer call() throws Exception {
    DemoChaos.Mode mode = mode();
    options.check();
    options.require(nodes >= 1, "--nodes must be at least 1");
    Path directory = Files.createTempDirectory("synod-demo-");
    out.printf(
        "%d nodes, %d clients, %s, chaos: %s, seed %d%n",
        nodes,
        options.clients(),
        Durations.text(options.duration()),
        chaosMode.toLowerCase(Locale.ROOT),
        options.seed());
    LocalCluster cluster =
        LocalCluster.create(
            directory.resolve("cluster"),
            Ports.free(nodes),
            "synod.chaos.seed = " + options.seed(),
            LAUNCHER);
    Thread cleanUp = new Thread(() -> cleanUp(cluster, directory));
    Runtime.getRuntime().addShutdownHook(cleanUp);
    int exitCode = ExitCode.SOFTWARE;
    try {
      cluster.start(START_TIMEOUT, line -> out.println("  " + line));
      exitCode = play(cluster, mode);
      return exitCode;
    } finally {
      Runtime.getRuntime().removeShutdownHook(cleanUp);
      keep |= exitCode != ExitCode.OK;
      cleanUp(cluster, directory);
    }
  }

  private int play(LocalCluster cluster, DemoChaos.Mode mode)
      throws IOException, InterruptedException {
    Http http = new Http(DemoRun.HTTP_TIMEOUT);
    DemoRun run = new DemoRun(options, "", cluster.nodes(), http, mode);
    run.play(statuses -> statuses.atRest(nodes));
    NodeStatuses.await(cluster.nodes(), http, statuses -> statuses.atRest(nodes));
    List<String> killed = cluster.stop(STOP_TIMEOUT);

    RunReport report = run.report();
    report.auditDisks(cluster.nodes(), run.acknowledged());
    killed.forEach(name -> report.problem(name + " did not stop when asked to"));
    return run.publish(report);
  }

  private DemoChaos.Mode mode() {
    try {
      return DemoChaos.Mode.valueOf(chaosMode.toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException e) {
      throw options.invalid("--chaos: acceptors, all or off, not " + chaosMode);
    }
  }

  private void cleanUp(LocalCluster cluster, Path directory) {
    cluster.nodes().stream().filter(LocalNode::isAlive).forEach(LocalNode::kill);
    if (keep) {
      out.println("the data and logs are kept in " + directory);
      return;
    }
    try {
      DurableFiles.deleteTree(directory);
    } catch (IOException e) {
      out.println("could not completely delete " + directory + ": " + e);
    }
  }
}
