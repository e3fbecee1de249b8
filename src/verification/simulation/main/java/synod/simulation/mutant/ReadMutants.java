package synod.simulation.mutant;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import synod.paxos.Ballot;
import synod.paxos.Configuration;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.ProtocolEvent;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.paxos.acceptor.AcceptorLog;
import synod.simulation.node.Mutant;
import synod.simulation.node.SimNode;
import synod.simulation.node.SimRole;
import synod.testsupport.WatchedReads;

/** Bugs in the questions and answers with which a gateway confirms its reads. */
final class ReadMutants {
  private ReadMutants() {}

  /** A gateway also counts an answer for a round that has not asked for it. */
  private abstract static class MixesNonces implements Mutant {
    /** The nonces of each incarnation of a gateway, in the order of their first use. */
    final Map<SimRole, List<Long>> nonces = new HashMap<>();

    /** Whether an answer with this nonce counts for the latest of a gateway's rounds. */
    abstract boolean counts(long nonce, List<Long> own);

    @Override
    public List<Effect> effects(SimNode node, Role role, List<Effect> effects) {
      for (Effect effect : effects) {
        if (effect instanceof Effect.Send send
            && send.message() instanceof Message.VotesQuery query
            && !noncesOf(node).contains(query.nonce())) {
          noncesOf(node).add(query.nonce());
        }
      }
      return effects;
    }

    @Override
    public void deliver(
        SimNode node, Role role, String from, Message message, BiConsumer<String, Message> core) {
      core.accept(from, message);
      List<Long> own = noncesOf(node);
      if (message instanceof Message.LastVote vote && !own.isEmpty() && counts(vote.nonce(), own)) {
        core.accept(
            from,
            new Message.LastVote(
                own.get(own.size() - 1), vote.epoch(), vote.slot(), vote.promised()));
      }
    }

    private List<Long> noncesOf(SimNode node) {
      return nonces.computeIfAbsent(node.instance(Role.GATEWAY), any -> new ArrayList<>());
    }
  }

  /** The nonce lacks the gateway's incarnation, so a restarted gateway uses its nonces again. */
  static final class ReusesNonces extends MixesNonces {
    @Override
    boolean counts(long nonce, List<Long> own) {
      return nonces.values().stream().anyMatch(used -> used.indexOf(nonce) == own.size() - 1);
    }
  }

  /** A gateway ignores the nonce, so any late answer counts for its latest round. */
  static final class MixesRoundsOfReads extends MixesNonces {
    @Override
    boolean counts(long nonce, List<Long> own) {
      return true;
    }
  }

  /** Reads join the round before theirs, whose questions were sent before they arrived. */
  static final class SharesAnEarlierBarrier extends MixesNonces {
    @Override
    boolean counts(long nonce, List<Long> own) {
      return own.size() > 1 && own.get(own.size() - 2) == nonce;
    }
  }

  /** A gateway's read quorum is one acceptor too small. */
  static final class AsksOneTooFew implements Mutant {
    @Override
    public void deliver(
        SimNode node, Role role, String from, Message message, BiConsumer<String, Message> core) {
      if (role == Role.GATEWAY
          && message instanceof Message.Progress progress
          && progress.configuration() != null
          && progress.configuration().quorums().readQuorum() > 1) {
        Configuration members = progress.configuration();
        Quorums real = members.quorums();
        Quorums lax = new Quorums(real.acceptors(), real.phase1(), real.phase2() + 1);
        core.accept(
            from,
            with(
                progress,
                new Configuration(
                    members.epoch(),
                    members.from(),
                    lax,
                    members.proposers(),
                    members.learners())));
      } else {
        core.accept(from, message);
      }
    }
  }

  /** A node that has joined later takes the current quorums for those of the founders. */
  static final class InventsQuorums implements Mutant {
    @Override
    public List<Effect> effects(SimNode node, Role role, List<Effect> effects) {
      return effects.stream().map(effect -> invent(node, effect)).toList();
    }

    private static Effect invent(SimNode node, Effect effect) {
      if (effect instanceof Effect.ToGateway send
          && send.message() instanceof Message.Progress progress
          && progress.configuration() != null
          && progress.configuration().knownQuorums().isEmpty()) {
        Configuration latest = node.view().members().configuration();
        return new Effect.ToGateway(
            send.node(),
            with(
                progress,
                new Configuration(0, 1, latest.quorums(), latest.proposers(), latest.learners())));
      }
      return effect;
    }
  }

  private static Message.Progress with(Message.Progress progress, Configuration members) {
    return new Message.Progress(progress.firstUnchosenSlot(), progress.chosenUpTo(), members);
  }

  /** A gateway counts the answers of another epoch. */
  static final class ReadsAcrossEpochs implements Mutant {
    @Override
    public void deliver(
        SimNode node, Role role, String from, Message message, BiConsumer<String, Message> core) {
      core.accept(
          from,
          message instanceof Message.LastVote vote
              ? new Message.LastVote(vote.nonce(), node.epoch(), vote.slot(), vote.promised())
              : message);
    }
  }

  /** A leader answers a read with a new slot before that slot is chosen. */
  static final class AnswersBeforeTheChoice implements Mutant {
    @Override
    public void deliver(
        SimNode node, Role role, String from, Message message, BiConsumer<String, Message> core) {
      core.accept(from, message);
      if (message instanceof Message.ReadIndexRequest request && node.isLeading()) {
        long slot = node.disk().acceptorLog().lastSlot() + 1;
        Message.ReadIndex index = new Message.ReadIndex(request.incarnation(), request.id(), slot);
        node.proposer().orElseThrow().execute(List.of(new Effect.ToGateway(from, index)));
      }
    }
  }

  /** A gateway never turns to the leader, although the acceptors' answers do not suffice. */
  static final class NeverFallsBack implements Mutant {
    @Override
    public List<Effect> effects(SimNode node, Role role, List<Effect> effects) {
      return effects.stream()
          .filter(
              effect ->
                  !(effect instanceof Effect.Send send
                      && send.message() instanceof Message.ReadIndexRequest))
          .toList();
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

  /** An acceptor's answers omit the votes that it has cast before its start. */
  static final class ReportsOnlyNewVotes implements Mutant {
    private final Set<SimRole> haveVoted = new HashSet<>();

    @Override
    public List<Effect> effects(SimNode node, Role role, List<Effect> effects) {
      if (effects.stream().anyMatch(Effect.Persist.class::isInstance)) {
        haveVoted.add(node.instance(role));
      }
      return haveVoted.contains(node.instance(role))
          ? effects
          : effects.stream().map(effect -> withoutVotes(node, effect)).toList();
    }

    private static Effect withoutVotes(SimNode node, Effect effect) {
      long recorded = node.disk().acceptorLog().chosenUpTo();
      return effect instanceof Effect.Send send && send.message() instanceof Message.LastVote vote
          ? new Effect.ToGateway(
              send.node(),
              new Message.LastVote(vote.nonce(), vote.epoch(), recorded, vote.promised()))
          : effect;
    }
  }

  /** A disk answers reads although it may be an older copy. */
  static class AnswersInDoubt implements Mutant {
    @Override
    public boolean sendsAnyway(Message message) {
      return message instanceof Message.LastVote;
    }
  }

  /** An acceptor answers reads from its votes alone. */
  static final class AnswersWithoutItsLearner implements Mutant {
    @Override
    public AcceptorLog acceptorLog(AcceptorLog log) {
      return new WatchedReads(log, () -> {}) {
        @Override
        public long chosenUpTo() {
          return 0;
        }
      };
    }
  }

  /** An acceptor answers reads even if its disk is being checked, or has no vote. */
  static final class ConfirmsWithoutAVote extends AnswersInDoubt {
    @Override
    public void deliver(
        SimNode node, Role role, String from, Message message, BiConsumer<String, Message> core) {
      if (message instanceof Message.VotesQuery query) {
        long last = node.disk().acceptorLog().lastSlot();
        Ballot promised = node.disk().acceptorLog().promised();
        node.send(
            new Effect.ToGateway(
                from, new Message.LastVote(query.nonce(), node.epoch(), last, promised)));
      } else {
        core.accept(from, message);
      }
    }
  }

  /** A gateway believes a leader's statement although an acceptor has promised a higher ballot. */
  static final class IgnoresHigherPromises implements Mutant {
    @Override
    public void deliver(
        SimNode node, Role role, String from, Message message, BiConsumer<String, Message> core) {
      core.accept(
          from,
          message instanceof Message.LastVote vote
              ? new Message.LastVote(vote.nonce(), vote.epoch(), vote.slot(), Ballot.NONE)
              : message);
    }
  }

  /** A leader's statement about a silent acceptor names too low a slot. */
  private abstract static class Understates implements Mutant {
    /** Notes an effect of a proposer. */
    abstract void note(Effect effect);

    abstract long slotOf(Message.Unasked statement);

    @Override
    public List<Effect> effects(SimNode node, Role role, List<Effect> effects) {
      effects.forEach(this::note);
      return effects.stream().map(this::lower).toList();
    }

    private Effect lower(Effect effect) {
      return effect instanceof Effect.Send send && send.message() instanceof Message.Unasked said
          ? new Effect.ToGateway(
              send.node(),
              new Message.Unasked(said.nonce(), said.ballot(), said.acceptor(), slotOf(said)))
          : effect;
    }
  }

  /** The statement omits the slots that the leader has proposed before the acceptor fell silent. */
  static final class VouchesForAskedSlots extends Understates {
    private long recovered;

    @Override
    void note(Effect effect) {
      if (effect instanceof Effect.Publish publish
          && publish.event() instanceof ProtocolEvent.LeaderElected elected) {
        recovered = elected.recoverUpTo();
      }
    }

    @Override
    long slotOf(Message.Unasked statement) {
      return recovered;
    }
  }

  /** The statement omits the slots that earlier leaders have chosen. */
  static final class VouchesForEarlierBallots extends Understates {
    private record Asked(Ballot ballot, String acceptor) {}

    private final Map<Asked, Long> askedUpTo = new HashMap<>();

    @Override
    void note(Effect effect) {
      if (effect instanceof Effect.Send send && send.message() instanceof Message.Accept accept) {
        askedUpTo.merge(new Asked(accept.ballot(), send.node()), accept.slot(), Math::max);
      }
    }

    @Override
    long slotOf(Message.Unasked statement) {
      return askedUpTo.getOrDefault(new Asked(statement.ballot(), statement.acceptor()), 0L);
    }
  }
}
