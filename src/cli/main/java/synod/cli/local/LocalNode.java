package synod.cli.local;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import synod.cli.io.CommandFailedException;
import synod.cli.io.HttpNode;
import synod.cli.io.Waiting;
import synod.node.config.NodeConfig;

/**
 * One node of a local cluster: its process, found through its pid file, and its files. Signals only
 * the process that was started for this node. Thread-safe.
 */
public final class LocalNode implements HttpNode {
  /** State of a node's process. */
  public enum State {
    RUNNING,
    /** Frozen by SIGSTOP: keeps its connections but doesn't answer. */
    PAUSED,
    /** Exited without {@link #stop}: killed or crashed. */
    DEAD,
    STOPPED;

    /** The state in lower case, for display. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private static final Duration POLL = Duration.ofMillis(20);

  /** Time within which an uncatchable signal must take effect. */
  private static final Duration SIGNAL_TIMEOUT = Duration.ofSeconds(10);

  private static final int TAIL_BYTES = 16 << 10;

  private final NodeConfig.Node config;
  private final boolean tls;
  private final LocalFiles files;
  private final NodeLauncher launcher;

  /**
   * @param tls whether the node serves clients over HTTPS
   */
  LocalNode(NodeConfig.Node config, boolean tls, LocalFiles files, NodeLauncher launcher) {
    this.config = config;
    this.tls = tls;
    this.files = files;
    this.launcher = launcher;
  }

  @Override
  public String name() {
    return config.name();
  }

  public NodeConfig.Node config() {
    return config;
  }

  @Override
  public String url() {
    return config.url(tls);
  }

  /** Log file with the output of all the node's processes, oldest first. */
  public Path log() {
    return files.log(name());
  }

  public Path dataDirectory() {
    return files.data().resolve(name());
  }

  public synchronized State state() {
    Optional<StartedProcess> process = process();
    if (process.isEmpty()) {
      return State.STOPPED;
    }
    if (!process.get().isAlive()) {
      return State.DEAD;
    }
    return process.get().isPaused() ? State.PAUSED : State.RUNNING;
  }

  /** The process id; empty if the node isn't running. */
  public synchronized OptionalLong pid() {
    return process()
        .filter(StartedProcess::isAlive)
        .map(process -> OptionalLong.of(process.pid()))
        .orElse(OptionalLong.empty());
  }

  /** Whether the process is running or paused. */
  public boolean isAlive() {
    return pid().isPresent();
  }

  /**
   * Starts the process unless it is running already; doesn't wait until it serves.
   *
   * @return whether it was started
   */
  public synchronized boolean start() {
    if (isAlive()) {
      return false;
    }
    try {
      Files.createDirectories(log().getParent());
      Map<String, String> environment =
          Map.of("SYNOD_OPERATOR_TOKENS_FILE", files.tokens().toString());
      Process process = launcher.start(name(), files.nodeArguments(), log(), environment);
      StartedProcess.of(process.toHandle()).write(files.pid(name()));
      return true;
    } catch (IOException e) {
      throw new CommandFailedException(name() + " can't be started: " + e.getMessage(), e);
    }
  }

  /** Kills the process (SIGKILL), as a power failure would, and waits until it has exited. */
  public synchronized void kill() {
    signal("KILL");
    await(() -> !isAlive(), SIGNAL_TIMEOUT);
  }

  /** Freezes the process (SIGSTOP), like a long pause of the whole machine. */
  public synchronized void pause() {
    signal("STOP");
    await(() -> state() != State.RUNNING, SIGNAL_TIMEOUT);
  }

  /** Resumes a paused process. */
  public synchronized void resume() {
    signal("CONT");
    await(() -> state() != State.PAUSED, SIGNAL_TIMEOUT);
  }

  /** Sends SIGTERM, and resumes the process if it is paused; doesn't wait. */
  public synchronized void terminate() {
    signal("TERM");
    signal("CONT");
  }

  /**
   * Terminates the process and waits for it to exit; kills it after the timeout.
   *
   * @return false if it was killed
   */
  public synchronized boolean stop(Duration timeout) {
    terminate();
    boolean ended = await(() -> !isAlive(), timeout);
    if (!ended) {
      kill();
    }
    forget();
    return ended;
  }

  /** The last lines of the process's output, at most this many. */
  public List<String> logTail(int lines) {
    try (RandomAccessFile log = new RandomAccessFile(log().toFile(), "r")) {
      log.seek(Math.max(0, log.length() - TAIL_BYTES));
      byte[] tail = new byte[(int) (log.length() - log.getFilePointer())];
      log.readFully(tail);
      List<String> all = new String(tail, StandardCharsets.UTF_8).lines().toList();
      return all.subList(Math.max(0, all.size() - lines), all.size());
    } catch (IOException e) {
      return List.of("(" + log() + " can't be read: " + e.getMessage() + ")");
    }
  }

  private static boolean await(BooleanSupplier condition, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (!condition.getAsBoolean()) {
      if (System.nanoTime() - deadline > 0) {
        return false;
      }
      Waiting.pause(POLL);
    }
    return true;
  }

  private void signal(String signal) {
    try {
      Optional<StartedProcess> process = process();
      if (process.isPresent()) {
        process.get().signal(signal);
      }
    } catch (IOException e) {
      throw new CommandFailedException(name() + ": " + e.getMessage(), e);
    }
  }

  private void forget() {
    try {
      Files.deleteIfExists(files.pid(name()));
    } catch (IOException e) {
      throw new CommandFailedException(name() + ": " + e.getMessage(), e);
    }
  }

  private Optional<StartedProcess> process() {
    try {
      return StartedProcess.read(files.pid(name()));
    } catch (IOException e) {
      throw new CommandFailedException(name() + ": " + e.getMessage(), e);
    }
  }
}
