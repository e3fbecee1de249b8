package synod.simulation.mutant;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import synod.membership.MembershipView;
import synod.model.internal.Command;
import synod.paxos.Configuration;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.paxos.ValueInspector;
import synod.paxos.acceptor.GatedAcceptor;
import synod.simulation.node.Epochs;
import synod.simulation.node.Mutant;
import synod.simulation.node.SimAcceptor;
import synod.simulation.node.SimNode;
import synod.store.backend.OrderedStore;
import synod.store.log.BatchCodec;
import synod.store.log.EntryCodec;
import synod.store.log.SessionCommand;
import synod.testsupport.ForwardingStore;

/** Bugs in membership changes, one class each. */
final class EpochMutants {
  private EpochMutants() {}

  /**
   * A leader keeps proposing in the slots after its own membership change, and counts the old
   * members' votes for those slots.
   */
  static final class ProposesAfterTheEnd implements Mutant {
    @Override
    public ValueInspector values(SimNode node) {
      return (value, epoch) -> false;
    }
  }

  /**
   * A new epoch begins without phase 1, as if its acceptors had already promised and had accepted
   * no values.
   */
  static final class AsksForNoPromises implements Mutant {
    @Override
    public void deliver(
        SimNode node, Role role, String from, Message message, BiConsumer<String, Message> core) {
      if (!(message instanceof Message.Prepare prepare) || prepare.ballot().epoch() == 0) {
        core.accept(from, message);
        return;
      }
      Message nothing = new Message.Promise(prepare.ballot(), prepare.from(), List.of(), 0, 1);
      SimNode leader = node.peer(prepare.ballot().proposer());
      for (String name : leader.configuration().quorums().acceptors()) {
        leader.here(() -> leader.proposer().ifPresent(instance -> instance.deliver(name, nothing)));
      }
    }
  }

  /** A node with an empty disk votes under the identity of its previous disk. */
  static final class AnyDiskVotes implements Mutant {
    @Override
    public boolean mayVote(SimNode node, MembershipView view) {
      return view.state().mayVote()
          || (view.appliedMembers() != null
              && view.appliedMembers().isVoter(node.name())
              && !view.hasVoterDisk());
    }
  }

  /** An acceptor responds to messages from epochs that its node has not yet entered. */
  static final class AnswersLaterEpochs implements Mutant {
    private final Map<String, Long> lastWrites = new HashMap<>();

    @Override
    public List<Effect> effects(SimNode node, Role role, List<Effect> effects) {
      for (Effect effect : effects) {
        if (role == Role.ACCEPTOR && effect instanceof Effect.Persist write) {
          lastWrites.put(node.name() + node.acceptor().orElseThrow().number, write.id());
        }
      }
      return effects;
    }

    @Override
    public void deliver(
        SimNode node, Role role, String from, Message message, BiConsumer<String, Message> core) {
      long epoch = role == Role.ACCEPTOR ? epochOf(message, node.epoch()) : node.epoch();
      SimAcceptor instance = node.acceptor().orElse(null);
      Epochs epochs = node.sim().epochs();
      if (epoch <= node.epoch()
          || instance.isWriting()
          || node.disk().acceptorLog().promised().epoch() > epoch
          || !epochs.members(epoch).isVoterDisk(node.name(), node.disk().id())) {
        core.accept(from, message);
        return;
      }
      GatedAcceptor other =
          new GatedAcceptor(
              node.name(),
              epochs.of(epoch),
              true,
              node.sim().swarm().settings(),
              node.disk().acceptorLog(),
              node.now());
      long lastWrite = lastWrites.getOrDefault(node.name() + instance.number, 0L);
      List<Effect> effects = new ArrayList<>();
      for (Effect effect : other.receive(from, (Message.ForAcceptor) message, node.now())) {
        effects.add(
            effect instanceof Effect.Persist write
                ? new Effect.Persist(lastWrite, write.records(), write.release())
                : effect);
      }
      instance.execute(effects);
    }

    /**
     * Reloads the acceptor's state from disk, including what another acceptor instance has written.
     */
    @Override
    public void written(SimNode node) {
      node.acceptor().filter(instance -> !instance.isWriting()).ifPresent(SimAcceptor::recover);
    }

    private static long epochOf(Message message, long otherwise) {
      if (message instanceof Message.Prepare prepare) {
        return prepare.ballot().epoch();
      } else if (message instanceof Message.Accept accept) {
        return accept.ballot().epoch();
      }
      return otherwise;
    }
  }

  /** A learner does not flush its state, so it enters an epoch before that state is durable. */
  static final class EntersBeforeTheDisk implements Mutant {
    @Override
    public OrderedStore store(SimNode node, OrderedStore store) {
      return new ForwardingStore(store) {
        @Override
        public void flush() {}
      };
    }
  }

  /**
   * Progress reports from learners in a later epoch are counted when deciding how far to trim the
   * log.
   */
  static final class CountsLaterReports implements Mutant {
    @Override
    public void deliver(
        SimNode node, Role role, String from, Message message, BiConsumer<String, Message> core) {
      core.accept(
          from,
          message instanceof Message.Durable durable
              ? new Message.Durable(durable.slot(), Math.min(durable.epoch(), node.epoch()))
              : message);
    }
  }

  /**
   * A proposer combines its replica's current slot with a membership that was read from a slightly
   * older state of the replica.
   */
  static final class MixesMoments implements Mutant {
    private static final int REPORTS = 5;

    private final Map<String, Deque<Configuration>> before = new HashMap<>();

    @Override
    public void deliver(
        SimNode node, Role role, String from, Message message, BiConsumer<String, Message> core) {
      if (role == Role.PROPOSER
          && message instanceof Message.Progress here
          && here.configuration() != null) {
        Deque<Configuration> last =
            before.computeIfAbsent(
                node.name(),
                any -> new ArrayDeque<>(Collections.nCopies(REPORTS, here.configuration())));
        last.add(here.configuration());
        core.accept(
            from, new Message.Progress(here.firstUnchosenSlot(), here.chosenUpTo(), last.remove()));
      } else {
        core.accept(from, message);
      }
    }
  }

  /** A membership change is applied regardless of the epoch in which it is chosen. */
  static final class ChangesAnyEpoch implements Mutant {
    @Override
    public byte[] toApply(SimNode node, long slot, byte[] value) {
      if (EntryCodec.isNoOp(value) || value[0] == 1) {
        return value;
      }
      EntryCodec.Contents contents = EntryCodec.decode(value);
      List<byte[]> batches = new ArrayList<>();
      for (BatchCodec.Batch batch : contents.batches()) {
        List<SessionCommand> commands = new ArrayList<>();
        for (SessionCommand sent : batch.commands()) {
          commands.add(
              sent.command() instanceof Command.ChangeMembers change
                  ? new SessionCommand(
                      sent.tag(),
                      sent.session(),
                      sent.sequence(),
                      sent.acknowledged(),
                      new Command.ChangeMembers(node.epoch(), change.members()))
                  : sent);
        }
        batches.add(BatchCodec.encode(batch.incarnation(), batch.gateway(), commands));
      }
      return EntryCodec.encode(
          contents.timestampMillis(), contents.author(), contents.position(), batches);
    }
  }

  /** Only leaders notify other nodes that more slots are chosen. */
  static final class OnlyLeadersNotify implements Mutant {
    @Override
    public List<Effect> effects(SimNode node, Role role, List<Effect> effects) {
      return role == Role.PROPOSER
          ? effects
          : effects.stream().filter(effect -> !notifies(effect)).toList();
    }

    private static boolean notifies(Effect effect) {
      return effect instanceof Effect.Send send
          && send.role() == Role.LEARNER
          && send.message() instanceof Message.Progress;
    }
  }
}
