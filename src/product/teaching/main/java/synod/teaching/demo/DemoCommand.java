package synod.teaching.demo;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import synod.cli.http.Http;
import synod.cli.io.AddedCommand;
import synod.cli.io.CommandFailedException;
import synod.cli.local.LocalCluster;
import synod.cli.local.LocalNode;
import synod.cli.local.NodeLauncher;
import synod.node.config.Ports;
import synod.paxos.Quorums;
import synod.platform.concurrent.Causes;
import synod.storage.file.DurableFiles;
import synod.teaching.demo.Screen.Tone;

/**
 * {@code synod demo}: shows in seven steps how Paxos survives failures, on a cluster of real
 * processes. However the demo ends, it leaves no process behind. Unless it succeeds, it names the
 * step that it was in and keeps the logs.
 */
@Command(
    name = "demo",
    mixinStandardHelpOptions = true,
    description = {
      "Show in seven steps how Paxos survives failures, and check that nothing is lost.",
      "The options for the workload and for chaos apply to step 6, the random failures.",
      "The exit code is 0 only if every step happened, every acknowledged write is present, the history is linearizable, the replicas agree and Akka carried Paxos messages."
    })
public final class DemoCommand implements AddedCommand {
  private static final String SETTINGS =
      """
      synod.chaos.seed = %d
      # The nodes find each other sooner.
      akka.cluster {
        gossip-interval = 500 ms, leader-actions-interval = 500 ms
        typed.receptionist.distributed-data.gossip-interval = 500 ms
      }
      # Lets the leader outlast the wait for a quorum in step 4.
      synod.timing { election-timeout-min = 1000 ms, election-timeout-max = 1200 ms }
      # The replicas are compared at the end, so their digests need not take slots in the story.
      synod.compare-interval = 10 minutes
      """;

  @Spec private CommandSpec spec;

  @Option(
      names = "--nodes",
      defaultValue = "5",
      description = "Number of nodes, at least 3 (${DEFAULT-VALUE}).")
  private int nodes;

  @Option(
      names = "--chaos",
      defaultValue = "all",
      description = "Roles to stop at random: acceptors, all or off (${DEFAULT-VALUE}).")
  private String chaosMode;

  @Mixin private DemoOptions options = new DemoOptions();

  @Option(
      names = "--step",
      description = "Wait for Enter between the steps, and print the live page's address.")
  private boolean waitsForEnter;

  @Option(
      names = "--keep",
      description = "Keep the cluster's data, logs and configuration even if the demo succeeds.")
  private boolean keep;

  private final Screen screen;
  private final BufferedReader keyboard =
      new BufferedReader(new InputStreamReader(System.in, UTF_8));

  /** The current step. Changed only while holding this object's lock, for the shutdown hook. */
  private int step = 1;

  /** Whether the nodes have been ended. No node starts afterwards. */
  @GuardedBy("this")
  private boolean hasEnded;

  public DemoCommand() {
    this(Screen.standard());
  }

  DemoCommand(Screen screen) {
    this.screen = screen;
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    DemoChaos.Mode mode = mode();
    options.check();
    options.require(nodes >= 3, "--nodes must be at least 3, so that an acceptor can fail");
    Path directory = Files.createTempDirectory("synod-demo-");
    LocalCluster cluster =
        LocalCluster.create(
            directory, Ports.free(nodes), SETTINGS.formatted(options.seed()), launcher(directory));
    Thread onSignal = new Thread(() -> fail(cluster, "was interrupted"));
    Runtime.getRuntime().addShutdownHook(onSignal);
    try {
      play(cluster, directory, mode);
    } catch (CommandFailedException | IOException e) {
      fail(cluster, "failed: " + Causes.message(e));
      return ExitCode.SOFTWARE;
    } catch (RuntimeException | Error e) {
      fail(cluster, "failed: " + e);
      throw e;
    }
    succeed(directory);
    return ExitCode.OK;
  }

  /** The nodes run without the optimizing compiler, which would only cost CPU in so short a run. */
  private NodeLauncher launcher(Path directory) {
    return new NodeLauncher(
        DemoNode.class.getName(),
        NodeLauncher.small(192, "-D" + DemoNode.JOURNALS + "=" + directory));
  }

  private void play(LocalCluster cluster, Path directory, DemoChaos.Mode mode)
      throws IOException, InterruptedException {
    Quorums quorums = Quorums.majority(cluster.nodes().stream().map(LocalNode::name).toList());
    introduce(quorums);
    heading("The first election, and the Akka cluster");
    screen.status("  starting " + nodes + " Java processes");
    startNodes(cluster);
    cluster.awaitServing(cluster.nodes(), cluster.startTimeout(), progress -> {});
    Stage stage = new Stage(cluster, quorums, directory, screen);
    DemoRun run =
        new DemoRun(options, cluster.nodes(), new Http(DemoRun.HTTP_TIMEOUT), mode, screen);
    try (Story story = new Story(cluster, stage, run, quorums, screen)) {
      story.firstElection();
      if (waitsForEnter) {
        screen.line(Tone.PLAIN, "The live page is at " + cluster.nodes().get(0).url() + "/");
      }
      next("Writes and reads at different replicas");
      story.ordinaryOperations();
      next("Acceptors stop while the other roles of their nodes run on, and writes continue");
      story.minorityStops();
      next("Without a quorum, a write waits");
      story.majorityStops();
      next("The leader stops after it has proposed a value, before it counts the votes");
      story.leaderStops();
      next(mode == DemoChaos.Mode.OFF ? "Concurrent clients" : "Random failures under load");
      story.randomFailures(options);
      next("The verdict");
      story.verdict();
    }
  }

  private void introduce(Quorums quorums) {
    screen.line(
        Tone.INTRODUCTION,
        "Each of %d processes, n1 to n%1$d, runs a proposer, an acceptor and a learner with a replica of the store. "
            + "Writes go into the numbered slots of a log, and each slot is one instance of Paxos. "
            + "A quorum is any %d acceptors, a vote is an acceptance, and the leader is the distinguished proposer. "
            + "A ballot is a proposal number: 2.n3 means round 2 of n3, and is above 2.n1 and 1.n3.",
        nodes,
        quorums.phase2());
  }

  private void next(String title) throws IOException {
    if (waitsForEnter) {
      screen.line(Tone.PLAIN, "Press Enter for step %d.", step + 1);
      // At the end of the input, nobody is left to wait for.
      waitsForEnter = keyboard.readLine() != null;
    }
    synchronized (this) {
      step++;
    }
    heading(title);
  }

  private void heading(String title) {
    screen.line(Tone.INTRODUCTION, "");
    screen.line(Tone.HEADING, step + ". " + title);
  }

  private DemoChaos.Mode mode() {
    try {
      return DemoChaos.Mode.valueOf(chaosMode.toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException e) {
      throw options.invalid("--chaos: acceptors, all or off, not " + chaosMode);
    }
  }

  private synchronized void startNodes(LocalCluster cluster) {
    if (!hasEnded) {
      cluster.nodes().forEach(LocalNode::start);
    }
  }

  /** Kills the nodes and says what happened, unless the demo has already ended. */
  private synchronized void fail(LocalCluster cluster, String what) {
    if (hasEnded) {
      return;
    }
    hasEnded = true;
    screen.close();
    cluster.nodes().stream().filter(LocalNode::isAlive).forEach(LocalNode::kill);
    PrintWriter err = spec.commandLine().getErr();
    err.println("synod: step " + step + " of the demo " + what);
    err.println(
        "synod: all nodes are stopped; their logs are in %s (seed %d)"
            .formatted(cluster.nodes().get(0).log().getParent(), options.seed()));
    err.flush();
  }

  private synchronized void succeed(Path directory) throws IOException {
    if (hasEnded) {
      return;
    }
    hasEnded = true;
    if (keep) {
      screen.line(Tone.INTRODUCTION, "The data and logs are kept in " + directory);
    } else {
      DurableFiles.deleteTree(directory);
    }
  }
}
