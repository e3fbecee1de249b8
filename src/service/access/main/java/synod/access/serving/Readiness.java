package synod.access.serving;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import synod.model.Reason;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.health.NodeMonitor;
import synod.node.health.NotReadyReasons;
import synod.node.peer.channel.PeerTraffic;
import synod.node.state.NodeSummary;
import synod.paxos.Role;

/**
 * Determines whether this node can currently serve reads and writes. Local state is not enough,
 * because the node may receive messages from peers that it cannot reach. The check therefore
 * performs a linearizable read on demand. A read needs no leader, so the node must also hear a
 * leader and be connected to it. Callers share the check in flight, so that unauthenticated clients
 * cannot flood the gateway. A node without a gateway is ready if its local state says so, because a
 * rolling restart must be able to wait for it. Thread-safe.
 */
public final class Readiness {
  /** How long {@link #whyNot} reuses a check's result, measured from the start of the check. */
  public static final Duration FRESH = Duration.ofSeconds(1);

  /** Timeout of the read, and of the wait for a leader. */
  public static final Duration DEADLINE = Duration.ofSeconds(1);

  /** Begins the reason of a node that is ready by its local state, but has not served the read. */
  private static final String NOT_SERVED =
      "a linearizable read was not served within " + DEADLINE.toMillis() + " ms";

  /** Sends requests to the node's gateway. */
  public interface Submitter {
    CompletionStage<Outcome> submit(Operation.Read read, Duration timeout);
  }

  private static final Operation.Read READ = new Operation.LinearizableRead(new Query.Revisions());

  private final NodeMonitor monitor;
  private final Submitter requests;
  private final LongSupplier nanoTime;

  /** Why the latest check failed, or empty if it succeeded; null before the first check. */
  private @Nullable CompletableFuture<Optional<String>> latest;

  private long startedAt;

  public Readiness(NodeMonitor monitor, Submitter requests, LongSupplier nanoTime) {
    this.monitor = monitor;
    this.requests = requests;
    this.nanoTime = nanoTime;
  }

  /** Returns the reason why the node is not ready, or empty if the node is ready. */
  public CompletionStage<Optional<String>> whyNot() {
    Optional<String> known = NotReadyReasons.reason(monitor.summary());
    return known.isEmpty() ? whyNotServed(FRESH) : CompletableFuture.completedFuture(known);
  }

  /** Returns whether the check in flight succeeds. Starts a check if none is in flight. */
  public CompletionStage<Boolean> isServing() {
    return whyNotServed(Duration.ZERO).handle((why, failure) -> failure == null && why.isEmpty());
  }

  private synchronized CompletionStage<Optional<String>> whyNotServed(Duration maxAge) {
    NodeSummary view = monitor.summary();
    if (!view.roles().containsKey(Role.GATEWAY)) {
      return CompletableFuture.completedFuture(NotReadyReasons.reason(view));
    }
    long now = nanoTime.getAsLong();
    if (latest == null || (latest.isDone() && now - startedAt >= maxAge.toNanos())) {
      startedAt = now;
      latest =
          requests
              .submit(READ, DEADLINE)
              .thenApply(this::why)
              .thenCombine(awaitLeader(), (unread, leaderless) -> unread.or(() -> leaderless))
              .toCompletableFuture();
    }
    return latest;
  }

  /**
   * Waits for a leader, so that a short election does not make every node unready. The result is
   * that of {@link #whyNoLeader}.
   */
  public CompletionStage<Optional<String>> awaitLeader() {
    return whyNoLeader().isEmpty()
        ? CompletableFuture.completedFuture(Optional.empty())
        : monitor
            .waiters()
            .until(() -> whyNoLeader().isEmpty(), DEADLINE)
            .thenApply(ended -> whyNoLeader());
  }

  /** Returns why this node cannot send writes to a leader; empty if it can. Sends no request. */
  public Optional<String> whyNoLeader() {
    NodeSummary view = monitor.summary();
    if (!view.leadership().isHeard()) {
      return Optional.of("this node hears no leader");
    }
    String leader = view.leader().proposer();
    PeerTraffic link = leader.equals(view.node()) ? null : monitor.peers().get(leader);
    return link == null || link.isConnected()
        ? Optional.empty()
        : Optional.of("this node cannot connect to the leader " + leader);
  }

  private Optional<String> why(Outcome outcome) {
    // An overloaded node that has a leader counts as ready, because it serves the requests that it
    // accepts.
    boolean isServing =
        outcome instanceof Outcome.Answered
            || (outcome instanceof Outcome.Refused refused
                && refused.reason() == Reason.OVERLOADED
                && monitor.summary().ready());
    return isServing
        ? Optional.empty()
        : Optional.of(
            NOT_SERVED
                + (outcome instanceof Outcome.Refused refused ? ": " + refused.detail() : ""));
  }
}
