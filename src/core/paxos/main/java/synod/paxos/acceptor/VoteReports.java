package synod.paxos.acceptor;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import synod.paxos.Effect;
import synod.paxos.Entry;
import synod.paxos.Message;

/**
 * Tracks which votes an acceptor has stored, for the learners that count them ("Paxos Made Simple"
 * §2.3) and for reads.
 *
 * <p>Invariant: a vote has left the acceptor only if it is part of the durable state here.
 */
final class VoteReports {
  /** The votes as they are once the write with this ID is durable. */
  private record State(long write, long lastSlot, Message.Voted latest) {}

  private final Deque<State> writing = new ArrayDeque<>();
  private State durable;

  /** The last slot for which each learner waits. */
  private final Map<String, Long> awaited = new TreeMap<>();

  /**
   * @param lastSlot an upper bound on the slots of all earlier votes
   */
  VoteReports(long lastSlot) {
    durable = new State(0, lastSlot, Message.Voted.NONE);
  }

  /** The highest slot with a durable vote. Nobody can have counted a vote that is being written. */
  long lastSlot() {
    return durable.lastSlot;
  }

  /** The latest unbroken run of durable votes. */
  Message.Voted latest() {
    return durable.latest;
  }

  /**
   * Notes who waits for a slot.
   *
   * @return their reports if the vote has overtaken the request. They must leave only when all
   *     writes so far are durable
   */
  List<Effect.Deferrable> share(Message.ShareVotes request) {
    request.learners().forEach(learner -> awaited.merge(learner, request.slot(), Math::max));
    return cast().latest.upTo() >= request.slot() ? toAwaiting() : List.of();
  }

  /** Notes a vote, and returns the reports that must leave only when its write is durable. */
  List<Effect.Deferrable> voted(long write, Entry vote) {
    long lastSlot = Math.max(cast().lastSlot, vote.slot());
    writing.add(new State(write, lastSlot, cast().latest.then(Message.Voted.of(vote))));
    return toAwaiting();
  }

  void persisted(long write) {
    while (!writing.isEmpty() && writing.peek().write <= write) {
      durable = writing.remove();
    }
  }

  private State cast() {
    return writing.isEmpty() ? durable : writing.getLast();
  }

  private List<Effect.Deferrable> toAwaiting() {
    if (awaited.isEmpty()) {
      return List.of();
    }
    Message.Voted run = cast().latest;
    List<Effect.Deferrable> reports = new ArrayList<>();
    awaited.keySet().forEach(learner -> reports.add(new Effect.ToLearner(learner, run)));
    awaited.values().removeIf(slot -> slot <= run.upTo());
    return reports;
  }
}
