package synod.cli.local;

import static java.util.Objects.requireNonNullElse;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;
import synod.admin.status.HealthJson;
import synod.admin.status.StatusJson;
import synod.cli.http.Http;
import synod.cli.http.HttpAnswer;
import synod.cli.http.HttpNode;
import synod.cli.io.CancellableWaits;
import synod.cli.io.CommandFailedException;
import synod.cli.io.Installation;
import synod.membership.Member;
import synod.node.security.LocalAccess;
import synod.node.state.RoleState;
import synod.paxos.Role;
import synod.platform.concurrent.Causes;

/**
 * One node of a local cluster, consisting of its files and its process, which is identified by a
 * pid file. Signals are sent only to the process that was started for this node. Thread-safe.
 */
public final class LocalNode implements HttpNode {
  /** Orders the statuses of nodes by the ballots of their leaders. */
  public static final Comparator<StatusJson> BY_BALLOT =
      Comparator.comparing(StatusJson::leaderBallot);

  /** State of a node's process. */
  public enum ProcessState {
    RUNNING,
    /** The process is suspended by SIGSTOP. It keeps its connections open but doesn't respond. */
    PAUSED,
    /** The process was killed or crashed, rather than being shut down by {@link #stop}. */
    DEAD,
    /** The process was started on another machine that shares the directory, and may still run. */
    ELSEWHERE,
    STOPPED;

    /** The state in lower case, for display. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  private static final Duration POLL = Duration.ofMillis(20);

  /** Maximum time to wait for an uncatchable signal, such as SIGKILL, to take effect. */
  private static final Duration SIGNAL_TIMEOUT = Duration.ofSeconds(10);

  private static final int TAIL_BYTES = 16 << 10;
  private static final String LOW_ON_SPACE =
      "its disk has less than synod.limits.low-space-bytes free; free space, or lower that setting";
  private static final Duration HTTP_TIMEOUT = Duration.ofSeconds(2);
  private static final int GONE = 410;
  private static final int INSUFFICIENT_STORAGE = 507;

  /**
   * Precedes the error of a probe. The first requests to a new JVM often time out, so progress
   * messages end at the semicolon, and only a wait that gives up shows the error.
   */
  private static final String NOT_SERVING_YET = "doesn't serve requests yet; ";

  /** A session ID that is never assigned to a real session. */
  private static final String NO_SESSION = Long.MAX_VALUE + "-0";

  private static final String WRITE_PROBE = "/v1/sessions/" + NO_SESSION + "?timeout=1s";

  /** Held while this program starts a process and records it. */
  private static final Semaphore STARTS = new Semaphore(1, true);

  private final Member config;

  private final LocalAccess access;
  private final LocalFiles files;
  private final NodeLauncher launcher;

  /**
   * The HTTP client. It is created lazily, so that a node can be stopped even if its TLS files have
   * been deleted.
   */
  private volatile @Nullable Http http;

  /** The size of the log when this object last started the node. */
  private volatile long earlierLogBytes;

  LocalNode(Member config, LocalAccess access, LocalFiles files, NodeLauncher launcher) {
    this.config = config;
    this.access = access;
    this.files = files;
    this.launcher = launcher;
  }

  @Override
  public String name() {
    return config.name();
  }

  public Member config() {
    return config;
  }

  @Override
  public String url() {
    return config.url(access.ca().isPresent());
  }

  /** Log file with the latest output of the node's processes, oldest first. */
  public Path log() {
    return files.log(name());
  }

  public Path dataDirectory() {
    return files.data().resolve(name());
  }

  public synchronized ProcessState state() {
    Optional<StartedProcess> process = process();
    if (otherMachine().isPresent()) {
      return ProcessState.ELSEWHERE;
    } else if (process.isEmpty()) {
      return ProcessState.STOPPED;
    } else if (!process.get().isAlive()) {
      return ProcessState.DEAD;
    }
    return process.get().isPaused() ? ProcessState.PAUSED : ProcessState.RUNNING;
  }

  /**
   * The machine on which the node was started and not stopped; empty if it is this machine. A
   * laptop's name changes with its network, so the same boot counts as the same machine too.
   */
  synchronized Optional<String> otherMachine() {
    try {
      if (!Files.exists(files.host(name()))
          || isAlive()
          || StartedProcess.read(files.pid(name()))
              .filter(StartedProcess::isOfThisBoot)
              .isPresent()) {
        return Optional.empty();
      }
      String recorded = Files.readString(files.host(name())).strip();
      return recorded.equals(StartedProcess.machine()) ? Optional.empty() : Optional.of(recorded);
    } catch (IOException e) {
      throw new CommandFailedException(name() + ": " + Causes.message(e), e);
    }
  }

  /** The process id; empty if the node isn't running. */
  public synchronized OptionalLong pid() {
    return process()
        .filter(StartedProcess::isAlive)
        .map(process -> OptionalLong.of(process.pid()))
        .orElse(OptionalLong.empty());
  }

  /** Whether the process was started before the latest build. */
  public boolean runsOlderCode() {
    return isAlive() && Installation.isNewerThan(files.pid(name()));
  }

  /** Whether the process is running or paused. */
  public boolean isAlive() {
    return pid().isPresent();
  }

  /**
   * Starts the process unless it is already running. Does not wait for the node to become ready.
   *
   * @return whether a process was started
   */
  public synchronized boolean start() {
    if (isAlive()) {
      return false;
    }
    STARTS.acquireUninterruptibly();
    try {
      Files.createDirectories(log().getParent());
      Map<String, String> environment =
          Map.of(
              "SYNOD_OPERATOR_TOKENS_FILE",
              files.tokens().toString(),
              PidFile.VARIABLE,
              files.pid(name()).toString());
      forget();
      files.claim(name());
      earlierLogBytes = log().toFile().length();
      Process process =
          launcher.start(
              name(), files.nodeArguments(), files.workingDirectory(), log(), environment);
      try {
        StartedProcess.of(process.toHandle()).write(files.pid(name()));
      } finally {
        // The node waits for this; see PidFile.
        process.getOutputStream().close();
      }
      return true;
    } catch (IOException e) {
      throw new CommandFailedException(name() + " cannot be started: " + Causes.message(e), e);
    } finally {
      STARTS.release();
    }
  }

  /** Waits until a current start has recorded its process, and blocks all later ones for ever. */
  static void preventFurtherStarts() {
    STARTS.acquireUninterruptibly();
  }

  /** Kills the process (SIGKILL), as a power failure would, and waits until it has exited. */
  public synchronized void kill() {
    signal(StartedProcess::kill);
    await(() -> !isAlive(), SIGNAL_TIMEOUT);
  }

  /** Suspends the process with SIGSTOP, which simulates a long pause of the whole machine. */
  public synchronized void pause() {
    signal(process -> process.setPaused(true));
    await(() -> state() != ProcessState.RUNNING, SIGNAL_TIMEOUT);
  }

  /** Resumes a paused process with SIGCONT. */
  public synchronized void resume() {
    signal(process -> process.setPaused(false));
    await(() -> state() != ProcessState.PAUSED, SIGNAL_TIMEOUT);
  }

  /**
   * Requests a clean shutdown, and resumes the process if it is paused. Does not wait for the
   * process to exit.
   */
  public synchronized void terminate() {
    signal(
        StartedProcess.IS_UNIX
            ? StartedProcess::terminate
            : process -> Files.writeString(PidFile.stopRequest(files.pid(name())), ""));
  }

  /**
   * Terminates the process and waits for it to exit; kills it after the timeout.
   *
   * @return false if the process had to be killed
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

  /** Returns up to {@code lines} lines from the end of the process's output. */
  public List<String> logTail(int lines) {
    return logTail(0, lines);
  }

  /** Leaves out the output of earlier processes, which would bury the reason for a failed start. */
  List<String> logTailSinceStart(int lines) {
    return logTail(earlierLogBytes, lines);
  }

  private List<String> logTail(long skipped, int lines) {
    try (RandomAccessFile log = new RandomAccessFile(log().toFile(), "r")) {
      // A log that has become shorter has been rotated.
      log.seek(Math.max(skipped <= log.length() ? skipped : 0, log.length() - TAIL_BYTES));
      byte[] tail = new byte[(int) (log.length() - log.getFilePointer())];
      log.readFully(tail);
      List<String> all = new String(tail, StandardCharsets.UTF_8).lines().toList();
      return all.subList(Math.max(0, all.size() - lines), all.size());
    } catch (IOException e) {
      return List.of("(" + log() + " cannot be read: " + Causes.message(e) + ")");
    }
  }

  /** The status that the node reports; empty if it doesn't answer within two seconds. */
  public Optional<StatusJson> status() {
    return statusAnswer().flatMap(answer -> read(answer, StatusJson.class));
  }

  Optional<HttpAnswer> statusAnswer() {
    return get("/v1/status");
  }

  /**
   * Returns why stopping this node now would risk an outage, like {@code health --can-stop}. A
   * cluster that is too small to tolerate any failure has no better moment, so it gets no
   * objection.
   */
  Optional<String> whyNotStoppable() {
    Optional<HealthJson> health =
        get("/v1/health").flatMap(answer -> read(answer, HealthJson.class));
    if (health.isEmpty()) {
      return Optional.of("doesn't report the cluster's health");
    } else if (health.get().acceptors() <= health.get().quorum()) {
      return Optional.empty();
    }
    return health.get().members().stream()
        .filter(member -> member.name().equals(name()) && member.cannotStop() != null)
        .map(member -> "cannot be stopped: " + member.cannotStop())
        .findFirst();
  }

  private static <T extends Record> Optional<T> read(HttpAnswer answer, Class<T> type) {
    try {
      return Optional.of(answer.read(type));
    } catch (IOException e) {
      // Another program listens at the node's port.
      return Optional.empty();
    }
  }

  private Optional<HttpAnswer> get(String path) {
    try {
      return Optional.of(http().get(url() + path).requireOk());
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /**
   * Returns the reason why the node cannot currently serve reads and writes, or empty if it can. A
   * node without a gateway only has to be ready. The check sends a request to close a nonexistent
   * session. That request goes through the log like any write, but is allowed even when the disk
   * quota is exceeded.
   */
  public Optional<String> whyNotServing() {
    if (!config.roles().contains(Role.GATEWAY)) {
      return whyNotReady();
    }
    return whyNotReady()
        .map(why -> knowsNoObstacle() ? NOT_SERVING_YET + why : why)
        .or(() -> whyNot("DELETE", WRITE_PROBE, GONE).map(why -> NOT_SERVING_YET + why));
  }

  /** Whether the node is ready and has disk space, but refuses writes because a quorum has none. */
  public boolean awaitsSpaceOfOthers() {
    return whyNotReady().isEmpty()
        && !isLowOnSpace()
        && whyNot("DELETE", WRITE_PROBE, INSUFFICIENT_STORAGE).isEmpty();
  }

  /** Returns why the node's readiness probe fails, or empty if it passes. */
  Optional<String> whyNotReady() {
    return whyNot("GET", "/health/ready", 200);
  }

  /** See {@link PutCheck#run}. */
  public String checkPuts() {
    return PutCheck.run(config, access);
  }

  /**
   * Like {@link #whyNotServing}, but also checks that the answers come from this node, and names a
   * full disk, which a request sees only as a timeout.
   */
  Optional<String> whyNotServingItself() {
    return whyNotServing()
        .map(why -> isLowOnSpace() ? LOW_ON_SPACE : why)
        .or(
            () ->
                status()
                        .map(status -> requireNonNullElse(status.cluster().id(), ""))
                        .equals(Optional.of(OwnNodes.clusterId(dataDirectory()).orElse("")))
                    ? Optional.empty()
                    : Optional.of("has not confirmed that it is the node at " + url()));
  }

  /** Whether the node is ready by its own state, so that only its probe's read can have failed. */
  private boolean knowsNoObstacle() {
    return status().filter(status -> status.notReady() == null).isPresent();
  }

  private boolean isLowOnSpace() {
    return status().filter(StatusJson::lowSpace).isPresent();
  }

  /** Describes a role that is still recovering its state from disk; empty if there is none. */
  Optional<String> whyRecovering() {
    return status().stream()
        .flatMap(status -> status.roles().entrySet().stream())
        .filter(role -> role.getValue().is(RoleState.RECOVERING))
        .map(role -> "the " + role.getKey() + " is recovering")
        .findFirst();
  }

  private Optional<String> whyNot(String method, String target, int expected) {
    try {
      HttpAnswer answer = http().ask(Http.request(method, url() + target, null));
      return answer.status() == expected ? Optional.empty() : Optional.of(answer.problem());
    } catch (SSLHandshakeException e) {
      return Optional.of("is not trusted: " + e.getMessage());
    } catch (IOException e) {
      return Optional.of("doesn't answer yet");
    }
  }

  private Http http() {

    try {
      if (http == null) {
        http = new Http(HTTP_TIMEOUT, access.token().map(token -> () -> token), access.trust());
      }
      return http;
    } catch (IOException e) {
      throw new CommandFailedException("cannot connect to the nodes: " + Causes.message(e), e);
    }
  }

  private static boolean await(BooleanSupplier condition, Duration timeout) {
    return CancellableWaits.until(timeout, POLL, condition);
  }

  private interface Signal {
    void sendTo(StartedProcess process) throws IOException;
  }

  private void signal(Signal signal) {
    try {
      Optional<StartedProcess> process = process();
      if (process.isPresent()) {
        signal.sendTo(process.get());
      }
    } catch (IOException e) {
      throw new CommandFailedException(name() + ": " + Causes.message(e), e);
    }
  }

  private void forget() {
    try {
      Files.deleteIfExists(files.pid(name()));
      Files.deleteIfExists(PidFile.stopRequest(files.pid(name())));
      Files.deleteIfExists(files.host(name()));
      Files.deleteIfExists(files.origin(name()));
    } catch (IOException e) {
      throw new CommandFailedException(name() + ": " + Causes.message(e), e);
    }
  }

  private Optional<StartedProcess> process() {
    try {
      return files.process(name());
    } catch (IOException e) {
      throw new CommandFailedException(name() + ": " + Causes.message(e), e);
    }
  }
}
