package synod.simulation;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import synod.membership.BootstrapResult;
import synod.membership.ChangeRequest;
import synod.membership.ChangeResult;
import synod.membership.Member;
import synod.membership.MemberState;
import synod.membership.Members;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.paxos.Effect;
import synod.paxos.PaxosSettings;
import synod.paxos.Quorums;
import synod.simulation.base.SimulationFailure;
import synod.simulation.base.Swarm;
import synod.simulation.fault.FaultLimits;
import synod.simulation.node.Computer;
import synod.simulation.node.Mutant;
import synod.simulation.node.SimDisk;
import synod.simulation.node.SimMembership;
import synod.simulation.node.SimNode;
import synod.store.InMemoryReplica;

/**
 * A simulation without random faults and without {@link FaultLimits}, which a scenario steers step
 * by step. The seed still determines all delays. A step that does not end in time breaks a rule.
 */
final class Script {
  private static final long MILLI = Swarm.MILLI;
  private static final long STEP_TIMEOUT = 4_000 * MILLI;

  /** Longer than every deadline of the membership protocol. */
  static final long A_WHILE = 5_000 * MILLI;

  static final long FOREVER = 3_600_000 * MILLI;

  static final Duration BOOTSTRAP_TIMEOUT = Duration.ofSeconds(2);

  /** Short timeouts and small messages, which suit a fast network. */
  static final PaxosSettings QUICK =
      new PaxosSettings(
          Duration.ofMillis(30),
          Duration.ofMillis(150),
          Duration.ofMillis(300),
          Duration.ofMillis(20),
          PaxosSettings.DEFAULT.pipelineDepth(),
          500,
          200);

  final Simulation sim;

  /** Starts the founders. The other nodes start when they are added. */
  Script(long seed, Mutant mutant, boolean readable, List<String> founders, List<String> spares) {
    this(seed, mutant, readable, founders, spares, QUICK);
  }

  Script(
      long seed,
      Mutant mutant,
      boolean readable,
      List<String> founders,
      List<String> spares,
      PaxosSettings settings) {
    // With a full pipeline, reordering and snapshots after a few slots would dominate a run.
    boolean isQuick = settings.equals(QUICK);
    Swarm swarm =
        new Swarm(
            founders,
            List.of(),
            spares,
            Quorums.majority(founders),
            settings,
            new Swarm.Net(MILLI / 4, isQuick ? MILLI : 1, 0, 0, 0, 1, Set.of()),
            new Swarm.Disk(MILLI / 2, 2 * MILLI, 0, 1),
            Map.of(),
            1,
            1,
            1,
            1,
            MILLI,
            0,
            new Swarm.Snapshots(isQuick ? 5 : 500, 0, 0));
    sim = new Simulation(new SplittableRandom(seed), swarm, mutant, readable);
    sim.limits().lift();
    founders.forEach(name -> sim.node(name).start());
  }

  // Time

  void await(String what, BooleanSupplier condition) {
    long deadline = sim.queue().now() + STEP_TIMEOUT;
    while (!condition.getAsBoolean()) {
      require(what, sim.queue().now() < deadline);
      sim.step();
    }
  }

  /** Lets time pass, and checks a condition after every event. */
  void during(long duration, String what, BooleanSupplier condition) {
    long end = sim.queue().now() + duration;
    while (sim.queue().now() < end) {
      sim.step();
      require(what, condition.getAsBoolean());
    }
  }

  void pass(long duration) {
    during(duration, "time passes", () -> true);
  }

  void require(String what, boolean holds) {
    if (!holds) {
      throw new SimulationFailure(
          what,
          "the nodes are %s",
          sim.nodes().stream()
              .map(SimNode.class::cast)
              .map(node -> node + ": " + (node.isUp() ? node.membership().view().state() : "down"))
              .toList());
    }
  }

  /** Waits until the nodes vote in the same epoch. */
  void awaitVotes(SimNode... nodes) {
    await(
        "the members get their votes",
        () ->
            Stream.of(nodes)
                .allMatch(
                    node -> node.is(MemberState.Kind.VOTING) && node.epoch() == nodes[0].epoch()));
  }

  // Faults

  void isolate(SimNode node) {
    cut(node, 1);
  }

  void reconnect(SimNode node) {
    cut(node, -1);
  }

  private void cut(SimNode node, int by) {
    for (Computer other : sim.nodes()) {
      sim.network().cut(node, other, by);
      sim.network().cut(other, node, by);
    }
  }

  /**
   * Stops a node, and starts it again after doing something with its disk. Reachable nodes notice.
   */
  void restart(SimNode node, Consumer<SimDisk> change) {
    sim.nodes().forEach(node::seemDownTo);
    node.crash();
    change.accept(node.disk());
    node.start();
  }

  void restart(SimNode node) {
    restart(node, disk -> {});
  }

  /** Returns a copy of a node's disk. The node restarts. */
  SimDisk.Image copy(SimNode node) {
    node.crash();
    SimDisk.Image copy = node.disk().image();
    node.start();
    awaitVotes(node);
    return copy;
  }

  void rollBack(SimNode node, SimDisk.Image copy) {
    restart(node, disk -> disk.mount(copy.outdatedIn(sim.epochs().latest().epoch())));
  }

  // Requests

  /** Requests a change of a node's members until it is done. */
  void change(SimNode node, UnaryOperator<Stream<Member>> list) {
    change(node, list, 0, 0);
  }

  /** Also sets the sizes of the quorums: see {@link ChangeRequest#phase1}. */
  void change(SimNode node, UnaryOperator<Stream<Member>> list, int phase1, int phase2) {
    ChangeResult[] result = {null};
    long deadline = sim.queue().now() + STEP_TIMEOUT;
    while (result[0] == null || result[0].status() != ChangeResult.Status.DONE) {
      require("the members change", sim.queue().now() < deadline);
      pass(result[0] == null ? 0 : 50 * MILLI);
      result[0] = null;
      Members members = node.membership().view().members();
      List<Member> nodes = list.apply(members.nodes().stream()).distinct().toList();
      ChangeRequest request =
          new ChangeRequest(
              members.epoch(), nodes, phase1, phase2, Map.of(), Set.of(), Duration.ofSeconds(2));
      sim.operator().request(node, request, answer -> result[0] = answer);
      await("a change is answered", () -> result[0] != null);
    }
  }

  /** Sends {@code synod bootstrap} to a node, and waits for the answer. */
  BootstrapResult bootstrap(SimNode node) {
    List<BootstrapResult> results = new ArrayList<>();
    node.membership().bootstrap(BOOTSTRAP_TIMEOUT, results::add);
    await("a bootstrap is answered", () -> !results.isEmpty());
    return results.get(0);
  }

  /** Adds a node, starts it, and waits for its vote. */
  void add(SimNode member, SimNode added) {
    change(member, nodes -> Stream.concat(nodes, Stream.of(added.member())));
    added.start();
    awaitVotes(member, added);
  }

  static Operation put(String key) {
    return new Operation.Write(InMemoryReplica.put(key, "yes"));
  }

  static Operation get(String key) {
    return new Operation.LinearizableRead(new Query.Get(InMemoryReplica.bytes(key)));
  }

  /**
   * Submits an epoch with the same members to a node's proposer, without the checks of the
   * membership core.
   */
  void endEpoch(SimNode node, Members old) {
    endEpoch(node, node, old);
  }

  void endEpoch(SimNode sender, SimNode node, Members old) {
    Members next =
        new Members(
            old.cluster(),
            old.restoredFrom(),
            old.epoch() + 1,
            0,
            old.listedSince(),
            old.nodes(),
            old.former(),
            old.quorums(),
            old.voterDisks(),
            old.addedAs());
    sender.send(
        new Effect.ToProposer(node.name(), SimMembership.submission(next, 1, sim.queue().now())));
  }

  void write(SimNode gateway, String key) {
    await(gateway + " writes " + key, attempts(gateway, put(key)));
  }

  /** Checks that a linearizable read finds a key, or does not find it. */
  void read(SimNode gateway, String key, boolean exists) {
    Attempts read = attempts(gateway, get(key));
    await(gateway + " reads " + key, read);
    Query.KeyAnswer answer = (Query.KeyAnswer) ((Outcome.Answered) read.outcome).answer();
    require(key + (exists ? " exists" : " does not exist"), (answer.found() != null) == exists);
  }

  /** Checks for a duration that a node does not execute an operation. */
  void refuses(SimNode gateway, Operation operation, long duration) {
    Attempts attempts = attempts(gateway, operation);
    during(duration, gateway + " does not serve", () -> !attempts.getAsBoolean());
  }

  Attempts attempts(SimNode gateway, Operation operation) {
    return new Attempts(gateway, new Request(0, operation, null, 300));
  }

  /** Repeats a request whenever it is asked whether the request has succeeded. */
  final class Attempts implements BooleanSupplier {
    private final SimNode gateway;
    private final Request request;
    private Outcome outcome;
    private long retryAt;

    private Attempts(SimNode gateway, Request request) {
      this.gateway = gateway;
      this.request = request;
    }

    @Override
    public boolean getAsBoolean() {
      if (outcome == null && sim.queue().now() >= retryAt) {
        retryAt = sim.queue().now() + 100 * MILLI;
        gateway.request(
            request,
            answer ->
                outcome =
                    answer instanceof Outcome.Written || answer instanceof Outcome.Answered
                        ? answer
                        : outcome);
      }
      return outcome != null;
    }
  }
}
