package synod.simulation.explore.world;

import java.util.Arrays;
import java.util.function.IntPredicate;
import synod.paxos.Message;

/**
 * Discards messages and votes that can no longer affect the outcome, so that states that differ
 * only in such items count as one.
 *
 * <p>A message is obsolete once its ballot is below the acceptor's durable promise or is no longer
 * the proposer's current ballot. The message then stays obsolete, because durable promises and a
 * proposer's ballots only increase (which is checked at every step). As a safeguard, each obsolete
 * message is delivered to the core and is discarded only if the core ignores it.
 */
final class ObsoleteStatePruner {
  private final RoleStateTables cast;
  private final Messages messages;

  ObsoleteStatePruner(RoleStateTables cast) {
    this.cast = cast;
    this.messages = cast.messages;
  }

  /** Discards the messages and votes that an acceptor's step has made obsolete. */
  void tidyAcceptor(GlobalState state, int moved) {
    for (int i = 0; i < state.blocks.length; i++) {
      AcceptorSubstate block = state.blocks[i];
      tidy(state, i, i == moved ? keepIn(state, i) : block.in(), i == moved);
    }
  }

  /** Discards the messages and votes that a proposer's step has made obsolete. */
  void tidyProposer(GlobalState state) {
    for (int i = 0; i < state.blocks.length; i++) {
      tidy(state, i, keepIn(state, i), true);
    }
  }

  private int[] keepIn(GlobalState state, int place) {
    AcceptorSubstate block = state.blocks[place];
    return keep(block.in(), message -> !isPastAcceptor(state, block, message));
  }

  private void tidy(GlobalState state, int place, int[] in, boolean withOut) {
    AcceptorSubstate block = state.blocks[place];
    int[] out =
        withOut
            ? keep(block.out(), message -> !isPastProposer(state, place, message))
            : block.out();
    int[] votes = keep(block.votes(), vote -> matters(state, vote));
    if (in != block.in() || out != block.out() || votes != block.votes()) {
      state.blocks[place] = new AcceptorSubstate(block.local(), in, out, votes);
    }
  }

  private boolean isPastAcceptor(GlobalState state, AcceptorSubstate block, int message) {
    int rank = messages.rank(message);
    int proposer = messages.proposer(message);
    if (cast.acceptor(block).rank() <= rank) {
      return false;
    }
    // Keep the message if its proposer is still at the message's ballot and would react to a
    // refusal.
    boolean refusals = cast.world.has(World.Option.REFUSALS);
    if (refusals && cast.proposer(state, proposer).rank() == rank) {
      return false;
    }
    RoleTransitionCache.Step step =
        cast.acceptors.step(block.local(), Input.receive(proposer, message));
    return step.to() == block.local() && (step.isSilent() || refusals);
  }

  private boolean isPastProposer(GlobalState state, int acceptor, int message) {
    int place = messages.proposer(message);
    RoleTransitionCache.ReachedState proposer = cast.proposer(state, place);
    boolean present = proposer.rank() == messages.rank(message);
    Message content = messages.message(message);
    if (content instanceof Message.Rejected) {
      return !present;
    }
    if (present && proposer.preparing() == content instanceof Message.Promise) {
      return false;
    }
    int local = state.proposers[place];
    RoleTransitionCache.Step step =
        cast.proposers[place].step(local, Input.receive(acceptor, message));
    return step.isSilent() && step.to() == local;
  }

  /** Whether a vote can still contribute to choosing a value for its slot. */
  private boolean matters(GlobalState state, int number) {
    Messages.Vote vote = messages.voteOf(number);
    if (state.header.chosen(vote.slot()) == vote.value()) {
      return false;
    }
    int possible = 0;
    for (AcceptorSubstate block : state.blocks) {
      if (block.hasVote(number) || cast.acceptor(block).rank() <= vote.rank()) {
        possible++;
      }
    }
    return possible >= cast.world.quorum(vote.rank());
  }

  /** Filters an array. Returns the same array if all elements are kept. */
  private static int[] keep(int[] list, IntPredicate kept) {
    for (int each : list) {
      if (!kept.test(each)) {
        return Arrays.stream(list).filter(kept).toArray();
      }
    }
    return list;
  }
}
