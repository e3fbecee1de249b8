package synod.cli.local;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import synod.cli.io.CommandFailedException;
import synod.cli.logs.LogRotation;
import synod.platform.concurrent.Causes;

/**
 * Starts node processes. They use the Java runtime and the class path of this program, and the JVM
 * flags of its build.
 *
 * @param mainClass main class that accepts {@code node NAME ...}
 * @param jvmFlags additional JVM flags
 * @param wrappers a command prefix for each node name. The prefix must exec the command, as env and
 *     nsenter do
 * @param rotatesLogs whether the nodes delete old lines. A check that examines the logs needs all
 *     lines
 */
public record NodeLauncher(
    String mainClass,
    List<String> jvmFlags,
    Map<String, List<String>> wrappers,
    boolean rotatesLogs) {
  /** A launcher that starts nodes in the same way as {@code scripts/synod node}. */
  public static final NodeLauncher REAL = new NodeLauncher("synod.cli.Main", List.of());

  /** A launcher for nodes that share one machine. */
  public static final NodeLauncher BESIDE_OTHERS =
      new NodeLauncher(REAL.mainClass(), small(512), Map.of(), true);

  /** The variables with the user's JVM flags. Java itself reads all but the first. */
  private static final List<String> USER_VARIABLES =
      List.of("SYNOD_JAVA_OPTS", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS");

  private static final String COLLECTOR = "Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC";
  private static final Path SETSID = Path.of("/usr/bin/setsid");

  public NodeLauncher {
    jvmFlags = List.copyOf(jvmFlags);
    wrappers = Map.copyOf(wrappers);
  }

  public NodeLauncher(String mainClass, List<String> jvmFlags, Map<String, List<String>> wrappers) {
    this(mainClass, jvmFlags, wrappers, false);
  }

  public NodeLauncher(String mainClass, List<String> jvmFlags) {
    this(mainClass, jvmFlags, Map.of());
  }

  /**
   * Returns the JVM flags for a node that shares a machine with other nodes, as {@code
   * scripts/local.jvmopts} explains.
   *
   * @param more additional flags
   */
  public static List<String> small(int heapMebibytes, String... more) {
    List<String> flags = new ArrayList<>(flagsFromFile("local.jvmopts"));
    flags.add("-Xmx" + heapMebibytes + "m");
    flags.addAll(List.of(more));
    return flags;
  }

  /**
   * Starts a detached node process, which outlives the current process and receives no signals from
   * the terminal.
   *
   * @param directory the node's working directory
   * @param log the file to which the node's output is appended
   * @param environment additional environment variables
   */
  Process start(
      String node,
      List<String> arguments,
      Path directory,
      Path log,
      Map<String, String> environment)
      throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command(node, arguments));
    builder.environment().putAll(environment);
    if (rotatesLogs) {
      builder.environment().put(LogRotation.VARIABLE, log.toString());
    }
    return builder
        .directory(directory.toFile())
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()))
        .redirectErrorStream(true)
        .start();
  }

  private List<String> command(String node, List<String> arguments) {
    List<String> command = new ArrayList<>();
    // Without setsid, Ctrl-C in the terminal would reach the node too. On Windows, Java gives the
    // node a hidden console of its own.
    if (StartedProcess.IS_UNIX && Files.isExecutable(SETSID)) {
      command.add(SETSID.toString());
    } else if (StartedProcess.IS_UNIX && Files.isExecutable(StartedProcess.SHELL)) {
      // The JVM does not handle signals that were ignored when it started. macOS has no setsid.
      command.addAll(
          List.of(
              StartedProcess.SHELL.toString(), "-c", "trap '' INT HUP TSTP; exec \"$@\"", "sh"));
    }
    command.addAll(wrappers.getOrDefault(node, List.of()));
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    List<String> flags = standardFlags();
    flags.addAll(jvmFlags);
    command.addAll(withUserFlags(flags, System.getenv()));
    command.add("-cp");
    command.add(classPath());
    command.add(mainClass);
    command.add("node");
    command.add(node);
    command.addAll(arguments);
    return command;
  }

  /** The entries are absolute, because a node may have another working directory. */
  private String classPath() {
    return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
        .map(entry -> new File(entry).getAbsolutePath())
        .collect(Collectors.joining(File.pathSeparator));
  }

  private List<String> standardFlags() {
    List<String> flags = new ArrayList<>(flagsFromFile("node.jvmopts"));
    // scripts/lib.sh knows which flags this machine needs.
    flags.addAll(words(System.getenv(), "SYNOD_MACHINE_FLAGS"));
    flags.add("--sun-misc-unsafe-memory-access=allow");
    flags.add("--enable-native-access=ALL-UNNAMED");
    cacheFlag().ifPresent(flags::add);
    return flags;
  }

  /**
   * Appends the flags of {@code SYNOD_JAVA_OPTS}, and leaves out those of ours that conflict with
   * the user's: the JVM refuses two collectors, and an initial heap above the maximum.
   */
  static List<String> withUserFlags(List<String> ours, Map<String, String> environment) {
    List<String> flags = new ArrayList<>(ours);
    for (String variable : USER_VARIABLES) {
      for (String theirs : words(environment, variable)) {
        if (theirs.matches("-XX:[+]" + COLLECTOR)) {
          flags.removeIf(flag -> flag.matches("-XX:." + COLLECTOR));
        } else if (theirs.startsWith("-Xms")) {
          flags.removeIf(flag -> flag.startsWith("-Xmx"));
        }
      }
    }
    flags.addAll(words(environment, USER_VARIABLES.get(0)));
    return flags;
  }

  private static List<String> words(Map<String, String> environment, String variable) {
    String text = environment.getOrDefault(variable, "").strip();
    return text.isEmpty() ? List.of() : List.of(text.split("\\s+"));
  }

  private Optional<String> cacheFlag() {
    List<String> others = new ArrayList<>(jvmFlags);
    USER_VARIABLES.forEach(variable -> others.addAll(words(System.getenv(), variable)));
    Path program = Path.of(classPath().split(File.pathSeparator, 2)[0]);
    return AotCache.flag(program, others, System.getenv());
  }

  private static List<String> flagsFromFile(String name) {
    try (InputStream file = NodeLauncher.class.getResourceAsStream("/synod/" + name);
        BufferedReader reader =
            new BufferedReader(new InputStreamReader(file, StandardCharsets.UTF_8))) {
      return reader.lines().filter(line -> line.startsWith("-")).toList();
    } catch (IOException e) {
      throw new CommandFailedException(
          "this program is not a build of Synod: " + Causes.message(e), e);
    }
  }
}
