package synod.cli;

import static synod.cli.local.LocalCluster.START_TIMEOUT;

import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ScopeType;
import picocli.CommandLine.Spec;
import synod.cli.io.CommandFailedException;
import synod.cli.io.ErrorText;
import synod.cli.io.Installation;
import synod.cli.io.Streams;
import synod.cli.io.Text;
import synod.cli.io.UsageException;
import synod.cli.local.ClusterSearch;
import synod.cli.local.ClusterStatus;
import synod.cli.local.EditedFiles;
import synod.cli.local.InterruptNotice;
import synod.cli.local.LocalCluster;
import synod.cli.local.LocalFiles;
import synod.cli.local.LocalNode;
import synod.cli.local.LocalNode.ProcessState;
import synod.cli.local.NewClusterOptions;
import synod.cli.local.NodeFlag;
import synod.cli.local.NodeLauncher;
import synod.cli.local.OwnNodes;
import synod.cli.local.RollingRestart;
import synod.cli.logs.MergedLogs;
import synod.cli.node.RevisionOptions;
import synod.node.config.ConfigurationException;
import synod.paxos.Role;
import synod.storage.backup.BackupFile;
import synod.store.Renumbering.Revisions;

/**
 * {@code synod cluster}: runs a cluster of real processes on this machine. Prints progress to
 * standard error and results to standard output. The command sends signals only to processes that
 * it started.
 */
@Command(
    name = "cluster",
    mixinStandardHelpOptions = true,
    scope = ScopeType.INHERIT,
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {
      ClusterMemberCommand.Add.class,
      ClusterMemberCommand.Remove.class,
      ClusterMemberCommand.Move.class
    },
    description = "Run a cluster of real processes on this machine.")
final class ClusterCommand {
  static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

  @Spec private CommandSpec spec;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      scope = ScopeType.INHERIT,
      description =
          "The cluster's directory: configuration, data, logs (.synod-cluster here, or your nearest one above).")
  private @Nullable Path directory;

  private final NodeLauncher launcher;
  private final Supplier<Optional<OwnNodes>> startedByHand;

  ClusterCommand(NodeLauncher launcher, Supplier<Optional<OwnNodes>> startedByHand) {
    this.launcher = launcher;
    this.startedByHand = startedByHand;
  }

  @Command(
      name = "start",
      description = {
        "Start all nodes that aren't running, and return once the cluster serves writes. Fails if a put would be refused; the nodes then keep running.",
        "The first start in a directory creates the cluster; later starts keep its data and its ports. A new cluster takes free ports if the usual ones are taken.",
        "If a node cannot start, the command fails, and the other nodes keep running."
      })
  void start(
      @Mixin NewClusterOptions options,
      @Option(
              names = "--verbose",
              description = "Log each request with its key, and each step of Paxos.")
          boolean verbose,
      @Option(
              names = "--chaos",
              description =
                  "Make the acceptors fail at random, with the schedule of application.conf, until \"synod chaos off\".")
          boolean chaos,
      @Option(
              names = "--allow-chaos",
              description =
                  "Allow \"synod chaos\" and the live page to stop roles. A local cluster allows that unless its settings forbid it.")
          boolean allowsChaos) {
    long begin = System.nanoTime();
    LocalCluster cluster;
    Optional<LocalNode> gateway;
    String puts;
    try (options;
        var _ = noticeOnInterrupt()) {
      runningByHand().ifPresent(byHand -> requireRoomBeside(byHand, options));
      cluster = existingOrNew(options);
      cluster
          .lock()
          .exclusively(
              () -> {
                if (cluster.nodes().stream().allMatch(LocalNode::isAlive)) {
                  say("all %d nodes are running already", cluster.nodes().size());
                }
                setFlag(
                    cluster, NodeFlag.VERBOSE, verbose, "\"synod log-level synod.verbose debug\"");
                setFlag(cluster, NodeFlag.CHAOS, chaos, "\"synod chaos on\"");
                setFlag(cluster, NodeFlag.ALLOW_CHAOS, allowsChaos, command("rolling-restart"));
                reportChaos(
                    cluster, cluster.nodes().stream().filter(node -> !node.isAlive()).toList());
                reportOlderCode(cluster);
                cluster.start(cluster.startTimeout(), this::say);
              });
      gateway =
          cluster.nodes().stream().filter(node -> node.config().has(Role.GATEWAY)).findFirst();
      // The nodes keep running if this fails, because the remedy may be to delete keys.
      puts = gateway.map(LocalNode::checkPuts).orElse("no node has a gateway for clients");
    }
    say("serving after %.1f s; %s", (System.nanoTime() - begin) / 1e9, puts);
    for (LocalNode node : cluster.nodes()) {
      out().println(node.name() + "  " + node.url());
    }
    gateway.ifPresent(this::sayHowToReach);
    if (verbose) {
      say("the nodes log to %s", directory().resolve("logs"));
    }
  }

  private Optional<OwnNodes> runningByHand() {
    return startedByHand.get().filter(OwnNodes::isAnyRunning);
  }

  /** Refuses a start that needs the ports of the nodes in the user's terminals. */
  private void requireRoomBeside(OwnNodes byHand, NewClusterOptions options) {
    if (LocalCluster.exists(directory()) ? byHand.blocks(open()) : !options.describesNodes()) {
      throw new CommandFailedException(
          "%s. They have this cluster's ports, so stop them first, or use another --dir with --free-ports. %s"
              .formatted(describe(byHand), howToStop(byHand)));
    }
    say(describe(byHand));
  }

  private static String describe(OwnNodes byHand) {
    return "nodes that were started by hand are running (%s), as a separate store in %s"
        .formatted(String.join(", ", byHand.running()), byHand.data());
  }

  /**
   * Stores an option for the nodes. While any node runs, an option that is left out keeps its
   * value.
   *
   * @param remedy the quoted command that has the option's effect on running nodes
   */
  private void setFlag(LocalCluster cluster, NodeFlag flag, boolean isGiven, String remedy) {
    boolean isRunning = cluster.nodes().stream().anyMatch(LocalNode::isAlive);
    if (isGiven || !isRunning) {
      cluster.set(flag, isGiven);
    }
    if (isGiven && isRunning) {
      say("--%s does not change nodes that are running; for them, run %s", flag.label(), remedy);
    }
  }

  private void reportChaos(LocalCluster cluster, List<LocalNode> starting) {
    if (cluster.has(NodeFlag.CHAOS) && !starting.isEmpty()) {
      say(
          "chaos is on for %s: acceptors fail at random until \"synod chaos off\"",
          LocalCluster.names(starting));
    }
  }

  /** Returns the directory that was given, or else searches once. */
  private Path directory() {
    if (directory == null) {
      ClusterSearch search = ClusterSearch.here();
      search.remark().ifPresent(this::say);
      directory = search.directory();
    }
    return directory;
  }

  /** Returns the quoted command that runs a subcommand on this cluster. */
  private String command(String name) {
    return ClusterSearch.command(name, directory());
  }

  private InterruptNotice noticeOnInterrupt() {
    return new InterruptNotice(directory(), text -> print(ErrorText.of(text)));
  }

  private void reportOlderCode(LocalCluster cluster) {
    List<LocalNode> old = cluster.nodes().stream().filter(LocalNode::runsOlderCode).toList();
    if (!old.isEmpty()) {
      say(
          "an older build still runs on %s; %s switches to the new one",
          LocalCluster.names(old), command("rolling-restart"));
    }
  }

  private void sayHowToReach(LocalNode gateway) {
    Path file = new LocalFiles(directory()).cluster();
    Optional<Path> byDefault =
        Optional.ofNullable(System.getenv("SYNOD_CLUSTER"))
            .map(name -> Path.of(name).toAbsolutePath().normalize())
            .or(() -> ClusterSearch.here().clusterFile());
    if (!byDefault.equals(Optional.of(file))) {
      say(
          "other commands reach this cluster with --cluster %s",
          Text.shellWord(directory().resolve("cluster.conf")));
    }
    say("the live page is at %s/", gateway.url());
    // The client port serves etcd's API too, and a running node is sure to own that port.
    say("etcdctl reaches this cluster with --endpoints=%s", gateway.url());
  }

  @Command(
      name = "restore",
      description = {
        "Restore a backup into a new cluster, before its first start.",
        "Creates the cluster if it does not exist."
      })
  void restore(
      @Parameters(paramLabel = "FILE", description = "A Synod backup or an etcd snapshot.")
          Path file,
      @Mixin NewClusterOptions options,
      @Mixin RevisionOptions numbering) {
    BackupFile backup = BackupFile.verify(file);
    Revisions revisions = numbering.revisions(backup);
    try (options) {
      LocalCluster cluster = existingOrNew(options);
      cluster.lock().exclusively(() -> cluster.restore(backup, revisions, this::say));
    }
    out().println(numbering.report(backup));
  }

  /** Opens the cluster and checks that it matches the options, or creates the cluster. */
  private LocalCluster existingOrNew(NewClusterOptions options) {
    EditedFiles edited = new EditedFiles(Installation.home());
    try {
      if (!LocalCluster.exists(directory())) {
        return LocalCluster.create(directory(), options, edited, launcher, this::say);
      }
      new LocalFiles(directory()).requireSupportedFormat();
      LocalCluster cluster = open();
      options.requireMatch(cluster);
      edited.reportUnused(new LocalFiles(directory()), this::say);
      return cluster;
    } catch (UsageException e) {
      throw new ParameterException(spec.commandLine(), e.getMessage(), e);
    }
  }

  @Command(
      name = "stop",
      description = "Stop all nodes and wait until they have exited. Their data is kept.")
  void stop() {
    LocalFiles files = new LocalFiles(directory());
    runningByHand()
        .ifPresent(
            byHand -> say("nodes that were started by hand keep running. " + howToStop(byHand)));
    LocalCluster cluster;
    List<String> running;
    try {
      cluster = open();
      running = files.runningNodes();
    } catch (ConfigurationException | CommandFailedException unusableFiles) {
      if (!files.recordedNodes().isEmpty()) {
        spec.commandLine()
            .getErr()
            .println(ErrorText.of("no node was stopped. " + files.howToStop()));
      }
      throw unusableFiles;
    }
    cluster.lock().exclusively(() -> stop(cluster, running));
    List<String> unlisted = files.runningNodes();
    if (!unlisted.isEmpty()) {
      throw new CommandFailedException(
          "cannot stop %s, which the cluster file no longer lists. %s"
              .formatted(String.join(", ", unlisted), files.howToStop()));
    }
  }

  private static String howToStop(OwnNodes byHand) {
    return "Press Ctrl-C in their terminals, or run: kill "
        + String.join(" ", byHand.pids().stream().map(String::valueOf).toList());
  }

  private void stop(LocalCluster cluster, List<String> running) {
    if (running.isEmpty()) {
      say("no node is running in %s", cluster.directory());
    } else {
      say("stopping %s", String.join(", ", running));
    }
    requireNone(cluster.stop(STOP_TIMEOUT));
  }

  private static void requireNone(List<String> killed) {
    if (!killed.isEmpty()) {
      throw new CommandFailedException(
          "%s did not stop within %d s and was killed"
              .formatted(String.join(", ", killed), STOP_TIMEOUT.toSeconds()));
    }
  }

  @Command(name = "status", description = "Show each node's process and status.")
  void status(@Option(names = "--json", description = "Print one JSON object.") boolean json) {
    Optional<OwnNodes> byHand = runningByHand();
    // A table of stopped nodes would have the names and addresses of the nodes that serve.
    if (!json && byHand.filter(this::runInsteadOfCluster).isPresent()) {
      out().println("no node is running in " + directory());
      say("%s; \"synod status\" shows them", describe(byHand.get()));
      return;
    }
    byHand.map(ClusterCommand::describe).ifPresent(this::say);
    LocalCluster cluster = open();
    out().println(json ? ClusterStatus.json(cluster) : ClusterStatus.table(cluster));
    cluster.lock().whyElsewhere().ifPresent(this::say);
    if (!json
        && cluster.lock().whyElsewhere().isEmpty()
        && cluster.nodes().stream().noneMatch(LocalNode::isAlive)) {
      say("no node of this cluster is running; %s starts it", command("start"));
    }
  }

  private boolean runInsteadOfCluster(OwnNodes byHand) {
    if (!LocalCluster.exists(directory())) {
      return directory().equals(Path.of(LocalCluster.DIRECTORY));
    }
    LocalCluster cluster = open();
    return cluster.nodes().stream().noneMatch(LocalNode::isAlive) && byHand.blocks(cluster);
  }

  @Command(
      name = "logs",
      description = {
        "Print the nodes' logs, merged by time.",
        "By default, it shows failures, restarts and elections and, if the nodes run with --verbose, the quorum that chose each write and the answer to each read."
      })
  void logs(@Mixin MergedLogs logs) {
    logs.print(this::logFiles, Streams.standard()::line, this::say);
  }

  private List<Path> logFiles() {
    String advice =
        "For nodes in terminals or on other machines, name their log files, as in \"synod cluster logs n?.log\".";
    List<Path> files = new LocalFiles(directory()).logs();
    if (files.isEmpty()) {
      throw new CommandFailedException("there are no logs in " + directory() + ". " + advice);
    }
    runningByHand().ifPresent(byHand -> say("these are the logs in %s. %s", directory(), advice));
    return files;
  }

  @Command(name = "kill", description = "Kill nodes (SIGKILL), without a clean shutdown.")
  void kill(@Parameters(paramLabel = "NODE", arity = "1..*") List<String> names) {
    signal(names, EnumSet.of(ProcessState.RUNNING, ProcessState.PAUSED), LocalNode::kill, "killed");
  }

  @Command(name = "pause", description = "Freeze nodes (SIGSTOP) to simulate a long pause.")
  void pause(@Parameters(paramLabel = "NODE", arity = "1..*") List<String> names) {
    signal(names, EnumSet.of(ProcessState.RUNNING), LocalNode::pause, "paused");
  }

  @Command(name = "resume", description = "Resume paused nodes (SIGCONT).")
  void resume(@Parameters(paramLabel = "NODE", arity = "1..*") List<String> names) {
    signal(names, EnumSet.of(ProcessState.PAUSED), LocalNode::resume, "resumed");
  }

  @Command(
      name = "restart",
      description = "Restart nodes one at a time, waiting for each to be ready again.")
  void restart(@Parameters(paramLabel = "NODE", arity = "1..*") List<String> names) {
    LocalCluster cluster = open();
    each(
        names,
        node -> {
          if (node.isAlive() && !node.stop(STOP_TIMEOUT)) {
            say("%s did not stop in time and was killed", node.name());
          }
          cluster.start(node, START_TIMEOUT, this::say);
          say(
              "restarted %s%s",
              node.name(),
              node.awaitsSpaceOfOthers()
                  ? ", but writes are refused until a quorum has free disk space"
                  : "");
          reportChaos(cluster, List.of(node));
        });
    reportOlderCode(cluster);
  }

  @Command(
      name = "rolling-restart",
      description = {
        "Restart all nodes one at a time, without downtime.",
        "The nodes pick up a new build, and changes to the files in --dir and to SYNOD_JAVA_OPTS. The leader is restarted last."
      })
  void rollingRestart() {
    LocalCluster cluster = open();
    try (var _ = noticeOnInterrupt()) {
      cluster
          .lock()
          .exclusively(
              () ->
                  requireNone(
                      RollingRestart.run(
                          cluster, LocalNode::start, START_TIMEOUT, STOP_TIMEOUT, this::say)));
    }
    reportChaos(cluster, cluster.nodes());
  }

  private void each(List<String> names, Consumer<LocalNode> action) {
    LocalCluster cluster = open();
    List<LocalNode> nodes = names.stream().map(cluster::node).toList();
    try (var _ = noticeOnInterrupt()) {
      cluster.lock().exclusively(() -> nodes.forEach(action));
    }
  }

  /** Sends a signal to each node, and fails at the first node that is not in an expected state. */
  private void signal(
      List<String> names, Set<ProcessState> expected, Consumer<LocalNode> send, String verb) {
    each(
        names,
        node -> {
          ProcessState state = node.state();
          if (!expected.contains(state)) {
            throw new CommandFailedException(
                node.name() + " is " + state.label() + ", so nothing was done to it");
          }
          send.accept(node);
          say(verb + " " + node.name());
        });
  }

  LocalCluster open() {
    return LocalCluster.open(directory(), launcher);
  }

  private PrintWriter out() {
    return spec.commandLine().getOut();
  }

  private void say(String format, Object... arguments) {
    say(String.format(Locale.ROOT, format, arguments));
  }

  void say(String line) {
    print("synod: " + line);
  }

  private void print(String text) {
    PrintWriter err = spec.commandLine().getErr();
    err.println(text);
    err.flush();
  }
}
