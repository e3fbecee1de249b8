package synod.cli.local;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import synod.storage.file.DurableFiles;

/**
 * A process started by Synod, which later runs can find through a pid file. The process is
 * identified by both its ID and its start time, so that another process that reuses the ID is never
 * mistaken for it.
 *
 * @param startTime the start time, unambiguous across reboots; if empty, the time is unknown and no
 *     process matches
 */
record StartedProcess(long pid, String startTime) {
  /** Whether this system has signals, which Windows has not. */
  static final boolean IS_UNIX = ProcessHandle.current().supportsNormalTermination();

  static final Path SHELL = Path.of("/bin/sh");

  private static final Path BOOT = Path.of("/proc/sys/kernel/random/boot_id");
  private static final Path HOST_NAME = Path.of("/proc/sys/kernel/hostname");

  /**
   * Index of the start time (in ticks since boot) among the fields after the command name in
   * /proc/PID/stat.
   */
  private static final int START_TICKS = 19;

  /** Index of the thread count among the fields after the command name in /proc/PID/stat. */
  private static final int THREADS = 17;

  /** Returns the name of this machine. */
  static String machine() throws IOException {
    if (!IS_UNIX) {
      return System.getenv().getOrDefault("COMPUTERNAME", "");
    } else if (Files.isReadable(HOST_NAME)) {
      return Files.readString(HOST_NAME).strip();
    }
    // InetAddress would fail if the name does not resolve.
    try (InputStream output = new ProcessBuilder("/usr/bin/uname", "-n").start().getInputStream()) {
      return new String(output.readAllBytes(), StandardCharsets.UTF_8).strip();
    }
  }

  static StartedProcess of(ProcessHandle handle) {
    return new StartedProcess(handle.pid(), startTime(handle));
  }

  /**
   * Reads a file written by {@link #write}. Returns empty if the file doesn't exist.
   *
   * @throws IOException if it cannot be read or isn't a pid file
   */
  static Optional<StartedProcess> read(Path file) throws IOException {
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    List<String> words = List.of(Files.readString(file).strip().split(" ", 2));
    try {
      return Optional.of(new StartedProcess(Long.parseLong(words.get(0)), words.get(1)));
    } catch (NumberFormatException | IndexOutOfBoundsException e) {
      throw new IOException(file + " is not a pid file", e);
    }
  }

  /** Replaces the file atomically: a reader sees either the old or the new content. */
  void write(Path file) throws IOException {
    DurableFiles.replace(file, pid + " " + startTime + "\n");
  }

  /**
   * Whether the process is running, paused or still exiting. A killed process keeps its files open
   * and locked until its last thread exits, and some threads may still be blocked on disk I/O after
   * the main thread has exited. A zombie process is not considered alive.
   */
  boolean isAlive() {
    // In the other order, a zombie that is reaped between the two checks would pass both.
    return !hasEnded(stat(pid)) && handle().isPresent();
  }

  /**
   * Whether the process was started on this machine since its last boot; false if that is unknown.
   */
  boolean isOfThisBoot() {
    String boot = boot();
    return !boot.isEmpty() && startTime.endsWith("@" + boot);
  }

  /** Whether the process is frozen by SIGSTOP. */
  boolean isPaused() {
    List<String> stat = stat(pid);
    return IS_UNIX && isAlive() && (stat.isEmpty() ? stateFromPs() : stat.get(0)).startsWith("T");
  }

  /** Returns the state on a system without /proc, such as macOS, or "" if ps cannot be run. */
  private String stateFromPs() {
    try (InputStream output =
        new ProcessBuilder("/bin/ps", "-o", "stat=", "-p", Long.toString(pid))
            .start()
            .getInputStream()) {
      return new String(output.readAllBytes(), StandardCharsets.UTF_8).strip();
    } catch (IOException e) {
      return "";
    }
  }

  /** Kills the process if it is still alive. */
  void kill() throws IOException {
    end(ProcessHandle::destroyForcibly);
  }

  /** Sends SIGTERM if the process is still alive. Without {@link #IS_UNIX}, this would kill it. */
  void terminate() throws IOException {
    end(ProcessHandle::destroy);
    if (isPaused()) {
      setPaused(false);
    }
  }

  private void end(Predicate<ProcessHandle> request) throws IOException {
    if (handle().filter(request.negate()).isPresent() && isAlive()) {
      throw new IOException(
          "this user may not end the process " + pid + ". Its owner or root can: kill " + pid);
    }
  }

  /** Sends SIGSTOP or SIGCONT if the process is still alive. Java has no method for them. */
  void setPaused(boolean isPaused) throws IOException {
    if (!IS_UNIX || !Files.isExecutable(SHELL)) {
      throw new IOException(
          "pausing needs Unix signals and /bin/sh; on this system, kill and restart the node instead");
    } else if (!isAlive()) {
      return;
    }
    String signal = isPaused ? "STOP" : "CONT";
    Process kill =
        new ProcessBuilder(
                SHELL.toString(), "-c", "kill -\"$1\" \"$2\"", "kill", signal, Long.toString(pid))
            .redirectErrorStream(true)
            .start();
    String said = new String(kill.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    try {
      if (kill.waitFor() != 0 && isAlive()) {
        throw new IOException(
            "process " + pid + " cannot be sent SIG" + signal + ": " + said.strip());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted", e);
    }
  }

  private Optional<ProcessHandle> handle() {
    return ProcessHandle.of(pid)
        .filter(handle -> !startTime.isEmpty() && startTime.equals(startTime(handle)));
  }

  /** Whether the process is a zombie: its last thread has exited. */
  private static boolean hasEnded(List<String> stat) {
    return stat.size() > THREADS
        && "ZX".contains(stat.get(0))
        && Integer.parseInt(stat.get(THREADS)) <= 1;
  }

  private static String startTime(ProcessHandle handle) {
    List<String> stat = stat(handle.pid());
    if (stat.size() > START_TICKS) {
      return stat.get(START_TICKS) + "@" + boot();
    }
    return handle.info().startInstant().map(Instant::toString).orElse("");
  }

  /** The fields after the command name in /proc/PID/stat; empty if there is no such file. */
  private static List<String> stat(long pid) {
    if (!IS_UNIX) {
      return List.of();
    }
    try {
      String line = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
      return List.of(line.substring(line.lastIndexOf(')') + 1).strip().split(" "));
    } catch (IOException e) {
      return List.of();
    }
  }

  private static String boot() {
    try {
      return Files.readString(BOOT).strip();
    } catch (IOException e) {
      return "";
    }
  }
}
