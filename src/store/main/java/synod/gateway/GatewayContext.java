package synod.gateway;

import java.util.Comparator;
import java.util.TreeSet;
import synod.model.request.Outcome;
import synod.paxos.Ballot;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;

/** The state that a gateway's reads and writes share: the leader and the unanswered requests. */
final class GatewayContext {
  /** The handle of the gateway's internal commands, which have no client waiting for a reply. */
  static final long INTERNAL = -1;

  /** A request that the gateway has accepted. */
  abstract static class Accepted {
    final long handle;
    final long deadline;

    Accepted(long handle, long deadline) {
      this.handle = handle;
      this.deadline = deadline;
    }

    /** Completes the request with a timeout error and stops processing it. */
    abstract void expire();
  }

  final long incarnation;
  final PaxosSettings settings;
  final Gateway.Output output;

  /** The highest ballot of a known leader. */
  Ballot leader = Ballot.NONE;

  private long lastId;

  /** The clients' unanswered requests, earliest deadline first. */
  private final TreeSet<Accepted> unanswered =
      new TreeSet<>(
          Comparator.comparingLong((Accepted request) -> request.deadline)
              .thenComparingLong(request -> request.handle));

  GatewayContext(long incarnation, PaxosSettings settings, Gateway.Output output) {
    this.incarnation = incarnation;
    this.settings = settings;
    this.output = output;
  }

  /** Returns a command or message ID that is unique within the gateway's current incarnation. */
  long nextId() {
    return ++lastId;
  }

  void sendToLeader(Message message) {
    output.send(leader.proposer(), message);
  }

  void add(Accepted request) {
    unanswered.add(request);
  }

  boolean isUnanswered(Accepted request) {
    return unanswered.contains(request);
  }

  int inFlight() {
    return unanswered.size();
  }

  /** Replies to a request, unless it has already been answered or is internal. */
  void reply(Accepted request, Outcome outcome) {
    if (unanswered.remove(request)) {
      output.reply(request.handle, outcome);
    }
  }

  /** The earliest deadline of a request; {@link Long#MAX_VALUE} if there are no requests. */
  long nextDeadline() {
    return unanswered.isEmpty() ? Long.MAX_VALUE : unanswered.first().deadline;
  }

  void expireOverdue(long now) {
    while (!unanswered.isEmpty() && unanswered.first().deadline <= now) {
      unanswered.first().expire();
    }
  }
}
