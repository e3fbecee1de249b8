package synod.store.gateway;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.function.Consumer;
import synod.model.request.Outcome;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;

/**
 * The state that a gateway's reads and writes share: the leader, the unanswered requests and the
 * effects of the current call.
 */
final class GatewayContext {
  /** The caller of the gateway's internal commands, which have no client waiting for a reply. */
  static final Consumer<Outcome> INTERNAL = outcome -> {};

  /** A request that the gateway has accepted. */
  abstract static class PendingRequest {
    final Consumer<Outcome> caller;
    final long deadline;

    /** Orders requests with equal deadlines; 0 for an internal command. */
    private long number;

    PendingRequest(Consumer<Outcome> caller, long deadline) {
      this.caller = caller;
      this.deadline = deadline;
    }

    /** Whether this request arrived before another. Internal commands precede all others. */
    final boolean precedes(PendingRequest other) {
      return number < other.number;
    }

    /** Completes the request with a timeout error and stops processing it. */
    abstract void expire();

    /** The outcome if the gateway stops before it has answered the request. */
    abstract Outcome abandoned(String reason);
  }

  final long incarnation;
  final PaxosSettings settings;

  /** The highest ballot of a known leader. */
  Ballot leader = Ballot.NONE;

  private long lastId;
  private long lastNumber;
  private final List<GatewayEffect> effects = new ArrayList<>();

  /** The clients' unanswered requests, earliest deadline first. */
  private final TreeSet<PendingRequest> unanswered =
      new TreeSet<>(
          Comparator.comparingLong((PendingRequest request) -> request.deadline)
              .thenComparingLong(request -> request.number));

  GatewayContext(long incarnation, PaxosSettings settings) {
    this.incarnation = incarnation;
    this.settings = settings;
  }

  /** Returns a command or message ID that is unique within the gateway's current incarnation. */
  long nextId() {
    return ++lastId;
  }

  void emit(GatewayEffect effect) {
    effects.add(effect);
  }

  /** Removes and returns the effects that have been emitted, in their order. */
  List<GatewayEffect> takeEffects() {
    List<GatewayEffect> taken = List.copyOf(effects);
    effects.clear();
    return taken;
  }

  void sendToLeader(Message.ForProposer message) {
    emit(new GatewayEffect.Send(new Effect.ToProposer(leader.proposer(), message)));
  }

  void add(PendingRequest request) {
    request.number = ++lastNumber;
    unanswered.add(request);
  }

  int inFlight() {
    return unanswered.size();
  }

  /** Replies to a request, unless it has already been answered or is internal. */
  void reply(PendingRequest request, Outcome outcome) {
    if (unanswered.remove(request)) {
      emit(new GatewayEffect.Reply(request.caller, outcome));
    }
  }

  /** The earliest deadline of a request; {@link Long#MAX_VALUE} if there are no requests. */
  long nextDeadline() {
    return unanswered.isEmpty() ? Long.MAX_VALUE : unanswered.first().deadline;
  }

  void abandonAll(String reason) {
    while (!unanswered.isEmpty()) {
      reply(unanswered.first(), unanswered.first().abandoned(reason));
    }
  }

  void expireOverdue(long now) {
    while (!unanswered.isEmpty() && unanswered.first().deadline <= now) {
      unanswered.first().expire();
    }
  }
}
