package synod.node.runtime;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import synod.node.health.NodeEvent;
import synod.node.message.RoleMessage;
import synod.node.state.Publisher;
import synod.node.state.RoleState;
import synod.node.state.RoleStatus;
import synod.paxos.Role;
import synod.platform.concurrent.Causes;
import synod.storage.file.TransientStorageFailure;

/**
 * The state of a role that is preserved across restarts of its actor. This class also reports in
 * the node's facts and events whether the role is up. Thread-safe.
 */
public final class RoleRestartState {
  /** The downtime after the second unexpected failure in a row. Each further failure doubles it. */
  private static final Duration BACKOFF_MIN = Duration.ofMillis(100);

  private static final Duration BACKOFF_MAX = Duration.ofSeconds(5);

  /** A failure that comes this long after the previous failure's downtime is not a repetition. */
  private static final Duration BACKOFF_RESET = Duration.ofSeconds(10);

  private final NodeContext node;
  private final Role role;
  private final RoleRef<? super RoleMessage> address;
  private final Publisher<Map<Role, RoleStatus>> statuses;

  private long generations;

  /** The stops that an operator waits for, by their downtime. */
  private final Map<Duration, CompletableFuture<Void>> requestedStops = new LinkedHashMap<>();

  /** The downtime after the latest unexpected failure, in nanoseconds. */
  private long backoffNanos;

  /** The time of the latest unexpected failure; null if there has been none. */
  private @Nullable Long failedAt;

  /** The end of the downtime that the next instance has to wait for; null if there is none. */
  private @Nullable Long downUntil;

  /** The latest blocking work whose completion the role has not yet seen. */
  private volatile CompletionStage<?> lastBlocking = CompletableFuture.completedStage(null);

  /** The time at which the running role offloaded its current work; null if there is none. */
  private volatile @Nullable Long offloadedAt;

  /** Why the storage that this role writes to has failed; null if it hasn't. */
  private volatile @Nullable RuntimeException storageFailure;

  RoleRestartState(
      NodeContext node,
      Role role,
      RoleRef<? super RoleMessage> address,
      Publisher<Map<Role, RoleStatus>> statuses) {
    this.statuses = statuses;
    this.address = address;
    this.node = node;
    this.role = role;
  }

  // Between instances

  /** Returns the number of the role's next instance, starting at 1. */
  public synchronized long nextGeneration() {
    return ++generations;
  }

  /**
   * Hands the remaining downtime to a new instance of the role, and clears it here.
   *
   * @return the downtime in nanoseconds; 0 if there is none
   */
  public synchronized long takeDowntime() {
    Long until = downUntil;
    downUntil = null;
    return until == null ? 0 : Math.max(0, until - node.now());
  }

  /**
   * @return the wall-clock time at which the role will restart
   */
  private synchronized long stayDown(Duration downtime) {
    downUntil = node.now() + downtime.toNanos();
    return node.wallMillis() + downtime.toMillis();
  }

  /** Counts an unexpected failure, and returns its downtime, which is zero for a single failure. */
  private synchronized Duration nextBackoff() {
    long now = node.now();
    boolean isConsecutive =
        failedAt != null && now - failedAt < backoffNanos + BACKOFF_RESET.toNanos();
    long longer = Math.max(BACKOFF_MIN.toNanos(), 2 * backoffNanos);
    backoffNanos = isConsecutive ? Math.min(longer, BACKOFF_MAX.toNanos()) : 0;
    failedAt = now;
    return Duration.ofNanos(backoffNanos);
  }

  /**
   * Stops the role in any stage. The downtime replaces that of an earlier stop.
   *
   * @return completes when the role has stopped
   */
  public synchronized CompletionStage<Void> requestStop(Duration downtime) {
    CompletableFuture<Void> stopped =
        requestedStops.computeIfAbsent(downtime, key -> new CompletableFuture<>());
    address.send(new RoleMessage.Stop(downtime));
    return stopped;
  }

  /**
   * The requested stops that have not happened yet. Their messages can be lost between two
   * instances.
   */
  public synchronized List<RoleMessage.Stop> requestedStops() {
    return requestedStops.keySet().stream().map(RoleMessage.Stop::new).toList();
  }

  private synchronized Optional<CompletableFuture<Void>> takeStopRequest(Duration downtime) {
    return Optional.ofNullable(requestedStops.remove(downtime));
  }

  /** Ends the downtime of a stopped role early. */
  public void endDowntime() {
    // The message is lost if the role is between instances, but then the next instance finds
    // no downtime to wait for.
    synchronized (this) {
      downUntil = null;
    }
    address.send(new RoleMessage.DowntimeOver());
  }

  /** Records blocking work on another thread, which the role's next instance must wait for. */
  public void blocks(CompletionStage<?> work) {
    lastBlocking = work;
  }

  /** Records that the role has seen the completion of its last blocking work. */
  public void blockingEnded() {
    lastBlocking = CompletableFuture.completedStage(null);
  }

  /**
   * Returns the latest blocking work whose completion the role has not yet seen, or a completed
   * stage if there is none.
   */
  public CompletionStage<?> lastBlocking() {
    return lastBlocking;
  }

  /** Starts the clock of {@link #offloadedNanos}, and returns the work extended to stop it. */
  public <T> Supplier<T> timed(Supplier<T> work) {
    offloadedAt = node.now();
    return () -> {
      try {
        return work.get();
      } finally {
        offloadedAt = null;
      }
    };
  }

  /** How long the offloaded work has taken so far, including its wait for a thread; 0 if none. */
  long offloadedNanos() {
    Long since = offloadedAt;
    return since == null ? 0 : node.now() - since;
  }

  /** Stops the role permanently because its storage has failed, even if it is between instances. */
  void storageLost(RuntimeException cause) {
    storageFailure = cause;
    address.send(new RoleMessage.StorageLost(cause));
  }

  /** Why the storage that this role writes to has failed; null if it hasn't. */
  public @Nullable RuntimeException storageFailure() {
    return storageFailure;
  }

  // Facts and events

  /**
   * A permanent failure is final. A role that the guardian has ended can still report from its own
   * thread, which must not replace the cause.
   */
  private void publish(UnaryOperator<RoleStatus> change) {
    statuses.update(
        before -> {
          Map<Role, RoleStatus> after = new EnumMap<>(before);
          after.computeIfPresent(
              role,
              (same, status) -> status.state() == RoleState.FAILED ? status : change.apply(status));
          return Map.copyOf(after);
        });
  }

  public void stopped(Duration downtime) {
    long back = stayDown(downtime);
    publish(old -> old.stopped(back));
    node.events().publish(new NodeEvent.RoleStopped(node.name(), role, downtime));
    takeStopRequest(downtime).ifPresent(request -> request.complete(null));
  }

  /**
   * Reports an unexpected failure. Repeated failures keep the role down for longer, because each
   * restart reads the disk and logs a stack trace.
   */
  public void failed(RuntimeException cause) {
    Duration downtime = nextBackoff();
    failed(downtime.isZero() ? 0 : stayDown(downtime), String.valueOf(cause));
  }

  /**
   * Reports that the role is temporarily short of a resource and will restart after the downtime.
   */
  public void failed(TransientStorageFailure cause, Duration downtime) {
    failed(stayDown(downtime), Causes.message(cause));
  }

  private void failed(long back, String reason) {
    publish(old -> old.failed(back, reason));
    node.events().publish(new NodeEvent.RoleFailed(node.name(), role, reason));
  }

  public void failedPermanently(String reason) {
    publish(old -> old.failedPermanently(reason));
    node.events().publish(new NodeEvent.RoleFailedPermanently(node.name(), role, reason));
  }

  /** Reports that the role's actor has ended, unless the actor has already reported a failure. */
  public void ended(String reason) {
    if (requireNonNull(statuses.get().get(role)).state() != RoleState.FAILED) {
      failedPermanently(reason);
    }
  }

  /**
   * Reports that the role's writes are delayed, for example by a stalled disk.
   *
   * @param reason the cause of the delay; empty when the delay is over
   */
  void delayed(String reason) {
    publish(old -> old.with(reason));
  }

  public void recovering() {
    publish(old -> old.in(RoleState.RECOVERING));
  }

  public void resumed(long generation) {
    publish(old -> old.in(RoleState.UP));
    node.events().publish(new NodeEvent.RoleResumed(node.name(), role, generation));
  }
}
