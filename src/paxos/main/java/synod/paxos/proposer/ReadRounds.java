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

  /** Invariant: acceptors that answered the current nonce with a promise not above the ballot. */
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
   * @param chosenUpTo every slot up to this one is chosen, and no slot that the promises reported
   *     is above it
   */
  List<Effect> start(long newNonce, long chosenUpTo, long repeatRoundAt) {
    confirming.addAll(waiting);
    waiting.clear();
    confirmedBy.clear();
    nonce = newNonce;
    readIndex = chosenUpTo;
    return repeat(repeatRoundAt);
  }

  /** The round's heartbeat, for the acceptors that haven't answered. */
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

  /**
   * @return the answers to the readers, if this confirms the round
   */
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
