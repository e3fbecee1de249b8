package synod.store.gateway;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.internal.CommandKind;
import synod.model.internal.FeatureLevel;
import synod.model.internal.KvLimits;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.paxos.Ballot;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;
import synod.store.log.AppliedCommand;

/**
 * Serves the clients of one node. It validates their requests, sends their writes to the leader in
 * batches, retries them across leader changes, and replies with results from this node's learner.
 * Writes are handled by {@link WriteBatcher} and reads by {@link ReadBatcher}.
 *
 * <p>Each request is answered exactly once, within its timeout. A write is answered with {@link
 * Outcome.Refused} only if it was never sent, and a retried write is applied at most once.
 *
 * <p>Methods return the {@link GatewayEffect}s that the caller must carry out. If a method throws,
 * {@link #stop} returns the replies that it had already made.
 *
 * <p>Deterministic and not thread-safe. Time is passed in, as nanoseconds of any monotonic clock.
 */
public final class Gateway {
  /** Maximum timeout of a request. Longer timeouts are reduced to this value. */
  static final long MAX_TIMEOUT_MILLIS = 3_600_000;

  /**
   * Queries that are answered together, from one view of this node's replica.
   *
   * @param id increases within a gateway's incarnation; a retry has the same id and replaces the
   *     earlier attempt
   * @param minSlot the slot that the view must contain
   * @param minRevision the revision that the view must contain
   * @param deadline the time, on the gateway's clock, at which the answer is no longer needed
   */
  public record LocalRead(
      long incarnation,
      long id,
      long minSlot,
      long minRevision,
      long deadline,
      List<Query> queries) {
    public LocalRead {
      queries = List.copyOf(queries);
    }
  }

  private final int maxRequests;
  private final GatewayContext context;
  private final WriteBatcher writes;
  private final ReadBatcher reads;
  private final SpaceShortages shortages;
  private final Interest interest;

  private Optional<String> outOfSpace = Optional.empty();
  private int featureLevel = FeatureLevel.INITIAL;

  /**
   * @param incarnation a random positive value, new for each incarnation of this role
   * @param maxRequests the maximum number of unanswered requests; further requests are refused,
   *     except that lease renewals are refused only at twice this number
   */
  public Gateway(String node, long incarnation, int maxRequests, PaxosSettings settings) {
    this.maxRequests = maxRequests;
    context = new GatewayContext(incarnation, settings);
    writes = new WriteBatcher(context, node);
    reads = new ReadBatcher(context, node);
    shortages = new SpaceShortages(settings);
    interest = new Interest(context, node);
  }

  /** The number of requests that have not been answered yet. */
  public int inFlight() {
    return context.inFlight();
  }

  /** The number of requests that have not been sent yet. */
  public int waiting() {
    return writes.queued() + reads.queued();
  }

  /** Sets why writes that add data are refused for lack of space; empty if they are accepted. */
  public void outOfSpace(Optional<String> reason) {
    outOfSpace = reason;
  }

  /** Sets the cluster's {@link FeatureLevel}. Commands of a later version are refused. */
  public void featureLevel(int version) {
    featureLevel = version;
  }

  /**
   * Limits the writes in flight to two fifths of the smallest {@link PaxosSettings#bufferBytes} in
   * the cluster. Until the first call, this node's own setting applies.
   */
  public void limitInFlightBytes(int bufferBytes) {
    writes.limitInFlightBytes(bufferBytes);
  }

  // Requests

  /**
   * Accepts or refuses a request. Call {@link #flush} when no more requests are immediately
   * available.
   *
   * @param caller returned in a {@link GatewayEffect.Reply}, together with the outcome
   */
  public List<GatewayEffect> request(Consumer<Outcome> caller, Request request, long now) {
    Optional<Outcome> refusal =
        invalid(request)
            .or(() -> shortages.refusal(request.operation(), now))
            .or(() -> lackOfRoom(request));
    if (refusal.isPresent()) {
      return List.of(new GatewayEffect.Reply(caller, refusal.get()));
    }
    long deadline = deadline(shortages.timeoutMillis(request, now), now);
    switch (request.operation()) {
      case Operation.Write write ->
          writes.add(caller, deadline, write.command(), request.session());
      case Operation.LinearizableRead read -> {
        interest.clientWaits(now);
        reads.addLinearizable(caller, deadline, read.query());
      }
      case Operation.StaleRead read -> {
        interest.clientWaits(now);
        reads.addStale(caller, deadline, read.query(), read.minRevision(), now);
      }
    }
    return context.takeEffects();
  }

  /**
   * Like {@link #request}, for a write without a session that cleans up after a client, such as the
   * removal of a waiter from a lock's queue. Other clients depend on its effect, and nobody needs
   * its result. It is therefore sent even while this node's learner applies nothing, and it
   * overtakes the queued writes.
   */
  public List<GatewayEffect> cleanUp(Consumer<Outcome> caller, Request request, long now) {
    Optional<Outcome> refusal = invalid(request).or(() -> lackOfRoom(request));
    if (refusal.isPresent()) {
      return List.of(new GatewayEffect.Reply(caller, refusal.get()));
    }
    Command command = ((Operation.Write) request.operation()).command();
    writes.addCleanup(caller, deadline(request.timeoutMillis(), now), command);
    return context.takeEffects();
  }

  /** Notes that a client of this node waits for later revisions, as a watch does. */
  public List<GatewayEffect> watched(long now) {
    interest.watched(now);
    return context.takeEffects();
  }

  private static long deadline(long timeoutMillis, long now) {
    return now + Math.min(timeoutMillis, MAX_TIMEOUT_MILLIS) * 1_000_000;
  }

  private Optional<Outcome> invalid(Request request) {
    return problemWith(request).map(problem -> new Outcome.Refused(Reason.INVALID, problem));
  }

  private Optional<Outcome> lackOfRoom(Request request) {
    if (outOfSpace.isPresent()
        && request.operation() instanceof Operation.Write write
        && write.command().unwrap().addsData()) {
      return Optional.of(new Outcome.Refused(Reason.QUOTA_EXCEEDED, outOfSpace.get()));
    }
    // Renewals have a reserve, because a lease must not be lost to the load of other requests.
    boolean isRenewal =
        request.operation() instanceof Operation.Write write
            && write.command().unwrap() instanceof Command.RenewLeases;
    if (inFlight() >= (isRenewal ? 2L * maxRequests : maxRequests)) {
      return Optional.of(
          new Outcome.Refused(
              Reason.OVERLOADED, maxRequests + " requests are in flight at this node"));
    }
    return Optional.empty();
  }

  private Optional<String> problemWith(Request request) {
    if (request.timeoutMillis() <= 0) {
      return Optional.of("the timeout must be positive: " + request.timeoutMillis() + " ms");
    }
    if (request.operation() instanceof Operation.Write write) {
      return sessionProblem(write.command().unwrap(), request.session())
          .or(() -> KvLimits.check(write.command()))
          .or(() -> levelProblem(write.command().unwrap().kind()));
    }
    Query query = ((Operation.Read) request.operation()).query();
    return KvLimits.check(query);
  }

  /** A command must not enter the log while a member may run a release that does not know it. */
  private Optional<String> levelProblem(CommandKind kind) {
    return kind.featureLevel() <= featureLevel
        ? Optional.empty()
        : Optional.of(
            kind
                + " needs feature level "
                + kind.featureLevel()
                + ", but the cluster uses version "
                + featureLevel
                + ": upgrade all members, and run \"synod finalize\"");
  }

  private Optional<String> sessionProblem(Command command, Request.@Nullable Stamp stamp) {
    if (stamp == null) {
      return command instanceof Command.KeepAlive || command instanceof Command.CloseSession
          ? Optional.of("a session is kept alive or closed by a command of that session")
          : Optional.empty();
    }
    if (command instanceof Command.OpenSession) {
      return Optional.of("a session is opened without a session");
    }
    if (writes.isOwnSession(stamp.session())) {
      return Optional.of(
          "the session " + stamp.session() + " is this node's own: open another one");
    }
    // The state machine would take a later close for a retry of this command.
    if (stamp.sequence() == KvLimits.CLOSING_SEQUENCE
        && !(command instanceof Command.CloseSession)) {
      return Optional.of(
          "sequence " + stamp.sequence() + " is reserved for closing the session: use a lower one");
    }
    return KvLimits.checkSequence(stamp.sequence(), stamp.acknowledged());
  }

  /** Whether {@link #flush} would send anything. */
  public boolean wantsFlush(long now) {
    return (!context.leader.equals(Ballot.NONE) && writes.wantsFlush(now)) || reads.wantsFlush(now);
  }

  /** Sends queued requests, within the limits on messages in flight. */
  public List<GatewayEffect> flush(long now) {
    sendQueued(now);
    return context.takeEffects();
  }

  private void sendQueued(long now) {
    if (!context.leader.equals(Ballot.NONE)) {
      writes.flush(now);
    }
    reads.flush(now);
  }

  // Responses

  /** Handles a message from a proposer, an acceptor or this node's learner. */
  public List<GatewayEffect> receive(String from, Message.ForGateway message, long now) {
    switch (message) {
      case Message.Progress progress -> {
        interest.progressed(progress);
        reads.progressed(progress, now);
      }
      case Message.LastVote answer -> reads.lastVote(from, answer, now);
      case Message.Unasked statement -> reads.vouched(statement, now);
      case Message.ReadIndex index -> {
        if (index.incarnation() == context.incarnation) {
          reads.indexReceived(index.id(), index.slot());
        }
      }
      case Message.LeaderKnown known -> follow(known.leader(), now);
      case Message.NotLeader refusal -> follow(refusal.leader(), now);
      case Message.Unusable refusal -> {
        if (refusal.incarnation() == context.incarnation) {
          writes.refused(refusal.id(), refusal.problem());
        }
      }
      case Message.QuorumSpace quorum -> spaceReported(quorum, now);
      case Message.LearnerPaused _ -> {
        shortages.learnerPaused(now);
        refuseQueuedWrites(now);
      }
    }
    return context.takeEffects();
  }

  private void spaceReported(Message.QuorumSpace quorum, long now) {
    if (quorum.ballot().isBelow(context.leader)) {
      return;
    }
    shortages.quorumReported(quorum.hasSpace(), now);
    if (quorum.hasSpace()) {
      // The leader has dropped them, and leases count the time again, so renewals must not wait.
      writes.resubmitAll();
    } else {
      refuseQueuedWrites(now);
    }
  }

  private void refuseQueuedWrites(long now) {
    writes.refuseQueued(command -> shortages.refusal(new Operation.Write(command), now));
  }

  private void follow(Ballot ballot, long now) {
    if (ballot.isAbove(context.leader)) {
      context.leader = ballot;
      writes.resubmitAll();
      reads.leaderChanged(now);
      sendQueued(now);
    }
  }

  /** Handles the results of commands that this node's learner has applied, in log order. */
  public List<GatewayEffect> applied(List<AppliedCommand> results, long now) {
    writes.applied(results, now);
    return context.takeEffects();
  }

  /** Handles the answers to a {@link LocalRead}, in the order of its queries. */
  public List<GatewayEffect> answered(long id, List<Query.Answer> answers, long appliedSlot) {
    reads.answered(id, answers, appliedSlot);
    return context.takeEffects();
  }

  /** Fails a {@link LocalRead} that the local replica will never be able to answer. */
  public List<GatewayEffect> readRefused(long id, String reason) {
    reads.refused(id, reason);
    return context.takeEffects();
  }

  /**
   * Resubmits all in-flight commands after this gateway has missed results. Commands that were
   * already applied receive the results stored in their sessions.
   */
  public List<GatewayEffect> resultsLost() {
    writes.resubmitAll();
    return context.takeEffects();
  }

  /**
   * Resends the commands and queries in flight, because the restarted learner has lost track of
   * them.
   */
  public List<GatewayEffect> learnerRestarted() {
    writes.resubmitAll();
    reads.learnerRestarted();
    return context.takeEffects();
  }

  /**
   * Answers all pending requests, because this incarnation has ended. The gateway must not be used
   * afterwards.
   */
  public List<GatewayEffect> stop(String reason) {
    context.abandonAll(reason);
    return context.takeEffects();
  }

  // Timers

  /** The time at which {@link #tick} is next due, unless another event occurs first. */
  public long wakeUpAt() {
    return Math.min(context.nextDeadline(), Math.min(writes.wakeUpAt(), reads.wakeUpAt()));
  }

  /** Expires overdue requests, retries unanswered messages and keeps the session alive. */
  public List<GatewayEffect> tick(long now) {
    context.expireOverdue(now);
    reads.tick(now);
    int retried = writes.retry(now);
    if (retried > 0) {
      context.emit(new GatewayEffect.Retransmitted(retried));
    }
    writes.keepSessionAlive(now);
    sendQueued(now);
    return context.takeEffects();
  }
}
