package synod.simulation.explore;

import static synod.simulation.explore.world.Worlds.CONTESTED_CHANGE;
import static synod.simulation.explore.world.Worlds.FALLBACK;
import static synod.simulation.explore.world.Worlds.FOLLOWER_FIRST;
import static synod.simulation.explore.world.Worlds.SILENT_ACCEPTOR;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.Effect;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.paxos.ValueInspector;
import synod.simulation.explore.world.Messages;
import synod.simulation.explore.world.Mutant;
import synod.simulation.explore.world.World;
import synod.simulation.explore.world.World.Option;

/**
 * The classic Paxos bugs that the model checker must find.
 *
 * @param world a small model that exposes the bug
 * @param steps the length of the shortest path that violates any rule
 * @param rule the rule that this path violates
 * @param stepsToHarm the length of the shortest path on which two values are chosen for one slot; 0
 *     if the cores' own invariant checks or the limits of the given world prevent this outcome
 */
record Mutants(String name, World world, Mutant mutant, int steps, String rule, int stepsToHarm) {
  private static final World DUEL = World.of("duel", 1, 2, 1);
  private static final World SLOW =
      World.of("slow-disks", 1, 1, 1, Option.SLOW_WRITES).crashes(1, 0);
  private static final World VOTES = World.of("votes", 1, 1, 1, Option.VOTES);
  private static final World PARTS = World.of("parts", 2, 1, 1, Option.PARTS);

  private static final World MOVED =
      World.of("moved", 2, 1, 1, Option.CHANGE, Option.CHANGE_OF_ALL);

  private static final String AHEAD = "messages depend only on durable state";
  private static final String BACK = "the disk never goes back";
  private static final String ONE = "one value per slot";
  private static final String LEADS = "leaders have their promises";
  private static final String ENDS = "a change ends its epoch";
  private static final String CALLS = "what a proposer calls chosen is chosen";
  private static final String COVERS = "a read index covers every applied slot";

  /** The bugs that are found quickly enough for every test run. */
  static final List<Mutants> SMALL =
      List.of(
          new Mutants("replies before they are durable", SLOW, new EarlyReplies(), 3, AHEAD, 19),
          new Mutants("a forgotten round", DUEL, new ForgottenRound(), 3, BACK, 17),
          new Mutants("the value of the lowest ballot", DUEL, new LowestBallot(), 17, ONE, 17),
          new Mutants(
              "an accept that doesn't raise the promise",
              DUEL,
              new AcceptWithoutPromise(),
              5,
              BACK,
              0),
          new Mutants(
              "promises counted twice", DUEL, new CountsTwice(Message.Promise.class), 3, LEADS, 10),
          new Mutants(
              "votes counted twice", VOTES, new CountsTwice(Message.Accepted.class), 6, CALLS, 0),
          new Mutants(
              "a part of a promise for the whole", PARTS, new PartForTheWhole(), 10, LEADS, 13),
          new Mutants("a promise of an earlier ballot", DUEL, new MixesBallots(), 5, LEADS, 12),
          new Mutants("a proposal after a change", MOVED, new NoEnd(), 8, ENDS, 13));

  /** The bugs that need learners and reads. They are found within seconds. */
  static final List<Mutants> LEARNING =
      List.of(
          new Mutants(
              "a read quorum that is too small",
              FOLLOWER_FIRST,
              new CountsTwice(Message.LastVote.class),
              3,
              COVERS,
              0),
          new Mutants(
              "a statement despite a higher promise",
              SILENT_ACCEPTOR,
              new IgnoresPromises(),
              9,
              COVERS,
              0),
          new Mutants(
              "a statement that omits a proposal",
              SILENT_ACCEPTOR,
              new OmitsProposal(),
              3,
              COVERS,
              0),
          new Mutants(
              "a read index before its slot is chosen", FALLBACK, new EarlyIndex(), 9, COVERS, 0),
          new Mutants(
              "votes of different ballots counted together",
              FOLLOWER_FIRST,
              new SharesAcrossBallots(),
              6,
              "a learner applies only chosen values",
              0));

  /** The bugs that are found only after millions of states. */
  static final List<Mutants> LARGE =
      List.of(
          new Mutants(
              "a change that always prevails",
              CONTESTED_CHANGE,
              new OmitsOneOfTwo(false),
              17,
              ENDS,
              0),
          new Mutants(
              "a change that always yields",
              CONTESTED_CHANGE,
              new OmitsOneOfTwo(true),
              17,
              ONE,
              17));

  static final List<Mutants> ALL = Stream.of(SMALL, LEARNING, LARGE).flatMap(List::stream).toList();

  @Override
  public String toString() {
    return name;
  }

  /** A gateway trusts a leader's statement, whatever the acceptors have promised since. */
  private static final class IgnoresPromises implements Mutant {
    @Override
    public void deliver(String from, Message message, Ballot at, BiConsumer<String, Message> core) {
      core.accept(
          from,
          message instanceof Message.LastVote vote
              ? new Message.LastVote(vote.nonce(), vote.epoch(), vote.slot(), Ballot.NONE)
              : message);
    }
  }

  /** A leader's statement omits the last slot that it has proposed to a silent acceptor. */
  private static final class OmitsProposal implements Mutant {
    @Override
    public void deliver(String from, Message message, Ballot at, BiConsumer<String, Message> core) {
      core.accept(
          from,
          message instanceof Message.Unasked said
              ? new Message.Unasked(said.nonce(), said.ballot(), said.acceptor(), said.slot() - 1)
              : message);
    }
  }

  /** The first leader, which has no writes, answers a read as soon as it proposes a slot for it. */
  private static final class EarlyIndex implements Mutant {
    @Override
    public List<Effect> effects(List<Effect> effects) {
      List<Effect> changed = new ArrayList<>(effects);
      for (Effect effect : effects) {
        if (effect instanceof Effect.ToAcceptor send
            && send.message() instanceof Message.Accept accept
            && accept.ballot().proposer().equals("a")) {
          changed.add(new Effect.ToGateway("b", new Message.ReadIndex(0, 2, accept.slot())));
        }
      }
      return changed;
    }
  }

  /** A follower counts the votes for the second leader together with its own for the first. */
  private static final class SharesAcrossBallots implements Mutant {
    @Override
    public List<Effect> effects(List<Effect> effects) {
      return effects.stream().map(SharesAcrossBallots::withFirstBallot).toList();
    }

    private static Effect withFirstBallot(Effect effect) {
      return effect instanceof Effect.ToLearner send
              && send.message() instanceof Message.Voted votes
          ? new Effect.ToLearner(
              send.node(), new Message.Voted(new Ballot(1, "a", 0), votes.from(), votes.upTo()))
          : effect;
    }
  }

  /** Leaders treat a membership change as an ordinary value and keep proposing in later slots. */
  private static final class NoEnd implements Mutant {
    @Override
    public ValueInspector values() {
      return (value, epoch) -> false;
    }
  }

  /**
   * If a promise reports a change and a later vote, the leader always omits the same one of them,
   * although their ballots should decide.
   */
  private record OmitsOneOfTwo(boolean omitsChange) implements Mutant {
    @Override
    public void deliver(String from, Message message, Ballot at, BiConsumer<String, Message> core) {
      if (message instanceof Message.Promise promise
          && promise.entries().size() == 2
          && World.endsEpoch(promise.entries().get(0).value(), promise.ballot().epoch())) {
        List<Entry> kept = List.of(promise.entries().get(omitsChange ? 1 : 0));
        core.accept(
            from,
            new Message.Promise(
                promise.ballot(), promise.from(), kept, promise.next(), promise.trimmedBelow()));
      } else {
        core.accept(from, message);
      }
    }
  }

  /** Promises and votes are sent before they are durable. */
  private static final class EarlyReplies implements Mutant {
    @Override
    public List<Effect> effects(List<Effect> effects) {
      List<Effect> changed = new ArrayList<>();
      for (Effect effect : effects) {
        if (effect instanceof Effect.Persist write && !isRound(write)) {
          changed.addAll(write.release());
          changed.add(new Effect.Persist(write.id(), write.records(), List.of()));
        } else {
          changed.add(effect);
        }
      }
      return changed;
    }

    private static boolean isRound(Effect.Persist write) {
      return write.records().stream().anyMatch(DurableRecord.Round.class::isInstance);
    }
  }

  /** A proposer forgets its round number when it restarts, and reuses that round. */
  private static final class ForgottenRound implements Mutant {
    @Override
    public long roundFound(long round) {
      return 0;
    }
  }

  /** Phase 1 adopts the value with the lowest ballot instead of the highest. */
  private static final class LowestBallot implements Mutant {
    @Override
    public void deliver(String from, Message message, Ballot at, BiConsumer<String, Message> core) {
      if (message instanceof Message.Promise promise) {
        Ballot mine = promise.ballot();
        List<Entry> turned = new ArrayList<>();
        for (Entry entry : promise.entries()) {
          turned.add(new Entry(entry.slot(), upsideDown(entry.ballot(), mine), entry.value()));
        }
        core.accept(
            from,
            new Message.Promise(
                mine, promise.from(), turned, promise.next(), promise.trimmedBelow()));
      } else {
        core.accept(from, message);
      }
    }

    /** Reverses the order of the ballots below {@code highest}. */
    private static Ballot upsideDown(Ballot ballot, Ballot highest) {
      int rank = 2 * (int) highest.round() - Messages.rank(ballot);
      return new Ballot(highest.round() - 1, "", rank);
    }
  }

  /**
   * An acceptor accepts a value at a ballot higher than its promised ballot, but does not raise the
   * promised ballot.
   */
  private static final class AcceptWithoutPromise implements Mutant {
    @Override
    public List<Effect> effects(List<Effect> effects) {
      return effects.stream().map(AcceptWithoutPromise::withoutPromise).toList();
    }

    private static Effect withoutPromise(Effect effect) {
      if (effect instanceof Effect.Persist write
          && write.records().stream().anyMatch(DurableRecord.Accepted.class::isInstance)) {
        List<DurableRecord> records =
            write.records().stream().filter(DurableRecord.Accepted.class::isInstance).toList();
        return new Effect.Persist(write.id(), records, write.release());
      }
      return effect;
    }

    @Override
    public boolean rereadsDisk() {
      return true;
    }
  }

  /** One acceptor's response is also counted for another acceptor. */
  private record CountsTwice(Class<? extends Message> kind) implements Mutant {
    @Override
    public void deliver(String from, Message message, Ballot at, BiConsumer<String, Message> core) {
      core.accept(from, message);
      if (kind.isInstance(message)) {
        int next = World.ACCEPTORS.indexOf(from) + 1;
        core.accept(World.ACCEPTORS.get(next % World.USUAL_ACCEPTORS), message);
      }
    }
  }

  /** The first part of a multi-part promise is treated as the complete promise. */
  private static final class PartForTheWhole implements Mutant {
    @Override
    public void deliver(String from, Message message, Ballot at, BiConsumer<String, Message> core) {
      core.accept(
          from,
          message instanceof Message.Promise part
              ? new Message.Promise(
                  part.ballot(), part.from(), part.entries(), 0, part.trimmedBelow())
              : message);
    }
  }

  /** A late promise for an earlier ballot is counted for the current ballot. */
  private static final class MixesBallots implements Mutant {
    @Override
    public void deliver(String from, Message message, Ballot at, BiConsumer<String, Message> core) {
      core.accept(
          from,
          message instanceof Message.Promise late
              ? new Message.Promise(
                  at, late.from(), late.entries(), late.next(), late.trimmedBelow())
              : message);
    }
  }
}
