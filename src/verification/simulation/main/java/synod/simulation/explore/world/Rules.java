package synod.simulation.explore.world;

import java.util.ArrayList;
import java.util.List;
import synod.paxos.Message;

/**
 * Checks the invariants that involve several roles, at every step. Only one value is chosen per
 * slot, counting all votes that were ever durable. Only one value is proposed per ballot and slot.
 * A proposer proposes only after a quorum has sent promises that cover the slot. Every value that a
 * proposer reports as chosen is in fact chosen. An epoch never chooses both a change of members and
 * a later slot.
 */
public final class Rules {
  private final Messages messages;
  private final World world;
  private final boolean harmOnly;

  public Rules(RoleStateTables cast) {
    this.messages = cast.messages;
    this.world = cast.world;
    this.harmOnly = cast.world.has(World.Option.HARM_ONLY);
  }

  /** Records the votes that have just become durable. */
  public void voted(GlobalState state, int[] votes) {
    for (int number : votes) {
      Messages.Vote vote = messages.voteOf(number);
      int count = 0;
      for (AcceptorSubstate block : state.blocks) {
        for (int held : block.votes()) {
          count += held == number ? 1 : 0;
          if (!harmOnly && messages.voteOf(held).isRivalOf(vote)) {
            throw new RuleBroken(
                "ballots are used once", "two values at slot %d at one ballot", vote.slot());
          }
        }
      }
      if (count >= world.quorum(vote.rank())) {
        if (!harmOnly && Messages.epoch(vote.rank()) == 0) {
          checkEndOfEpoch(state.header, vote);
        }
        choose(state, vote.slot(), vote.value());
      }
    }
  }

  /** Checks a vote of the first epoch that has a quorum against the slots chosen before it. */
  private void checkEndOfEpoch(SharedSubstate before, Messages.Vote vote) {
    // Once a change is chosen, the next epoch may choose the later slots.
    boolean isNewChange = isChange(vote.value()) && before.chosen(vote.slot()) == 0;
    for (int slot = 1; slot <= world.slots(); slot++) {
      int value = before.chosen(slot);
      if (value != 0 && (slot < vote.slot() ? isChange(value) : isNewChange)) {
        throw new RuleBroken(
            "a change ends its epoch",
            "the change at slot %d and the value at slot %d are chosen in the same epoch",
            Math.min(slot, vote.slot()),
            Math.max(slot, vote.slot()));
      }
    }
  }

  private boolean isChange(int value) {
    return World.endsEpoch(messages.valueOf(value), 0);
  }

  private void choose(GlobalState state, int slot, int value) {
    int before = state.header.chosen(slot);
    if (before == 0) {
      state.header = state.header.withChosen(slot, value);
    } else if (before != value) {
      throw new RuleBroken(
          "one value per slot",
          "at slot %d %s was chosen, and now %s",
          slot,
          Messages.describe(messages.valueOf(before)),
          Messages.describe(messages.valueOf(value)));
    }
  }

  /** Checks the first proposal that a proposer makes after phase 1. */
  public void leads(GlobalState before, int accept) {
    long slot = ((Message.Accept) messages.message(accept)).slot();
    List<String> promised = new ArrayList<>();
    for (int i = 0; i < before.blocks.length; i++) {
      for (int sent : before.blocks[i].out()) {
        if (messages.rank(sent) == messages.rank(accept)
            && messages.message(sent) instanceof Message.Promise promise
            && promise.from() <= slot
            && (promise.next() == 0 || promise.next() > slot)
            && !promised.contains(World.ACCEPTORS.get(i))) {
          promised.add(World.ACCEPTORS.get(i));
        }
      }
    }
    if (!harmOnly && promised.size() < world.quorum(messages.rank(accept))) {
      throw new RuleBroken(
          "leaders have their promises",
          "%d acceptors have promised %s and reported what they hold at the slot",
          promised.size(),
          Messages.ballot(messages.message(accept)));
    }
  }

  public void claimed(GlobalState state, int[] claims) {
    for (int claim : claims) {
      int slot = LocalRole.Outcome.slotOf(claim);
      if (!harmOnly && state.header.chosen(slot) != LocalRole.Outcome.valueOf(claim)) {
        throw new RuleBroken(
            "what a proposer calls chosen is chosen",
            "at slot %d it calls %s chosen",
            slot,
            Messages.describe(messages.valueOf(LocalRole.Outcome.valueOf(claim))));
      }
    }
  }
}
