package synod.simulation.node;

import com.google.errorprone.annotations.CheckReturnValue;
import java.util.ArrayList;
import java.util.List;
import synod.node.message.LearnerMessage;
import synod.node.replica.LearnerReplica;
import synod.node.runtime.Step;
import synod.paxos.Effect;
import synod.paxos.Invariant;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.store.InMemoryReplica;
import synod.store.KvStateMachine;
import synod.store.log.AppliedCommand;

/** One incarnation of a learner, which runs the production {@link LearnerReplica}. */
@CheckReturnValue
public final class SimLearner extends SimRole {
  /**
   * Number of slots between state comparisons. Comparisons are expensive, because computing a
   * digest reads the entire state.
   */
  private static final int SLOTS_PER_DIGEST = 50;

  private final SlowGatewayReader reserved;
  private final LearnerReplica replica;

  SimLearner(SimNode node, int number) {
    super(node, Role.LEARNER, number);
    reserved = new SlowGatewayReader(node.context().views());
    sim.mutant().recovering(node);
    replica =
        new LearnerReplica(
            node.context(),
            node.addresses(),
            node.facts().learner,
            node.diskStatus(),
            (machine, slot, values, isWanted, maxDuplicateResultBytes) ->
                applyInGroups(machine, slot, values).stream()
                    .filter(result -> isWanted.test(result.gateway()))
                    .toList());
  }

  @Override
  Step start() {
    return replica.resume();
  }

  public KvStateMachine machine() {
    return replica.machine();
  }

  @Override
  Step receive(String from, Message message) {
    return observed(replica.learn(from, (Message.ForLearner) message));
  }

  /** Handles a request for a scrub, or a message from the thread that writes snapshots. */
  public void tell(LearnerMessage message) {
    arrived(message, () -> observed(handle(message)));
  }

  /** Asks for a digest, as {@code GET /v1/digest} does. */
  public void askForDigest(Runnable onAnswer) {
    call(
        () ->
            replica.askForDigest(
                digest -> {
                  onAnswer.run();
                  sim.mutant().digestAnswered(node);
                }));
  }

  /** Passes the effects of a step, and of those that follow from it, through {@link #perform}. */
  private Step observed(Step step) {
    return switch (step) {
      case Step.Call call -> Step.blockingIf(call.mayBlock(), () -> observed(call.work().get()));
      case Step.InOrder several ->
          new Step.InOrder(several.steps().stream().map(this::observed).toList());
      case Step.Send(List<Effect.Deferrable> effects) -> perform(List.copyOf(effects));
    };
  }

  private Step handle(LearnerMessage message) {
    if (message instanceof LearnerMessage.Maintain due) {
      return replica.maintain(due.scrubSteps());
    } else if (message instanceof LearnerMessage.SnapshotTaken taken) {
      return replica.snapshotTaken(taken);
    } else if (message instanceof LearnerMessage.SnapshotPartWritten written) {
      return replica.snapshotPartWritten(written);
    } else if (message instanceof LearnerMessage.SnapshotVerified verified) {
      return replica.snapshotVerified(verified);
    } else {
      return replica.snapshotUnusable((LearnerMessage.SnapshotUnusable) message);
    }
  }

  /**
   * The state must not depend on how slots are batched, so this method batches them randomly. A
   * batch always ends at a slot where states are due to be compared. Mutants receive one slot at a
   * time, so that they see the state before each slot.
   */
  private List<AppliedCommand> applyInGroups(
      KvStateMachine machine, long slot, List<byte[]> values) {
    List<AppliedCommand> results = new ArrayList<>();
    int from = 0;
    while (from < values.size()) {
      long untilDigest = SLOTS_PER_DIGEST - (slot + from - 1) % SLOTS_PER_DIGEST;
      int most = (int) Math.min(values.size() - from, untilDigest);
      boolean alone = most == 1 || sim.mutant() != Mutant.NONE;
      int count = alone ? 1 : 1 + sim.random().nextInt(most);
      results.addAll(applyGroup(machine, slot + from, values.subList(from, from + count)));
      from += count;
    }
    return results;
  }

  private List<AppliedCommand> applyGroup(
      KvStateMachine machine, long firstSlot, List<byte[]> values) {
    Invariant.check(firstSlot == machine.applied() + 1, "slots are applied in order");
    List<byte[]> mutated = new ArrayList<>(values.size());
    for (byte[] value : values) {
      mutated.add(sim.mutant().toApply(node, firstSlot + mutated.size(), value));
    }
    long revision = machine.revision();
    List<AppliedCommand> results =
        InMemoryReplica.applyWithPrevious(machine, node.context().views(), mutated);
    reserved.applied(machine, revision, results);
    results.removeIf(result -> result.gateway().equals(Mutant.ORIGIN));
    sim.watch().applied(node, firstSlot, values, results);
    sim.watch().advanced(node, values, machine);
    if (machine.applied() % SLOTS_PER_DIGEST == 0) {
      sim.watch().compared(node, machine);
    }
    if (sim.random().nextInt(20) == 0) {
      node.disk().state().flush();
    }
    return results;
  }

  @Override
  public void publishStatus() {
    replica.publishStatus();
    node.facts().leader(node.facts().learner.status().get().leader());
  }

  @Override
  public boolean wantsFlush() {
    return replica.wantsFlush();
  }

  @Override
  public void valuesDropped(long upTo) {
    replica.valuesDropped(upTo);
  }

  @Override
  public Step flush(long now) {
    return replica.flush(now);
  }

  @Override
  public Step tick(long now) {
    return observed(replica.tick(now));
  }

  @Override
  public long wakeUpAt() {
    return replica.wakeUpAt();
  }

  @Override
  void end() {
    super.end();
    replica.close();
    reserved.close();
  }
}
