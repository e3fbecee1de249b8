package synod.sim.node;

import java.util.List;
import synod.paxos.Configuration;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.paxos.learner.Learner;
import synod.sim.Swarm;
import synod.storage.log.LearnerLog;
import synod.store.Epoch;
import synod.store.Lineage;
import synod.store.WitnessState;
import synod.store.log.EntryCodec;

/** One incarnation of a witness's learner, which applies chosen values to a witness's state. */
public final class WitnessLife extends RoleLife {
  private static final long ASK_INTERVAL = 50 * Swarm.MILLI;

  private final WitnessState state;
  private final LearnerLog log;
  private Learner learner;
  private boolean isSyncing;

  WitnessLife(SimNode node, int number) {
    super(node, Role.LEARNER, number);
    state = new WitnessState(node.disk().state());
    log = node.disk().learnerLog();
    log.replay(state.applied(), state::apply);
    learner = newLearner();
    saved();
    node.later(ASK_INTERVAL, this::askAVoter);
  }

  public WitnessState state() {
    return state;
  }

  private Learner newLearner() {
    return Learner.ofWitness(
        node.name(),
        configuration(),
        EntryCodec::endsEpoch,
        sim.swarm().settings(),
        state.applied(),
        log,
        node.now());
  }

  private Configuration configuration() {
    return sim.watch().epochs().reached(state.epoch());
  }

  @Override
  List<Effect> receive(String from, Message message, long now) {
    return learner.receive(from, message, now);
  }

  @Override
  void apply(Effect.Apply run) {
    long epoch = state.epoch().number();
    log.append(run.entries());
    state.apply(run.firstSlot(), run.values());
    syncIfWanted();
    if (state.epoch().number() > epoch) {
      execute(learner.enter(configuration(), node.now()));
    }
  }

  private void syncIfWanted() {
    if (isSyncing || !state.wantsSync(log.trimmedBelow())) {
      return;
    }
    isSyncing = true;
    WitnessState.Checkpoint checkpoint = state.checkpoint();
    log.write(
        List.of(),
        () -> {
          if (node.life(role) == this) {
            isSyncing = false;
            state.save(checkpoint);
            saved();
          }
        });
  }

  /** Acts on the stored state. */
  private void saved() {
    Epoch epoch = sim.mutant().enteredByWitness(state);
    if (!node.hasState() || epoch.number() > node.epoch()) {
      node.enter(epoch);
    }
    log.releaseApplied(state.releasableBelow(), true);
    syncIfWanted();
  }

  /** Catches up with a voter, given the slot before its trim point, its epoch and its lineage. */
  public void follow(long slot, Epoch epoch, Lineage lineage) {
    if (state.skipTo(slot, epoch)) {
      sim.trace().say("%s  skips to slot %d and epoch %d", node, slot, epoch.number());
      learner = newLearner();
      saved();
    }
    execute(learner.recognize(lineage.applied(), lineage::holds, node.now()));
    proceed();
  }

  /** Decides when to skip: the witness regularly asks a random node for its position. */
  private void askAVoter() {
    if (node.life(role) != this) {
      return;
    }
    SimNode voter = (SimNode) sim.anyReplica();
    if (voter.learner().isPresent() && sim.canReach(node, voter.name())) {
      long slot = voter.disk().acceptorLog().trimmedBelow() - 1;
      Epoch epoch = voter.learner().get().machine().epoch();
      Lineage lineage = voter.learner().get().machine().lineage();
      Runnable skip = () -> node.witness().ifPresent(life -> life.follow(slot, epoch, lineage));
      sim.network().carry(voter, node, epoch, () -> node.here(skip));
    }
    node.later(ASK_INTERVAL, this::askAVoter);
  }

  /** Whether this witness is in its latest epoch, and has released all trimmed values. */
  public boolean isSettled() {
    return state.hasReachedEpoch()
        && log.range().from() >= Math.min(log.trimmedBelow(), log.range().upTo() + 1);
  }

  @Override
  List<Effect> tick(long now) {
    log.tick();
    syncIfWanted();
    return learner.tick(now);
  }

  @Override
  long wakeUpAt() {
    return learner.wakeUpAt();
  }
}
