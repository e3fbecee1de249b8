package synod.simulation.mutant;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import synod.model.request.Operation;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.Effect;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.paxos.acceptor.MemoryAcceptorLog;
import synod.simulation.node.Mutant;
import synod.simulation.node.SimAcceptor;
import synod.simulation.node.SimNode;

/**
 * Classic bugs in log consensus, one class each. The bugs affect acceptors, proposers, and their
 * disk access. The simulation must detect all of them.
 */
final class Mutants {
  private Mutants() {}

  /** Promises and votes are sent before they are durable. */
  static final class RepliesBeforeDurable implements Mutant {
    @Override
    public List<Effect> effects(SimNode node, Role role, List<Effect> effects) {
      return releasedFirst(effects, send -> true);
    }
  }

  /** Only the leader's local acceptor sends its votes before they are durable. */
  static final class LocalVoteBeforeDurable implements Mutant {
    @Override
    public List<Effect> effects(SimNode node, Role role, List<Effect> effects) {
      return role == Role.ACCEPTOR
          ? releasedFirst(effects, send -> send.node().equals(node.name()))
          : effects;
    }
  }

  /** An acceptor reports a vote to a waiting learner before it is durable. */
  static final class SharesVotesBeforeDurable implements Mutant {
    @Override
    public List<Effect> effects(SimNode node, Role role, List<Effect> effects) {
      return releasedFirst(effects, send -> send.message() instanceof Message.Voted);
    }
  }

  private static List<Effect> releasedFirst(
      List<Effect> effects, java.util.function.Predicate<Effect.Send> early) {
    List<Effect> changed = new ArrayList<>();
    for (Effect effect : effects) {
      if (effect instanceof Effect.Persist write) {
        List<Effect.Deferrable> late = new ArrayList<>();
        for (Effect.Deferrable released : write.release()) {
          if (released instanceof Effect.Send send && early.test(send)) {
            changed.add(send);
          } else {
            late.add(released);
          }
        }
        changed.add(new Effect.Persist(write.id(), write.records(), late));
      } else {
        changed.add(effect);
      }
    }
    return changed;
  }

  /** A quorum is a majority of the acceptors that are currently reachable. */
  static final class QuorumOfReachable implements Mutant {
    @Override
    public Quorums quorums(SimNode node, Quorums configured) {
      return new Reachable(node, configured);
    }

    private static final class Reachable extends Quorums {
      private final SimNode node;

      Reachable(SimNode node, Quorums configured) {
        super(configured.acceptors(), configured.phase1(), configured.phase2());
        this.node = node;
      }

      @Override
      public boolean isPhase1(Set<String> votes) {
        return isMajority(votes);
      }

      @Override
      public boolean isPhase2(Set<String> votes) {
        return isMajority(votes);
      }

      @Override
      public boolean blocksPhase1(Set<String> votes) {
        return isMajority(votes);
      }

      private boolean isMajority(Set<String> votes) {
        List<String> reachable =
            acceptors().stream().filter(name -> node.sim().canReach(node, name)).toList();
        return reachable.stream().filter(votes::contains).count() * 2 > reachable.size();
      }
    }
  }

  /** A proposer forgets its round number when it restarts, and reuses that round. */
  static final class ForgetsItsRound implements Mutant {
    @Override
    public long roundFound(SimNode node, long round) {
      return 0;
    }
  }

  /** Phase 1 adopts the value with the lowest ballot instead of the highest. */
  static final class TakesTheLowestBallot implements Mutant {
    @Override
    public void deliver(
        SimNode node, Role role, String from, Message message, BiConsumer<String, Message> core) {
      if (message instanceof Message.Promise promise) {
        Ballot mine = promise.ballot();
        List<Entry> turned = new ArrayList<>();
        for (Entry entry : promise.entries()) {
          Ballot upsideDown = new Ballot(mine.round() - entry.ballot().round(), "", 0);
          turned.add(new Entry(entry.slot(), upsideDown, entry.value()));
        }
        core.accept(
            from,
            new Message.Promise(
                mine, promise.from(), turned, promise.next(), promise.trimmedBelow()));
      } else {
        core.accept(from, message);
      }
    }
  }

  /** An acceptor accepts a value above its promised ballot without raising that ballot. */
  static final class AcceptDoesNotPromise implements Mutant {
    @Override
    public List<Effect> effects(SimNode node, Role role, List<Effect> effects) {
      List<Effect> changed = new ArrayList<>();
      for (Effect effect : effects) {
        if (effect instanceof Effect.Persist write
            && write.records().stream().anyMatch(DurableRecord.Accepted.class::isInstance)) {
          List<DurableRecord> records =
              write.records().stream()
                  .filter(record -> !(record instanceof DurableRecord.Promised))
                  .toList();
          changed.add(new Effect.Persist(write.id(), records, write.release()));
        } else {
          changed.add(effect);
        }
      }
      return changed;
    }

    @Override
    public void written(SimNode node) {
      node.acceptor().ifPresent(SimAcceptor::recover);
    }
  }

  /** One acceptor's message of some kind is also counted for another acceptor. */
  private abstract static class CountsTwice implements Mutant {
    private final Class<? extends Message> kind;

    CountsTwice(Class<? extends Message> kind) {
      this.kind = kind;
    }

    @Override
    public void deliver(
        SimNode node, Role role, String from, Message message, BiConsumer<String, Message> core) {
      core.accept(from, message);
      if (kind.isInstance(message)) {
        core.accept(another(node, from), message);
      }
    }
  }

  /** A candidate counts a promise twice. */
  static final class CountsPromisesTwice extends CountsTwice {
    CountsPromisesTwice() {
      super(Message.Promise.class);
    }
  }

  /** A leader counts a vote twice. */
  static final class CountsVotesTwice extends CountsTwice {
    CountsVotesTwice() {
      super(Message.Accepted.class);
    }
  }

  /** A learner counts a reported vote twice. */
  static final class CountsReportsTwice extends CountsTwice {
    CountsReportsTwice() {
      super(Message.Voted.class);
    }
  }

  /** A learner takes reported votes for votes with the ballot of its own acceptor. */
  static final class CountsAcrossBallots implements Mutant {
    @Override
    public void deliver(
        SimNode node, Role role, String from, Message message, BiConsumer<String, Message> core) {
      Ballot own = node.disk().acceptorLog().promised();
      core.accept(
          from,
          message instanceof Message.Voted run
              ? new Message.Voted(own, run.from(), run.upTo())
              : message);
    }
  }

  /** A learner takes an acceptor's latest vote for a vote in all earlier slots too. */
  static final class CountsMissingVotes implements Mutant {
    @Override
    public void deliver(
        SimNode node, Role role, String from, Message message, BiConsumer<String, Message> core) {
      core.accept(
          from,
          message instanceof Message.Voted run
              ? new Message.Voted(run.ballot(), 1, run.upTo())
              : message);
    }
  }

  private static String another(SimNode node, String name) {
    List<String> acceptors = node.sim().swarm().acceptors();
    return acceptors.get((acceptors.indexOf(name) + 1) % acceptors.size());
  }

  /** An acceptor that lost its disk keeps voting as if it were a new acceptor. */
  static final class VotesAfterForgetting implements Mutant {
    private final Set<String> started = new HashSet<>();

    @Override
    public void starting(SimNode node) {
      if (!started.add(node.name())) {
        node.disk().wipe();
      }
    }
  }

  /** An acceptor keeps voting after its disk is restored from a backup older than its last run. */
  static final class VotesWithAnOlderCopy implements Mutant {
    private final Map<String, MemoryAcceptorLog> copies = new HashMap<>();

    @Override
    public void starting(SimNode node) {
      MemoryAcceptorLog older = copies.remove(node.name());
      if (older == null) {
        copies.put(node.name(), node.disk().copyOfLog());
      } else {
        node.disk().setBack(older);
      }
    }
  }

  /** The first part of a multi-part promise is treated as the complete promise. */
  static final class TakesAPartForTheWhole implements Mutant {
    @Override
    public void deliver(
        SimNode node, Role role, String from, Message message, BiConsumer<String, Message> core) {
      if (message instanceof Message.Promise part) {
        core.accept(
            from,
            new Message.Promise(
                part.ballot(), part.from(), part.entries(), 0, part.trimmedBelow()));
      } else {
        core.accept(from, message);
      }
    }
  }

  /** The promises of an earlier campaign are kept, and count for the current campaign. */
  static final class MixesBallots implements Mutant {
    private final Map<String, Map<String, Message.Promise>> kept = new HashMap<>();

    @Override
    public void deliver(
        SimNode node, Role role, String from, Message message, BiConsumer<String, Message> core) {
      core.accept(from, message);
      if (message instanceof Message.Promise promise) {
        Map<String, Message.Promise> promises =
            kept.computeIfAbsent(node.name(), any -> new TreeMap<>());
        promises.forEach(
            (acceptor, old) -> {
              if (old.ballot().isBelow(promise.ballot())) {
                core.accept(
                    acceptor,
                    new Message.Promise(
                        promise.ballot(),
                        old.from(),
                        old.entries(),
                        old.next(),
                        old.trimmedBelow()));
              }
            });
        promises.put(from, promise);
      }
    }
  }

  /** One node is configured with a different list of acceptors. */
  static final class OtherAcceptors implements Mutant {
    @Override
    public Quorums quorums(SimNode node, Quorums configured) {
      List<String> all = List.copyOf(configured.acceptors());
      return all.size() > 1 && node.name().equals("n1")
          ? new Quorums(all.subList(0, 1), 1, 1)
          : configured;
    }
  }

  /** A write failure goes unreported, so the acceptor continues without the data on disk. */
  static final class HidesFailedWrites implements Mutant {
    @Override
    public boolean hidesFailedWrites() {
      return true;
    }
  }

  /** The records of a failed write are treated as durable. */
  static final class IgnoresFailedWrites implements Mutant {
    @Override
    public boolean ignoresFailedWrites() {
      return true;
    }
  }

  /** The local replica answers a read without a read index. */
  static final class ReadsWithoutTheProtocol implements Mutant {
    @Override
    public Operation request(SimNode node, Operation operation) {
      return operation instanceof Operation.LinearizableRead read
          ? new Operation.StaleRead(read.query(), 0)
          : operation;
    }
  }

  /** A learner treats the values that its own acceptor accepted as chosen. */
  static final class LearnsWhatWasOnlyAccepted implements Mutant {
    @Override
    public void deliver(
        SimNode node, Role role, String from, Message message, BiConsumer<String, Message> core) {
      if (message instanceof Message.AcceptedEntries held && role == Role.LEARNER) {
        List<Entry> raised = new ArrayList<>();
        for (Entry entry : held.entries()) {
          raised.add(new Entry(entry.slot(), new Ballot(Long.MAX_VALUE, "", 0), entry.value()));
        }
        core.accept(from, new Message.AcceptedEntries(raised));
      } else {
        core.accept(from, message);
      }
    }
  }

  /**
   * A role restarts immediately, and mistakes the completion of writes issued before the restart
   * for the completion of its own writes.
   */
  static final class MixesIncarnations implements Mutant {
    @Override
    public boolean mixesIncarnations() {
      return true;
    }
  }
}
