package synod.paxos.read;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import synod.paxos.Message;
import synod.paxos.Quorums;

/**
 * The answers for one batch of reads. All of them were given after the reads began, because no
 * other node knew the request's nonce before, and all of them concern one epoch.
 */
final class ReadRound {
  final Message.ReadIndexRequest request;

  /** When each acceptor was last asked. */
  final Map<String, Long> askedAt = new HashMap<>();

  /** The acceptors that were asked to report their next votes. */
  final Set<String> subscribed = new HashSet<>();

  /** When the unanswered questions are repeated, and all other acceptors are asked. */
  long askAllAt;

  /** When the request may next go to the leader. */
  long fallBackAt;

  private final Map<String, Message.LastVote> answers = new HashMap<>();
  private final Map<String, Message.Unasked> unasked = new HashMap<>();

  ReadRound(Message.ReadIndexRequest request, long now) {
    this.request = request;
    fallBackAt = now;
  }

  /** Forgets all answers, because they say nothing about the slots of another epoch. */
  void reset() {
    askedAt.clear();
    subscribed.clear();
    answers.clear();
    unasked.clear();
  }

  void answered(String acceptor, Message.LastVote answer) {
    answers.putIfAbsent(acceptor, answer);
  }

  void vouched(Message.Unasked statement) {
    unasked.put(statement.acceptor(), statement);
  }

  boolean awaits(String acceptor) {
    return askedAt.containsKey(acceptor) && !answers.containsKey(acceptor);
  }

  /** Returns the last slot for which an acceptor had voted; -1 if it has not answered. */
  long lastSlot(String acceptor) {
    Message.LastVote answer = answers.get(acceptor);
    return answer == null ? -1 : answer.slot();
  }

  /** Whether an acceptor has answered that it had no vote after a slot. */
  boolean confirms(String acceptor, long slot) {
    return lastSlot(acceptor) >= 0 && lastSlot(acceptor) <= slot;
  }

  /** Whether the answers alone show that the slot after the given one was not chosen. */
  boolean isConfirmed(long slot, Quorums quorums) {
    int confirming = 0;
    for (String acceptor : quorums.acceptors()) {
      confirming += confirms(acceptor, slot) ? 1 : 0;
    }
    return confirming >= quorums.readQuorum();
  }

  /**
   * Like {@link #isConfirmed}, but a leader may vouch for the acceptors that it has not asked to
   * vote. Its statement covers its own ballot and, through its phase 1, all lower ones. The answers
   * must show that no higher ballot had finished phase 1.
   */
  boolean isVouchedFor(long slot, Quorums quorums) {
    Set<String> confirming = new HashSet<>(answers.keySet());
    confirming.removeIf(acceptor -> !confirms(acceptor, slot));
    for (Message.Unasked statement : unasked.values()) {
      Set<String> following = new HashSet<>(answers.keySet());
      following.removeIf(acceptor -> hasPromisedAbove(acceptor, statement));
      if (statement.slot() <= slot && quorums.blocksPhase1(following)) {
        confirming.add(statement.acceptor());
      }
    }
    confirming.retainAll(quorums.acceptors());
    return confirming.size() >= quorums.readQuorum();
  }

  boolean hasStatements() {
    return !unasked.isEmpty();
  }

  private boolean hasPromisedAbove(String acceptor, Message.Unasked statement) {
    Message.LastVote answer = answers.get(acceptor);
    return answer == null || answer.promised().isAbove(statement.ballot());
  }
}
