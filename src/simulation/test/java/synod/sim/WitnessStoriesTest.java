package synod.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import synod.model.internal.Command;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.paxos.PaxosSettings;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.sim.mutant.Mutant;
import synod.sim.node.SimNode;
import synod.sim.rule.Epochs;
import synod.store.WitnessState;

/** Scripted failures of two voters and a witness, under all rules of the simulation. */
class WitnessStoriesTest {
  private static final int SEEDS = 10;
  private static final long MILLI = Swarm.MILLI;
  private static final long FOREVER = 3_600_000 * MILLI;

  private Simulation sim;
  private SimNode a;
  private SimNode b;
  private SimNode witness;

  @BeforeEach
  void startWithATrimmedLog(RepetitionInfo repetition) {
    SplittableRandom random = new SplittableRandom(repetition.getCurrentRepetition());
    sim = new Simulation(random, swarm(), Mutant.NONE, false);
    a = sim.node("a");
    b = sim.node("b");
    witness = sim.node("w");
    sim.nodes().forEach(node -> node.start());
    write(a, 20);
    await("the witness releases trimmed values", () -> witness.disk().chosen().from() > 10);
  }

  @RepeatedTest(SEEDS)
  void aVoterCatchesUpFromTheWitnessAlone() {
    cut(b, 1);
    write(a, 20);
    execute(a, change());
    write(a, 20);
    a.lose();
    witness.crash();
    cut(b, -1);

    write(b, 5);
    assertThat(b.epoch()).isEqualTo(1);
    assertThat(b.learner().orElseThrow().machine().revision()).isGreaterThan(65);
  }

  @RepeatedTest(SEEDS)
  void aWitnessThatSkippedToALaterEpochStillAnswersInItsOwn() {
    cut(b, 1);
    witness.stop(Role.LEARNER, FOREVER);
    write(a, 20);
    execute(a, change());
    new WitnessState(witness.disk().state())
        .skipTo(trimPoint(a) - 1, a.learner().orElseThrow().machine().epoch());
    a.lose();
    witness.crash();
    cut(b, -1);

    write(b, 5);
    assertThat(witness.epoch()).isEqualTo(1);
  }

  @RepeatedTest(SEEDS)
  void aLaggingWitnessGetsTheUntrimmedValuesFromTheOnlyVoter() {
    cut(witness, 1);
    write(a, 30);
    witness.stop(Role.LEARNER, FOREVER);
    cut(witness, -1);
    b.lose();
    write(a, 30);
    execute(a, change());
    witness.crash();

    write(a, 5);
    assertThat(witness.epoch()).isEqualTo(1);
  }

  @RepeatedTest(SEEDS)
  void aWitnessReachesTheEpochAlthoughNoLogRecordsTheChangeAsChosen() {
    b.lose();
    witness.stop(Role.LEARNER, FOREVER);
    write(a, 5);
    a.request(new Request(0, new Operation.Write(change()), null, 800), outcome -> {});
    await("a enters the epoch", () -> a.epoch() == 1);
    a.crash();
    witness.crash();

    write(a, 5);
  }

  @RepeatedTest(SEEDS)
  void aWipedWitnessReturnsAndReplacesAVoterInTheQuorum() {
    wipeAndAwaitVote(witness);
    a.lose();
    write(b, 5);
  }

  @RepeatedTest(SEEDS)
  void aWipedVoterReturnsAndGoesOnWithTheWitness() {
    wipeAndAwaitVote(b);
    a.lose();
    write(b, 5);
  }

  private void wipeAndAwaitVote(SimNode node) {
    node.crash();
    node.disk().replace();
    write(a, 20);
    await(
        node + " votes again",
        () -> node.epoch() > 0 && node.configuration().admits(node.name(), node.disk().id()));
  }

  private static long trimPoint(SimNode node) {
    return node.disk().acceptorLog().trimmedBelow();
  }

  private void cut(SimNode node, int by) {
    for (SimNode other : List.of(a, b, witness)) {
      sim.network().cut(node, other, by);
      sim.network().cut(other, node, by);
    }
  }

  private Command change() {
    List<String> disks = sim.nodes().stream().map(node -> node.disk().id()).toList();
    return new Command.Configure(0, Epochs.encode(2, 2, disks));
  }

  private void write(SimNode gateway, int count) {
    for (int i = 0; i < count; i++) {
      execute(gateway, new Command.Put(new byte[1], new byte[1], Command.Condition.NONE, false));
    }
  }

  /** Sends a command until it succeeds. A gateway without a leader refuses commands. */
  private void execute(SimNode gateway, Command command) {
    Request request = new Request(0, new Operation.Write(command), null, 800);
    Outcome[] outcome = {null};
    boolean[] isPending = {false};
    await(
        gateway + " executes " + command,
        () -> {
          if (outcome[0] instanceof Outcome.Written) {
            return true;
          } else if (!isPending[0] || outcome[0] != null) {
            outcome[0] = null;
            isPending[0] = gateway.request(request, answer -> outcome[0] = answer);
          }
          return false;
        });
  }

  private void await(String what, BooleanSupplier condition) {
    long deadline = sim.queue().now() + 3_000 * MILLI;
    while (!condition.getAsBoolean()) {
      assertThat(sim.queue().step() && sim.queue().now() < deadline).as(what).isTrue();
      sim.watch().check();
    }
  }

  /** The only fault makes nodes repair themselves. The nemesis is never started. */
  private static Swarm swarm() {
    List<String> nodes = List.of("a", "b", "w");
    PaxosSettings settings =
        new PaxosSettings(
            Duration.ofMillis(30),
            Duration.ofMillis(150),
            Duration.ofMillis(300),
            Duration.ofMillis(20),
            2,
            500,
            200);
    return new Swarm(
        nodes,
        List.of(),
        List.of(),
        List.of("w"),
        Quorums.majority(nodes),
        settings,
        new Swarm.Net(MILLI / 4, MILLI, 0, 0, 0, 1, Set.of()),
        new Swarm.Disk(MILLI / 2, 2 * MILLI, 0, 1),
        Map.of(Swarm.Fault.JOIN, FOREVER),
        1,
        1,
        1,
        1,
        MILLI,
        0,
        new Swarm.Snapshots(5, 0));
  }
}
