package synod.simulation.explore.world;

import java.util.Arrays;
import java.util.BitSet;
import synod.paxos.Message;

/**
 * Generates the successors of a global state.
 *
 * <p>Some steps of a proposer, such as counting a promise and waiting for more, cannot be observed
 * by other roles. These steps are deferred until just before the proposer's next observable step.
 * They commute with the steps of all other roles, because messages stay in the network. As a
 * result, no promise is counted until the promise that completes the quorum arrives.
 */
public final class Successors {
  private final RoleStateTables cast;
  private final World world;
  private final Messages messages;
  private final Rules rules;
  private final ObsoleteStatePruner forgetting;
  private final Packing packing;

  private GlobalState base = null;
  private Sink sink = null;

  // The current move, recorded so that the path to a state can be described.
  private boolean ofAcceptor;
  private int actor;
  private final int[] inputs = new int[64];
  private int inputCount;

  /** A callback that receives the generated successor states. */
  public interface Sink {
    /**
     * Receives a successor that differs from its predecessor. The {@link Packing} is valid only
     * during the call.
     */
    void next(Packing state);

    void broken(String rule);
  }

  public Successors(RoleStateTables cast, Packing packing) {
    this.cast = cast;
    this.world = cast.world;
    this.messages = cast.messages;
    this.rules = new Rules(cast);
    this.forgetting = new ObsoleteStatePruner(cast);
    this.packing = packing;
  }

  public void expand(GlobalState state, Sink to) {
    base = state;
    sink = to;
    boolean alike = cast.alike && cast.isBlind(state);
    for (int i = 0; i < base.blocks.length; i++) {
      // Skip duplicate acceptor states, whose successors would differ only in the acceptors' names.
      if (!alike || i == 0 || state.blocks[i] != state.blocks[i - 1]) {
        acceptorMoves(i);
      }
    }
    for (int p = 0; p < 2; p++) {
      ofAcceptor = false;
      actor = p;
      proposerMoves(state.proposers[p], 0, new BitSet());
    }
  }

  /** Returns the move that produced the successor currently being passed to the sink. */
  public Move move() {
    return new Move(base, ofAcceptor, actor, Arrays.copyOf(inputs, inputCount));
  }

  // Acceptors

  private void acceptorMoves(int place) {
    AcceptorSubstate block = base.blocks[place];
    ofAcceptor = true;
    actor = place;
    for (int message : block.in()) {
      acceptor(Input.receive(messages.proposer(message), message), base.header);
    }
    if (cast.acceptor(block).writing()) {
      acceptor(Input.COMPLETE, base.header);
    }
    if (epoch(base.header.chosenUpTo()) == 1) {
      acceptor(Input.ENTER, base.header);
    }
    if (base.header.acceptorMayCrash()) {
      acceptor(Input.CRASH, base.header.afterAcceptorCrash());
    }
  }

  private void acceptor(int input, SharedSubstate header) {
    inputs[0] = input;
    inputCount = 1;
    AcceptorSubstate block = base.blocks[actor];
    RoleTransitionCache.Step step = cast.acceptors.step(block.local(), input);
    if (step.broken() != null) {
      stopped(step.broken());
      return;
    }
    int[] out = AcceptorSubstate.with(block.out(), step.sent());
    if (step.to() == block.local() && out == block.out()) {
      return; // a duplicate message or a crash that changes nothing
    }
    GlobalState next = base.with(header);
    int[] votes = AcceptorSubstate.with(block.votes(), step.votes());
    next.blocks[actor] = new AcceptorSubstate(step.to(), block.in(), out, votes);
    try {
      rules.voted(next, step.votes());
    } catch (RuleBroken e) {
      sink.broken(e.getMessage());
      return;
    }
    finish(next);
  }

  // Proposers

  private void proposerMoves(int local, int depth, BitSet seen) {
    seen.set(local);
    if (depth == 0 || world.has(World.Option.REFUSALS)) {
      ownMoves(local, depth);
    }
    for (int i = 0; i < base.blocks.length; i++) {
      for (int message : base.blocks[i].out()) {
        if (messages.proposer(message) == actor) {
          int input = Input.receive(i, message);
          inputs[depth] = input;
          inputCount = depth + 1;
          RoleTransitionCache.Step step = cast.proposers[actor].step(local, input);
          if (!step.isSilent()) {
            proposer(local, step, base.header);
          } else if (!seen.get(step.to())) {
            proposerMoves(step.to(), depth + 1, seen);
          }
        }
      }
    }
  }

  /** Generates the moves that a proposer makes without receiving a message. */
  private void ownMoves(int local, int depth) {
    if (base.header.mayCampaign(actor)) {
      int last = Math.min(base.header.chosenUpTo() + 1, world.slots());
      for (int from = 1; from <= last; from++) {
        campaign(local, depth, from, 0);
        if (!world.has(World.Option.REFUSALS)) {
          campaignsAbove(local, depth, from);
        }
      }
    }
    if (cast.proposers[actor].state(local).writing()) {
      own(local, depth, Input.COMPLETE, base.header);
    }
    if (base.header.proposerMayCrash(actor)) {
      own(local, depth, Input.CRASH, base.header.afterProposerCrash(actor));
    }
  }

  private void campaignsAbove(int local, int depth, int from) {
    long others = cast.proposer(base, 1 - actor).used();
    for (long round = cast.proposer(base, actor).used() + 1; round <= others; round++) {
      campaign(local, depth, from, (int) round);
    }
  }

  private void campaign(int local, int depth, int from, int heardOf) {
    int epoch = epoch(from - 1);
    SharedSubstate after = base.header.afterCampaign(actor);
    own(local, depth, Input.campaign(from, heardOf, epoch, false), after);
    if (epoch == 0 && world.has(World.Option.CHANGE)) {
      own(local, depth, Input.campaign(from, heardOf, epoch, true), after);
    }
  }

  /** Returns the epoch in effect after the given number of slots, all of which must be chosen. */
  private int epoch(int slots) {
    for (int slot = 1; slot <= slots; slot++) {
      if (World.endsEpoch(messages.valueOf(base.header.chosen(slot)), 0)) {
        return 1;
      }
    }
    return 0;
  }

  private void own(int local, int depth, int input, SharedSubstate header) {
    inputs[depth] = input;
    inputCount = depth + 1;
    RoleTransitionCache.Step step = cast.proposers[actor].step(local, input);
    if (!step.isSilent() || step.to() != local) {
      proposer(local, step, header);
    }
  }

  private void proposer(int from, RoleTransitionCache.Step step, SharedSubstate header) {
    if (step.broken() != null) {
      stopped(step.broken());
      return;
    }
    GlobalState next = base.with(header);
    next.proposers[actor] = step.to();
    boolean prepared = cast.proposers[actor].state(from).preparing();
    try {
      for (int k = 0; k < step.sent().length; k++) {
        int message = step.sent()[k];
        if (prepared && messages.message(message) instanceof Message.Accept) {
          rules.leads(base, message);
        }
        int to = step.receivers()[k];
        AcceptorSubstate block = next.blocks[to];
        int[] in = AcceptorSubstate.with(block.in(), message);
        next.blocks[to] = new AcceptorSubstate(block.local(), in, block.out(), block.votes());
      }
      rules.claimed(next, step.claims());
    } catch (RuleBroken e) {
      sink.broken(e.getMessage());
      return;
    }
    finish(next);
  }

  /** Handles a role that has detected a violation and stopped. */
  private void stopped(String rule) {
    if (!world.has(World.Option.HARM_ONLY)) {
      sink.broken(rule);
    }
  }

  private void finish(GlobalState next) {
    if (ofAcceptor) {
      forgetting.tidyAcceptor(next, actor);
    } else {
      forgetting.tidyProposer(next);
    }
    packing.pack(next);
    sink.next(packing);
  }
}
