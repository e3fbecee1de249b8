package synod.testsupport;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Named processes whose output goes to files, and which are killed at the end. Thread-safe. */
public final class ChildProcesses implements AutoCloseable {
  private static final int TAIL_LINES = 10;

  private record Child(Process process, Path log) {}

  private final Map<String, Child> children = new LinkedHashMap<>();
  private boolean isClosed;

  /**
   * Returns the command for a JVM that starts quickly, as a list to which arguments can be added.
   */
  public static List<String> java(String... arguments) {
    List<String> command =
        new ArrayList<>(
            List.of(Path.of(System.getProperty("java.home"), "bin", "java").toString()));
    command.addAll(List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC"));
    command.addAll(List.of(arguments));
    return command;
  }

  /**
   * Starts a process, and appends its output to a file. An earlier process of that name is killed.
   */
  public synchronized void start(String name, ProcessBuilder command, Path log) throws IOException {
    if (isClosed) {
      throw new IOException("the run has been stopped");
    }
    kill(name);
    command
        .redirectErrorStream(true)
        .redirectOutput(ProcessBuilder.Redirect.appendTo(log.toFile()));
    children.put(name, new Child(command.start(), log));
  }

  /** The latest process of this name, which may have ended. */
  public synchronized Process get(String name) {
    return children.get(name).process;
  }

  public synchronized boolean isAlive(String name) {
    return children.containsKey(name) && get(name).isAlive();
  }

  /** Asks a process to stop, and returns whether it has ended in time. */
  public boolean stop(String name, Duration timeout) throws InterruptedException {
    get(name).destroy();
    return get(name).waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
  }

  /** Kills a process if it is alive, and waits until it has ended. */
  public synchronized void kill(String name) {
    if (isAlive(name)) {
      get(name).destroyForcibly().onExit().join();
    }
  }

  /** Describes a process and the end of its output, for the message of a failure. */
  public synchronized String describe(String name) {
    Path log = children.get(name).log;
    List<String> lines = read(log).lines().toList();
    return "%s %s; %s ends with:%n  %s"
        .formatted(
            name,
            isAlive(name) ? "is running" : "has exited with " + get(name).exitValue(),
            log,
            String.join(
                "\n  ", lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size())));
  }

  /** Reads output that may end within a character. */
  public static String read(Path log) {
    try {
      return new String(Files.readAllBytes(log), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    children.keySet().forEach(this::kill);
  }
}
