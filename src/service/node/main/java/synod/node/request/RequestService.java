package synod.node.request;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import synod.membership.MemberState;
import synod.model.Reason;
import synod.model.internal.AccessControl;
import synod.model.internal.Command;
import synod.model.internal.KvLimits;
import synod.model.internal.LeaseBudget;
import synod.model.internal.Principal;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.node.advice.MemberAdvice;
import synod.node.config.NodeConfig;
import synod.node.health.NodeEvent;
import synod.node.health.NodeEvents;
import synod.node.loop.NodeLoops;
import synod.node.state.NodeSummary;
import synod.node.state.Publisher;
import synod.node.state.ReadConfirmation;
import synod.paxos.Role;
import synod.store.NotPermittedException;
import synod.store.ReadViews;

/**
 * The only way into a node's gateway role: for the store that all APIs call, and for the node's own
 * actors. It checks a client's permissions, {@linkplain #whyNotServing whether the node may serve},
 * the {@link ResultLimit} and the {@link Admission} rules. Thread-safe.
 *
 * <p>Invariant: every request gets exactly one outcome, no later than its timeout, even if the
 * gateway is down or fails meanwhile. Requests that are submitted before the gateway next runs are
 * handled together, so all reads of one turn of the loop share a barrier.
 *
 * <p>Invariant: a client receives only data that it is permitted to read. The permissions checked
 * are at least as recent as the data. A read is therefore authorized again when it is answered, by
 * which time this node has applied all permission changes that precede the data. Writes are
 * authorized again when they are applied: see {@link AccessControl}.
 */
public final class RequestService {
  private static final Query REVISIONS = new Query.Revisions();

  /** Answers the queries about the cluster itself, which do not reach the gateway. */
  public interface ClusterAnswers {
    /** The result never fails, and completes on any thread. */
    CompletionStage<Outcome> answer(Query.OfCluster query, Duration timeout);
  }

  private final NodeConfig config;
  private final RequestInputs inputs;
  private final Publisher<ReadConfirmation> confirmation;
  private final NodeEvents events;
  private final LongSupplier nanoClock;
  private final ClusterAnswers cluster;
  private final Executor answers;

  /** Null unless this is the service for the clients' loop. */
  private final @Nullable RequestHandoff handoff;

  private final Admission admission;
  private final AnswerPermissions permissions;

  /**
   * Creates a request service whose outcomes complete on the thread that produces them, which is
   * usually the node's loop. Their callbacks must not block.
   *
   * @param confirmation set once a quorum has answered a request, which shows that the replica has
   *     caught up
   */
  public RequestService(
      RequestInputs inputs,
      Publisher<ReadConfirmation> confirmation,
      NodeEvents events,
      LongSupplier nanoClock,
      ClusterAnswers cluster) {
    this(
        inputs,
        confirmation,
        events,
        nanoClock,
        cluster,
        Runnable::run,
        null,
        new Admission(inputs));
  }

  private RequestService(
      RequestInputs inputs,
      Publisher<ReadConfirmation> confirmation,
      NodeEvents events,
      LongSupplier nanoClock,
      ClusterAnswers cluster,
      Executor answers,
      @Nullable RequestHandoff handoff,
      Admission admission) {
    this.config = inputs.config();
    this.inputs = inputs;
    this.confirmation = confirmation;
    this.events = events;
    this.nanoClock = nanoClock;
    this.cluster = cluster;
    this.answers = answers;
    this.handoff = handoff;
    this.admission = admission;
    permissions = new AnswerPermissions(inputs.access());
  }

  /**
   * Returns the same service for the clients' loop. Its outcomes complete on that loop, unless they
   * are known at once.
   *
   * @param clients runs a task on the clients' loop, and at once if it is called there
   * @param gather is called on that loop, and may delay the requests to pass them on together
   */
  public RequestService forClients(NodeLoops loops, Executor clients, Executor gather) {
    RequestHandoff across = new RequestHandoff(loops, clients, gather);
    return new RequestService(
        inputs, confirmation, events, nanoClock, cluster, clients, across, admission);
  }

  /**
   * Returns the same service for a caller in this JVM. Its outcomes complete on the given executor,
   * unless they are known at once.
   */
  public RequestService answeringOn(Executor executor) {
    return new RequestService(
        inputs, confirmation, events, nanoClock, cluster, executor, null, admission);
  }

  /**
   * Returns why this node must not serve data now; empty if it may. This is the only place that
   * decides it. Every request passes this check, and code that streams from read views repeats the
   * check before each slice, so it must be cheap.
   */
  public Optional<String> whyNotServing() {
    if (!config.has(Role.GATEWAY)) {
      return Optional.of("this node runs no gateway; send the request to another member");
    }
    // The replica of such a node is no longer updated, and neither are its users and roles.
    MemberState membership = inputs.membership().get().state();
    return membership.kind().isIsolated() || membership.kind() == MemberState.Kind.REMOVED
        ? MemberAdvice.problem(membership)
        : Optional.empty();
  }

  /**
   * Returns the refusal of a Java client's lease whose TTL is too short for this cluster's
   * failover. Other clients' leases are not checked: the store extends them after a failover,
   * whereas the Java client gives a lease up by its own clock.
   */
  public Optional<Outcome> refusalOfTtl(Operation operation) {
    if (!(operation instanceof Operation.Write write)) {
      return Optional.empty();
    }
    return LeaseBudget.check(write.command(), config.timing().electionTimeoutMax())
        .map(problem -> new Outcome.Refused(Reason.INVALID, problem));
  }

  /**
   * Executes an operation for this node's own actors, without permission checks. The outcome of a
   * write contains no keys.
   *
   * @param session null to use the gateway's own session
   */
  public CompletionStage<Outcome> submitAsNode(
      Operation operation, Request.@Nullable Stamp session, Duration timeout) {
    return enter(
        operation instanceof Operation.Write write ? asNode(write.command()) : operation,
        session,
        timeout);
  }

  /**
   * Executes a write that cleans up after a client, without permission checks: see {@link
   * synod.store.gateway.Gateway#cleanUp}.
   */
  public CompletionStage<Outcome> cleanUp(Command command) {
    return whyNotServing()
        .map(RequestService::refused)
        .orElseGet(() -> forward(asNode(command), null, config.timing().requestTimeoutMax(), true));
  }

  private Operation asNode(Command command) {
    return new Operation.Write(
        inputs.access().control().withPrincipal(Principal.NODE, false, command));
  }

  /**
   * Executes a client's operation. The outcome of a write lacks the previous value, which the
   * caller reads from a view once it has memory for that value.
   *
   * @param session null to use the gateway's own session
   * @return the outcome; fails with a {@link NotPermittedException} if the client lacks permission
   */
  public CompletionStage<Outcome> submit(
      Principal client, Operation operation, Request.@Nullable Stamp session, Duration timeout) {
    AccessControl access = inputs.access().control();
    if (!(operation instanceof Operation.Write write)) {
      Operation.Read read = (Operation.Read) operation;
      Query query = read.query();
      // The keys of this query serve only the permission check. The gateway could retain them after
      // a timeout, until the other reads of their round have ended.
      Operation sent = query instanceof Query.Revisions ? barrier(read) : read;
      AccessControl.Verdict verdict = access.authorize(client, query);
      return verdict == AccessControl.Verdict.ALLOWED
          ? enter(sent, session, timeout)
              .thenApply(outcome -> permissions.checked(client, query, outcome))
          : CompletableFuture.failedFuture(new NotPermittedException(verdict));
    }
    AccessControl.Verdict verdict = access.authorize(client, write.command());
    if (verdict != AccessControl.Verdict.ALLOWED) {
      return CompletableFuture.failedFuture(new NotPermittedException(verdict));
    }
    Operation authorized =
        new Operation.Write(access.withPrincipal(client, session != null, write.command()));
    return enter(authorized, session, timeout)
        .thenApply(outcome -> permissions.checked(client, outcome));
  }

  /**
   * Returns the outcome of a write, or an unknown outcome if the client may not read its previous
   * value. An applied write is never refused.
   */
  public Outcome checked(Principal client, Outcome outcome) {
    return permissions.checked(client, outcome);
  }

  /**
   * Waits until this node's latest view is recent enough for a read. The caller then reads from a
   * view that includes the answer's slot, and checks the permissions in that view.
   *
   * @return an answer to {@link Query.Revisions}, or a refusal; fails as {@link #submit} does
   */
  public CompletionStage<Outcome> awaitView(
      Principal client, Operation.Read read, Duration timeout) {
    return awaitView(
        access -> access.authorize(client, read.query()),
        KvLimits.check(read.query()),
        barrier(read),
        timeout);
  }

  /**
   * Checks that a client has all permissions under the cluster's current users. An operation that
   * the state machine does not authorize, such as a change of members, must pass this check first.
   *
   * @param timeout of the whole operation. The check takes at most half of it, and no longer than
   *     an ordinary request, so that the client has time to ask another node
   * @return empty if the client may proceed, and otherwise the outcome of the read that has failed
   *     to confirm the users; fails as {@link #submit} does
   */
  public CompletionStage<Optional<Outcome>> confirmUnrestricted(
      Principal client, Duration timeout) {
    if (client.equals(Principal.NODE)) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    if (whyNotServing().isEmpty() && !inputs.summary().get().isUp(Role.LEARNER)) {
      // The read would only wait for its timeout.
      return refused("this node cannot serve requests: the learner is down")
          .thenApply(Optional::of);
    }
    Duration half = Duration.ofMillis(Math.max(1, timeout.toMillis() / 2));
    Function<AccessControl, AccessControl.Verdict> permission =
        access -> access.authorizeUnrestricted(client);
    return awaitView(
            permission,
            Optional.empty(),
            new Operation.LinearizableRead(REVISIONS),
            Collections.min(List.of(half, config.timing().requestTimeout())))
        .thenApply(
            read -> {
              NotPermittedException.require(permission.apply(inputs.access().control()));
              return read instanceof Outcome.Answered ? Optional.empty() : Optional.of(read);
            });
  }

  /** Returns a read of the revisions that has the consistency of the given read. */
  private static Operation barrier(Operation.Read read) {
    return read instanceof Operation.StaleRead stale
        ? new Operation.StaleRead(REVISIONS, stale.minRevision())
        : new Operation.LinearizableRead(REVISIONS);
  }

  /** Waits until this node's latest view is recent enough for a read-only transaction. */
  public CompletionStage<Outcome> awaitView(
      Principal client, Command.Transact readOnly, boolean isStale, Duration timeout) {
    Operation barrier =
        isStale ? new Operation.StaleRead(REVISIONS, 0) : new Operation.LinearizableRead(REVISIONS);
    return awaitView(
        access -> access.authorize(client, readOnly), KvLimits.check(readOnly), barrier, timeout);
  }

  private CompletionStage<Outcome> awaitView(
      Function<AccessControl, AccessControl.Verdict> permission,
      Optional<String> problem,
      Operation barrier,
      Duration timeout) {
    AccessControl.Verdict verdict = permission.apply(inputs.access().control());
    if (verdict != AccessControl.Verdict.ALLOWED) {
      return CompletableFuture.failedFuture(new NotPermittedException(verdict));
    }
    if (problem.isPresent()) {
      return CompletableFuture.completedFuture(new Outcome.Refused(Reason.INVALID, problem.get()));
    }
    return enter(barrier, null, timeout);
  }

  /** Submits an operation whose principal the caller has already set. */
  private CompletionStage<Outcome> enter(
      Operation operation, Request.@Nullable Stamp session, Duration timeout) {
    Optional<String> obstacle = whyNotServing();
    if (obstacle.isPresent()) {
      return refused(obstacle.get());
    }
    if (operation instanceof Operation.Read read && read.query() instanceof Query.OfCluster query) {
      return cluster.answer(query, timeout).thenApplyAsync(outcome -> outcome, answers);
    }
    if (!(operation instanceof Operation.StaleRead stale)) {
      return forward(operation, session, timeout);
    }
    Optional<String> stall = whyNotReached(stale.minRevision());
    if (stall.isPresent()) {
      return refused(stall.get());
    } else if (!inputs.access().hasBeenCurrent()) {
      return afterCatchingUp(operation, session, timeout);
    }
    Outcome atOnce = passedBarrier(stale);
    return atOnce == null
        ? forward(operation, session, timeout)
        : CompletableFuture.completedFuture(atOnce).thenApplyAsync(outcome -> outcome, answers);
  }

  /** Returns why it is pointless to wait for a revision at this node; empty if it is not. */
  private Optional<String> whyNotReached(long revision) {
    return revision == 0
        ? Optional.empty()
        : inputs.whyStalled().get().filter(_ -> inputs.summary().get().revision() < revision);
  }

  /**
   * Answers the barrier of a stale read that has nothing to wait for, which saves two changes of
   * threads. Returns null if the gateway must decide.
   */
  private @Nullable Outcome passedBarrier(Operation.StaleRead read) {
    if (!read.query().equals(REVISIONS)
        || !inputs.queue().isOpen()
        || (handoff != null && handoff.refusal().isPresent())) {
      return null;
    }
    ReadViews.Position latest = inputs.views().position();
    return latest == null
            || latest.revision() < read.minRevision()
            || latest.wasSkippedByRestore(read.minRevision())
        ? null
        : new Outcome.Answered(latest.revisions(), latest.applied());
  }

  /**
   * Delays a stale read until a linearizable read has succeeded. A restarted replica may have lost
   * its latest changes, and could otherwise return older data than it did before the restart.
   */
  private CompletionStage<Outcome> afterCatchingUp(
      Operation read, Request.@Nullable Stamp session, Duration timeout) {
    long start = nanoClock.getAsLong();
    return forward(new Operation.LinearizableRead(REVISIONS), null, timeout)
        .thenCompose(
            outcome -> {
              if (outcome instanceof Outcome.Answered) {
                long left = timeout.minusNanos(nanoClock.getAsLong() - start).toMillis();
                return forward(read, session, Duration.ofMillis(Math.max(1, left)));
              }
              return outcome instanceof Outcome.Refused refusal
                      && refusal.reason() == Reason.UNAVAILABLE
                  ? refused("this node has not caught up since its start: " + refusal.detail())
                  : CompletableFuture.completedFuture(outcome);
            });
  }

  private CompletionStage<Outcome> forward(
      Operation operation, Request.@Nullable Stamp session, Duration timeout) {
    return forward(operation, session, timeout, false);
  }

  private CompletionStage<Outcome> forward(
      Operation operation, Request.@Nullable Stamp session, Duration timeout, boolean isCleanup) {
    long growth = Admission.possibleGrowth(operation);
    Optional<Outcome.Refused> refusal =
        Optional.ofNullable(handoff)
            .flatMap(RequestHandoff::refusal)
            .or(() -> ResultLimit.refusal(inputs, operation, session))
            .or(() -> admission.admit(operation, growth, this::submitBarrier));
    if (refusal.isPresent()) {
      events.publish(
          new NodeEvent.RequestsUnserved(
              config.self().name(), Map.of(refusal.get().reason(), 1), 0));
      return CompletableFuture.completedFuture(refusal.get());
    }
    long millis = Math.min(timeout.toMillis(), config.timing().requestTimeoutMax().toMillis());
    Request request = new Request(0, operation, session, millis);
    CompletableFuture<Outcome> outcome;
    if (handoff == null) {
      outcome = new CompletableFuture<>();
      enqueue(request, isCleanup, growth, done -> answers.execute(() -> outcome.complete(done)));
    } else {
      outcome = handoff.send(request, caller -> enqueue(request, isCleanup, growth, caller));
    }
    // A retried command in a client session may be answered by a lagging replica.
    if (inputs.access().hasBeenCurrent() || session != null) {
      return outcome;
    }
    return outcome.thenApply(
        done -> {
          if (done instanceof Outcome.Answered || done instanceof Outcome.Written) {
            confirmation.publishIfChanged(inputs.access().confirmedNow());
          }
          return done;
        });
  }

  private void enqueue(Request request, boolean isCleanup, long growth, Consumer<Outcome> caller) {
    Consumer<Outcome> ended =
        done -> {
          admission.ended(growth, done);
          caller.accept(done);
        };
    if (!inputs.queue().offer(new RequestQueue.Call(request, ended, isCleanup))) {
      NodeSummary view = inputs.summary().get();
      String why =
          !view.membership().kind().hasCluster() && view.live()
              ? MemberAdvice.problem(view.membership()).orElseThrow()
              : "the gateway of this node is down; nothing was sent";
      ended.accept(new Outcome.Refused(Reason.UNAVAILABLE, why));
    }
  }

  /** Submits a command that follows this node's earlier writes, and reports if it was applied. */
  private CompletionStage<Boolean> submitBarrier() {
    Operation tick = new Operation.Write(new Command.Tick());
    return submitAsNode(tick, null, config.timing().requestTimeoutMax())
        .thenApply(Outcome.Written.class::isInstance);
  }

  private static CompletionStage<Outcome> refused(String why) {
    return CompletableFuture.completedFuture(new Outcome.Refused(Reason.UNAVAILABLE, why));
  }
}
