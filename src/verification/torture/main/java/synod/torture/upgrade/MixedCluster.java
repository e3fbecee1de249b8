package synod.torture.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import synod.cli.http.HttpNode;
import synod.cli.io.CommandFailedException;
import synod.node.config.FreePorts;
import synod.storage.file.DurableFiles;
import synod.storage.file.Identity;
import synod.testsupport.ChildProcesses;

/**
 * The processes of one cluster on the loopback interface, each of which may run another build. Only
 * {@link #nodes} and {@link #kill} may be called by other threads.
 */
final class MixedCluster {
  static final int MEMBERS = 5;

  /**
   * Small snapshots make a restarted node fetch one, a user's token outlasts the run, and the other
   * flags save CPU time.
   */
  private static final String JVM_FLAGS =
      "-Dsynod.snapshots.after-bytes=1MiB -Dsynod.compare-interval=2s -Dsynod.security.user-token-ttl=1h"
          + " -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1";

  /** Nodes drop a message that they cannot decode, so only their logs may show the problem. */
  private static final Pattern FAULT =
      Pattern.compile(
          " ERROR |\"level\":\"error\"|cannot be decoded|Failed to deserialize|refuses this node");

  /** With etcd's flags, the lines are JSON. */
  private static final Pattern WARNING = Pattern.compile(" WARN |\"level\":\"warn\"");

  private static final int STOP_SECONDS = 30;
  private static final int WARNINGS_SHOWN = 3;

  /** A member's name and ports. */
  record Node(String name, int peerPort, int clientPort) implements HttpNode {
    String address() {
      return "127.0.0.1:" + clientPort;
    }

    @Override
    public String url() {
      return "http://" + address();
    }

    String peerUrl() {
      return "http://127.0.0.1:" + peerPort;
    }
  }

  private record Running(Build build, Path log) {}

  private final NodeStart launcher;
  private final Path directory;
  private final List<Node> nodes = new CopyOnWriteArrayList<>();
  private final Map<Node, Running> running = new ConcurrentHashMap<>();
  private final ChildProcesses processes = new ChildProcesses();
  private final List<Path> logs = new ArrayList<>();

  MixedCluster(NodeStart launcher, Path directory) {
    this.launcher = launcher;
    this.directory = directory;
  }

  /** Compiles the application that embeds a replica against a build. */
  void compileApplication(Path source, Build build) throws IOException {
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    String[] arguments = {
      "-cp", build.embeddedClassPath(), "-d", directory.toString(), source.toString()
    };
    if (ToolProvider.getSystemJavaCompiler().run(null, errors, errors, arguments) != 0) {
      throw new CommandFailedException(source + " does not compile: " + errors.toString(UTF_8));
    }
  }

  List<Node> nodes() {
    return List.copyOf(nodes);
  }

  /** Lists another node in the configuration, but does not start it. */
  Node add() throws IOException {
    List<Integer> ports = FreePorts.find(2);
    return add(ports.get(0), ports.get(1));
  }

  Node add(int peerPort, int clientPort) throws IOException {
    Node added = new Node("n" + (nodes.size() + 1), peerPort, clientPort);
    nodes.add(added);
    if (launcher == NodeStart.NODE) {
      String entry = "{ name = %s, host = 127.0.0.1, peer-port = %s, client-port = %s }";
      DurableFiles.replace(
          directory.resolve("cluster.conf"),
          "synod.cluster { seed-nodes = [n1], nodes = ["
              + listed(node -> entry.formatted(node.name, node.peerPort, node.clientPort))
              + "] }\n");
    }
    return added;
  }

  private String listed(Function<Node, String> entry) {
    return nodes.stream().map(entry).collect(joining(","));
  }

  /** Starts a node's process with a new log file, and does not wait for it. */
  void start(Node node, Build build) throws IOException {
    Path log =
        directory.resolve((logs.size() + 1) + "-" + node.name + "-" + build.label() + ".log");
    ProcessBuilder builder = command(node, build, directory.resolve(node.name).toString());
    builder.environment().put("SYNOD_JAVA_OPTS", JVM_FLAGS);
    processes.start(node.name, builder, log);
    running.put(node, new Running(build, log));
    logs.add(log);
  }

  private ProcessBuilder command(Node node, Build build, String data) throws IOException {
    return switch (launcher) {
      case NODE ->
          build.script(
              "node",
              node.name,
              "--cluster=" + directory.resolve("cluster.conf"),
              "--data=" + data);
      case ETCD ->
          build.script(
              "etcd",
              "--name=" + node.name,
              "--data-dir=" + data,
              "--listen-client-urls=" + node.url(),
              "--advertise-client-urls=" + node.url(),
              "--listen-peer-urls=" + node.peerUrl(),
              "--initial-advertise-peer-urls=" + node.peerUrl(),
              "--initial-cluster=" + listed(each -> each.name + "=" + each.peerUrl()),
              "--initial-cluster-state=" + (nodes.size() == 1 ? "new" : "existing"));
      case EMBEDDED -> {
        List<String> command = ChildProcesses.java(JVM_FLAGS.split(" "));
        command.addAll(List.of("-cp", directory + File.pathSeparator + build.embeddedClassPath()));
        command.addAll(List.of("EmbeddedNode", node.name, data));
        nodes.forEach(each -> command.add(each.name + ":" + each.peerPort + ":" + each.clientPort));
        yield new ProcessBuilder(command);
      }
    };
  }

  /** Stops a node with SIGTERM, and waits until its process has ended. */
  void stop(Node node) throws InterruptedException {
    if (!processes.stop(node.name, Duration.ofSeconds(STOP_SECONDS))) {
      throw new CommandFailedException(node.name + " did not stop when asked to");
    }
    running.remove(node);
  }

  /** Kills the remaining processes, and waits for them. */
  void kill() {
    processes.close();
  }

  /** Returns the first sign of a failure: a process that has ended, or a fault in any log. */
  Optional<String> fault() {
    Stream<String> ended =
        running.keySet().stream()
            .map(Node::name)
            .filter(name -> !processes.isAlive(name))
            .map(processes::describe);
    Stream<String> logged =
        logs.stream()
            .flatMap(log -> lines(log).filter(FAULT.asPredicate()).map(line -> quote(log, line)));
    return Stream.concat(ended, logged).findFirst();
  }

  void requireNoFault() {
    Optional<String> fault = fault();
    if (fault.isPresent()) {
      throw new CommandFailedException(fault.get());
    }
  }

  /** Whether a node and the named peer are running the same build. */
  boolean sharesBuild(Node node, String peer) {
    return running.entrySet().stream()
            .filter(each -> each.getKey().equals(node) || each.getKey().name.equals(peer))
            .map(each -> each.getValue().build)
            .distinct()
            .count()
        == 1;
  }

  /** Describes the build and the latest warnings of each node, in several lines. */
  String describe() {
    List<String> text = new ArrayList<>();
    for (Node node : nodes) {
      Running now = running.get(node);
      text.add(
          node.name + (now == null ? " is stopped" : " runs the " + now.build.label() + " build"));
      if (now != null) {
        List<String> warnings = lines(now.log).filter(WARNING.asPredicate()).toList();
        warnings.stream()
            .skip(Math.max(0, warnings.size() - WARNINGS_SHOWN))
            .forEach(line -> text.add("  " + quote(now.log, line)));
      }
    }
    return String.join("\n", text);
  }

  private static String quote(Path log, String line) {
    return log.getFileName() + ": " + line;
  }

  private static Stream<String> lines(Path log) {
    return ChildProcesses.read(log).lines();
  }

  /** The data directory of each node, by name. Its depth depends on the launcher. */
  Map<String, Path> dataDirectories() throws IOException {
    Map<String, Path> found = new TreeMap<>();
    for (Node node : nodes) {
      try (Stream<Path> files = Files.walk(directory.resolve(node.name))) {
        Path identity =
            files.filter(file -> file.endsWith(Identity.FILE)).findFirst().orElseThrow();
        found.put(node.name, requireNonNull(identity.getParent()));
      }
    }
    return found;
  }
}
