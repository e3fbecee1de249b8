package synod.paxos.proposer;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.Quorums;
import synod.paxos.Role;

/**
 * Confirms leadership for batches of reads, so that linearizable reads need no slot in the log
 * (read index).
 *
 * <p>A round starts after its reads have arrived, has its own nonce, and counts only answers with
 * that nonce. It is confirmed when the acceptors that have promised no higher ballot intersect
 * every phase-1 quorum. No higher ballot can then have chosen anything before the round's last read
 * arrived. One round is in flight at a time; reads that arrive meanwhile share the next round.
 */
final class ReadRounds {
  private final Ballot ballot;
  private final Quorums quorums;

  private final Set<Reader> waiting = new LinkedHashSet<>();
  private final Set<Reader> confirming = new LinkedHashSet<>();

  /**
   * The acceptors that acknowledged the current nonce and have not promised a ballot above the
   * leader's.
   */
  private final Set<String> confirmedBy = new HashSet<>();

  private long nonce;
  private long readIndex;
  private long repeatAt;

  private record Reader(String gateway, long incarnation, long id) {}

  ReadRounds(Ballot ballot, Quorums quorums) {
    this.ballot = ballot;
    this.quorums = quorums;
  }

  void request(String gateway, Message.ReadIndexRequest request) {
    waiting.add(new Reader(gateway, request.incarnation(), request.id()));
  }

  boolean wantsRound() {
    return confirming.isEmpty() && !waiting.isEmpty();
  }

  boolean isInFlight() {
    return !confirming.isEmpty();
  }

  long repeatAt() {
    return repeatAt;
  }

  /**
   * Starts a round that confirms leadership for the waiting reads.
   *
   * @param chosenUpTo the slot up to which all slots are chosen; at least the highest slot that the
   *     promises reported
   */
  List<Effect> start(long newNonce, long chosenUpTo, long repeatRoundAt) {
    confirming.addAll(waiting);
    waiting.clear();
    confirmedBy.clear();
    nonce = newNonce;
    readIndex = chosenUpTo;
    return repeat(repeatRoundAt);
  }

  /** Resends the current round's heartbeat to the acceptors that have not answered. */
  List<Effect> repeat(long repeatRoundAt) {
    repeatAt = repeatRoundAt;
    List<Effect> questions = new ArrayList<>();
    for (String acceptor : quorums.acceptors()) {
      if (!confirmedBy.contains(acceptor)) {
        questions.add(
            new Effect.Send(acceptor, Role.ACCEPTOR, new Message.Heartbeat(ballot, nonce)));
      }
    }
    return questions;
  }

  /** Counts an acknowledgment, and returns the read index replies if it confirms the round. */
  List<Effect.Send> acknowledge(String acceptor, Message.HeartbeatAck ack) {
    if (confirming.isEmpty() || ack.nonce() != nonce || ack.promised().isAbove(ballot)) {
      return List.of();
    }
    confirmedBy.add(acceptor);
    if (!quorums.blocksPhase1(confirmedBy)) {
      return List.of();
    }
    List<Effect.Send> answers = new ArrayList<>();
    for (Reader reader : confirming) {
      answers.add(
          new Effect.Send(
              reader.gateway(),
              Role.GATEWAY,
              new Message.ReadIndex(reader.incarnation(), reader.id(), readIndex)));
    }
    confirming.clear();
    return answers;
  }
}
