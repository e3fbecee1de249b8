package synod.sim.mutant;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.sim.node.Mutant;
import synod.sim.node.SimNode;

/** Bugs in the nonces of reads, and in the answers that acceptors give unasked. */
final class ReadMutants {
  private ReadMutants() {}

  /** The nonce lacks the gateway's incarnation, so a restarted gateway uses its nonces again. */
  static final class ReusesNonces implements Mutant {
    private final Map<Long, Long> idOfNonce = new HashMap<>();
    private final Map<Long, Long> latestNonceOfId = new HashMap<>();

    @Override
    public void deliver(
        SimNode node, Role role, String from, Message message, BiConsumer<String, Message> core) {
      core.accept(from, message);
      if (message instanceof Message.ReadIndexRequest request) {
        idOfNonce.put(request.nonce(), request.id());
        latestNonceOfId.put(request.id(), request.nonce());
      } else if (message instanceof Message.HeartbeatAck ack && ack.confirmsReads()) {
        long same = latestNonceOfId.get(idOfNonce.get(ack.nonce()));
        core.accept(from, new Message.HeartbeatAck(ack.ballot(), same, ack.promised()));
      }
    }
  }

  /** An acceptor that is low on disk space withholds its votes, so a recovery cannot finish. */
  static final class WithholdsVotesOnFullDisks implements Mutant {
    @Override
    public void deliver(
        SimNode node, Role role, String from, Message message, BiConsumer<String, Message> core) {
      if (!(message instanceof Message.Accept && node.isSpaceLow())) {
        core.accept(from, message);
      }
    }
  }

  /** The read index is the last slot that the leader has announced as chosen. */
  static class ForgetsSharedVotes implements Mutant {
    private final Map<String, Long> indexes = new HashMap<>();

    /** Returns the slot to which a leader's message raises its read index, or 0. */
    long covers(Message message) {
      return message instanceof Message.Chosen notice ? notice.upTo() : 0;
    }

    @Override
    public List<Effect> effects(SimNode node, Role role, List<Effect> effects) {
      List<Effect> changed = new ArrayList<>(effects);
      changed.replaceAll(effect -> effect instanceof Effect.Send send ? lower(node, send) : effect);
      return changed;
    }

    private Effect lower(SimNode node, Effect.Send send) {
      long highest = indexes.merge(node.name(), covers(send.message()), Math::max);
      if (send.message() instanceof Message.ReadIndex index) {
        long slot = Math.min(index.slot(), highest);
        return new Effect.ToGateway(
            send.node(), new Message.ReadIndex(index.incarnation(), index.id(), slot));
      }
      return send;
    }
  }

  /**
   * The read index is the maximum of the chosen and the shared slot. That is too low if the
   * leader's learner has fetched the shared slot, and has then applied the chosen slots after it.
   */
  static final class StopsAtTheSharedSlot extends ForgetsSharedVotes {
    @Override
    long covers(Message message) {
      return message instanceof Message.LeaderVoted votes ? votes.upTo() : super.covers(message);
    }
  }

  /** An acceptor confirms its own node's reads even if its disk has no vote. */
  static final class ConfirmsWithoutAVote implements Mutant {
    @Override
    public void deliver(
        SimNode node, Role role, String from, Message message, BiConsumer<String, Message> core) {
      Ballot ballot = node.disk().acceptorLog().promised();
      if (role == Role.ACCEPTOR
          && message instanceof Message.ReadIndexRequest request
          && !ballot.equals(Ballot.NONE)) {
        node.send(
            new Effect.ToProposer(
                ballot.proposer(), new Message.HeartbeatAck(ballot, request.nonce(), ballot)));
      } else {
        core.accept(from, message);
      }
    }
  }

  /** A leader takes an unasked answer as evidence that the acceptor hears it. */
  static final class TakesReadsForContact implements Mutant {
    @Override
    public void deliver(
        SimNode node, Role role, String from, Message message, BiConsumer<String, Message> core) {
      core.accept(from, message);
      if (message instanceof Message.HeartbeatAck ack && ack.confirmsReads()) {
        core.accept(from, new Message.HeartbeatAck(ack.ballot(), 0, ack.promised()));
      }
    }
  }
}
