package synod.simulation;

import java.util.Comparator;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import synod.model.Reason;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.node.message.LearnerMessage;
import synod.paxos.InvariantViolation;
import synod.paxos.Role;
import synod.simulation.base.Reduction;
import synod.simulation.base.SimulationFailure;
import synod.simulation.base.Swarm;
import synod.simulation.client.Client;
import synod.simulation.node.Computer;
import synod.simulation.node.Mutant;
import synod.simulation.node.SimLearner;
import synod.simulation.node.SimNode;
import synod.simulation.node.SimProposer;

/**
 * A simulated run whose nodes consist of the production cores, replica and persister. A minimal
 * wrapper drives them instead of actors.
 */
public final class Simulation extends Schedule {
  /** One out of every {@code SEEDS_PER_CHANGING} seeds enables membership changes. */
  public static final int SEEDS_PER_CHANGING = 3;

  /** In half of those schedules, nodes also repair themselves and join. */
  private static final int SEEDS_PER_REPAIRING = 2 * SEEDS_PER_CHANGING;

  /** In one of so many schedules, only the first node has a proposer. */
  private static final int SEEDS_PER_SINGLE_PROPOSER = 7;

  private final Mutant mutant;

  Simulation(SplittableRandom random, Swarm swarm, Mutant mutant, boolean readable) {
    this(random, swarm, mutant, readable, swarm.nodes());
  }

  private Simulation(
      SplittableRandom random,
      Swarm swarm,
      Mutant mutant,
      boolean readable,
      List<String> proposers) {
    super(random, swarm, true, readable);
    this.mutant = mutant;
    watch().addRulesOfCores(swarm.settings());
    for (String name : swarm.nodes()) {
      Set<Role> roles =
          swarm.learners().contains(name)
              ? EnumSet.of(Role.LEARNER, Role.GATEWAY)
              : EnumSet.allOf(Role.class);
      if (!proposers.contains(name)) {
        roles.remove(Role.PROPOSER);
      }
      add(new SimNode(this, name, nodes().size(), roles));
    }
  }

  /**
   * Runs the schedule of a seed.
   *
   * @param readable whether the report includes a readable trace
   * @throws SimulationFailure if a rule was broken
   */
  static RunStatistics run(long seed, Mutant mutant, boolean readable) {
    return run(seed, mutant, Reduction.NONE, readable);
  }

  /**
   * Runs a seed's schedule with a reduction.
   *
   * @param readable whether the report includes a readable trace
   * @throws SimulationFailure if a rule was broken
   */
  public static RunStatistics run(long seed, Mutant mutant, Reduction reduction, boolean readable) {
    SplittableRandom random = new SplittableRandom(seed);
    Swarm swarm = reduction.of(draw(seed, random));
    List<String> proposers =
        seed % SEEDS_PER_SINGLE_PROPOSER == 0 ? swarm.nodes().subList(0, 1) : swarm.nodes();
    Simulation simulation = new Simulation(random, swarm, mutant, readable, proposers);
    return simulation.checked(
        () -> {
          simulation.nodes().forEach(node -> simulation.planMaintenance((SimNode) node));
          RunStatistics report = simulation.run();
          if (!report.excused()) {
            simulation.replicas().forEach(node -> ((SimNode) node).compare());
            new IdleCluster(simulation).check();
            simulation.abandonLease();
          }
          return report;
        });
  }

  /** Asks a node's learner for maintenance and digests at random times, until the faults end. */
  private void planMaintenance(SimNode node) {
    duringFaults(
        millis(1, 1_000),
        () -> {
          if (node.isUp()) {
            node.here(() -> node.learner().ifPresent(this::maintain));
          }
          planMaintenance(node);
        });
  }

  private void maintain(SimLearner learner) {
    if (random().nextBoolean()) {
      learner.tell(new LearnerMessage.Maintain(2));
    } else {
      learner.askForDigest(() -> {});
    }
  }

  /**
   * In half of the schedules, a minority now keeps some roles down, and the other voters must
   * serve.
   */
  @Override
  void afterFaults() {
    if (!epochs().isFormed() || random().nextBoolean()) {
      return;
    }
    impairMinority();
    Map<Computer, Client> probes = new LinkedHashMap<>();
    Predicate<Computer> isHealthy = node -> limits().isHealthy(node, epochs().latest());
    replicas().stream()
        .filter(isHealthy)
        .forEach(node -> probes.put(node, probe("probe-" + node, node, false)));
    // A slow network extends the election timeouts, and the leader is missed only after one of
    // them.
    long deadline = deadline() + longestElectionTimeout();
    while (!watch().allowsForks() && !probes.isEmpty()) {
      if (queue().now() > deadline) {
        throw new SimulationFailure("a healthy majority serves", "%s do not", probes.keySet());
      }
      step();
      probes.values().removeIf(Client::isFinished);
      // An operator's last change may still remove a voter. Its probe then turns to any replica,
      // also to an impaired one, so it need not finish until the impairments have ended.
      probes.keySet().removeIf(node -> !node.isIn(epochs().latest()));
    }
    limits().endImpairments();
    nodes().forEach(node -> ((SimNode) node).keepDown(Set.of()));
  }

  private long longestElectionTimeout() {
    return replicas().stream()
        .flatMap(node -> ((SimNode) node).proposer().stream())
        .mapToLong(SimProposer::electionTimeout)
        .reduce(0, Math::max);
  }

  private void impairMinority() {
    List<Computer> leadersFirst =
        replicas().stream().sorted(Comparator.comparing(node -> !node.isLeading())).toList();
    for (Computer node : leadersFirst) {
      Set<Role> stopped = EnumSet.allOf(Role.class);
      stopped.removeIf(role -> random().nextBoolean());
      if (limits().impair(node)) {
        trace().say("%s keeps %s down", node, stopped);
        ((SimNode) node).keepDown(stopped);
      }
    }
  }

  /**
   * In half of the schedules, a lease must finally expire in the idle cluster, while a minority
   * keeps some roles down.
   */
  private void abandonLease() {
    if (random().nextBoolean()) {
      return;
    }
    impairMinority();
    new AbandonedLease(this).check();
  }

  /** Runs this simulation, and turns each failure into a broken rule with a trace. */
  <T> T checked(Supplier<T> run) {
    try {
      return run.get();
    } catch (SimulationFailure failure) {
      throw failure.in(trace());
    } catch (InvariantViolation breach) {
      throw new SimulationFailure("the cores' own checks pass", breach).in(trace());
    } catch (RuntimeException failure) {
      throw new SimulationFailure("roles do not fail", failure).in(trace());
    }
  }

  /** Returns the schedule parameters derived from a seed. */
  public static Swarm swarm(long seed) {
    return draw(seed, new SplittableRandom(seed));
  }

  /**
   * Draws the parameters of a schedule. The seed decides which kinds of members and faults it has.
   */
  public static Swarm draw(long seed, SplittableRandom random) {
    Swarm drawn = Swarm.draw(random);
    return seed % SEEDS_PER_CHANGING == 0
        ? drawn.withChanges(random, seed % SEEDS_PER_REPAIRING == 0)
        : drawn;
  }

  @Override
  public Mutant mutant() {
    return mutant;
  }

  @Override
  public SimNode node(String name) {
    return (SimNode) super.node(name);
  }

  @Override
  public boolean ask(Client client, Computer gateway, Request request) {
    Consumer<Outcome> asker =
        outcome -> network().carryForClient(() -> client.answered(request.id(), outcome));
    network()
        .carryForClient(
            () -> {
              boolean taken = ((SimNode) gateway).request(request, asker);
              if (!taken && random().nextBoolean()) {
                asker.accept(new Outcome.Refused(Reason.UNAVAILABLE, "connection refused"));
              }
            });
    return false;
  }
}
