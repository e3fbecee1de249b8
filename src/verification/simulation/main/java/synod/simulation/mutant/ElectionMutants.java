package synod.simulation.mutant;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.ProtocolEvent;
import synod.paxos.Role;
import synod.paxos.acceptor.AcceptorLog;
import synod.simulation.node.Mutant;
import synod.simulation.node.SimNode;
import synod.simulation.node.SimProposer;
import synod.store.log.EntryCodec;
import synod.testsupport.WatchedReads;

/** Classic bugs in leader election, one class each. */
final class ElectionMutants {
  private ElectionMutants() {}

  /** A proposer that stops hearing from the leader campaigns without a pre-campaign. */
  static final class CampaignsUnasked implements Mutant {
    @Override
    public List<Effect> effects(SimNode node, Role role, List<Effect> effects) {
      for (Effect effect : effects) {
        if (effect instanceof Effect.Send send
            && send.message() instanceof Message.PreCampaign question) {
          Message yes = new Message.PreCampaignReply(question.nonce(), true, Ballot.NONE);
          node.here(
              () -> node.proposer().ifPresent(instance -> instance.deliver(send.node(), yes)));
        }
      }
      return effects;
    }
  }

  /**
   * An acceptor grants every pre-campaign, even while it is still receiving messages from the
   * leader.
   */
  static final class AlwaysMissesTheLeader implements Mutant {
    @Override
    public List<Effect> effects(SimNode node, Role role, List<Effect> effects) {
      List<Effect> changed = new ArrayList<>();
      for (Effect effect : effects) {
        if (effect instanceof Effect.Send send
            && send.message() instanceof Message.PreCampaignReply reply) {
          Message.ForProposer yes =
              new Message.PreCampaignReply(reply.nonce(), true, reply.promised());
          changed.add(new Effect.ToProposer(send.node(), yes));
        } else {
          changed.add(effect);
        }
      }
      return changed;
    }
  }

  /** A candidate starts a campaign even though its replica has a large replication lag. */
  static final class CampaignsFarBehind implements Mutant {
    @Override
    public void deliver(
        SimNode node, Role role, String from, Message message, BiConsumer<String, Message> core) {
      if (role == Role.PROPOSER && message instanceof Message.Progress progress) {
        if (from.equals(node.name())) {
          core.accept(
              from,
              new Message.Progress(progress.firstUnchosenSlot(), 0, progress.configuration()));
        }
      } else {
        core.accept(from, message);
      }
    }
  }

  /** A leader does not notice that its stopped learner has slots that all other learners lack. */
  static final class LeadsWithoutItsLearner implements Mutant {
    @Override
    public void deliver(
        SimNode node, Role role, String from, Message message, BiConsumer<String, Message> core) {
      if (role != Role.PROPOSER
          || !node.isLeading()
          || from.equals(node.name())
          || !(message instanceof Message.Progress)) {
        core.accept(from, message);
      }
    }
  }

  /** A leader keeps sending heartbeats although it receives no responses. */
  static final class LeadsDeaf implements Mutant {
    @Override
    public List<Effect> effects(SimNode node, Role role, List<Effect> effects) {
      for (Effect effect : effects) {
        if (effect instanceof Effect.Send send
            && send.role() == Role.ACCEPTOR
            && send.message() instanceof Message.Heartbeat beat) {
          // The forged ack counts as a response from the acceptor, but confirms no read round.
          Message ack = new Message.HeartbeatAck(beat.ballot(), 0, beat.ballot());
          node.here(
              () -> node.proposer().ifPresent(instance -> instance.deliver(send.node(), ack)));
        }
      }
      return effects;
    }
  }

  /**
   * A leader delays announcing a chosen slot until its next accept, except to learners that are
   * waiting for the slot. If the leader dies first or no more writes follow, the other learners
   * never learn the slot.
   */
  static final class NotifiesOnlyWithAccepts implements Mutant {
    @Override
    public List<Effect> effects(SimNode node, Role role, List<Effect> effects) {
      return role == Role.PROPOSER && effects.stream().noneMatch(NotifiesOnlyWithAccepts::hasReason)
          ? effects.stream().filter(effect -> !isNoticeToOthers(node, effect)).toList()
          : effects;
    }

    private static boolean hasReason(Effect effect) {
      return effect instanceof Effect.Send send
          && (send.message() instanceof Message.Accept
              || send.message() instanceof Message.ChosenHere
              || send.message() instanceof Message.ReadIndex);
    }

    private static boolean isNoticeToOthers(SimNode node, Effect effect) {
      return effect instanceof Effect.Send send
          && send.message() instanceof Message.Chosen
          && !send.node().equals(node.name());
    }
  }

  /**
   * A preempted proposer immediately starts a new campaign with a ballot above the one that
   * preempted it.
   */
  static final class DuelsForEver implements Mutant {
    @Override
    public List<Effect> effects(SimNode node, Role role, List<Effect> effects) {
      for (Effect effect : effects) {
        if (effect instanceof Effect.Publish publish
            && publish.event() instanceof ProtocolEvent.SteppedDown) {
          Ballot leader = node.proposer().orElseThrow().ballot();
          Effect.Send again = new Effect.ToProposer(node.name(), new Message.Handover(leader));
          node.here(() -> node.send(again));
        }
      }
      return effects;
    }
  }

  /** A new leader proposes a submission while its recovered slots are still open. */
  static final class ProposesDuringRecovery implements Mutant {
    private final Map<Ballot, Long> recoverUpTo = new HashMap<>();

    @Override
    public List<Effect> effects(SimNode node, Role role, List<Effect> effects) {
      for (Effect effect : effects) {
        if (effect instanceof Effect.Publish publish) {
          if (publish.event() instanceof ProtocolEvent.LeaderElected elected
              && elected.recoverUpTo() >= elected.from()) {
            recoverUpTo.put(elected.ballot(), elected.recoverUpTo());
          } else if (publish.event() instanceof ProtocolEvent.SlotChosen chosen) {
            recoverUpTo.remove(chosen.ballot());
          }
        }
      }
      return effects;
    }

    @Override
    public void deliver(
        SimNode node, Role role, String from, Message message, BiConsumer<String, Message> core) {
      if (message instanceof Message.Submit submit && node.isLeading()) {
        SimProposer leader = node.proposer().orElseThrow();
        Long last = recoverUpTo.remove(leader.ballot());
        if (last != null) {
          byte[] entry = EntryCodec.encode(Math.max(0, node.logTime()), List.of(submit.commands()));
          Message.Accept accept = new Message.Accept(leader.ballot(), last + 1, entry);
          leader.execute(
              leader.configuration().quorums().acceptors().stream()
                  .<Effect>map(acceptor -> new Effect.ToAcceptor(acceptor, accept))
                  .toList());
          return;
        }
      }
      core.accept(from, message);
    }
  }

  /** Every entry claims to be its leader's first, so the timestamp of a late entry counts. */
  static final class CountsLateTimestamps implements Mutant {
    @Override
    public Function<List<byte[]>, byte[]> clock(
        SimNode node, Function<List<byte[]>, byte[]> measured) {
      return batches -> {
        EntryCodec.Contents entry = EntryCodec.decode(measured.apply(batches));
        return EntryCodec.encode(entry.timestampMillis(), entry.author(), 0, batches);
      };
    }
  }

  /** An acceptor promises although its node has learned values that its votes lack. */
  static final class PromisesWithoutItsLearner implements Mutant {
    @Override
    public AcceptorLog acceptorLog(AcceptorLog log) {
      return new WatchedReads(log, () -> {}) {
        @Override
        public long learnedUpTo() {
          return 0;
        }
      };
    }
  }
}
