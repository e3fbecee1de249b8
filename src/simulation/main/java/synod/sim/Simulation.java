package synod.sim;

import java.util.EnumSet;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import synod.model.Reason;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.paxos.Configuration;
import synod.paxos.InvariantViolation;
import synod.paxos.ProtocolEvent;
import synod.paxos.Role;
import synod.sim.client.Client;
import synod.sim.client.Operator;
import synod.sim.client.Repairs;
import synod.sim.mutant.Mutant;
import synod.sim.node.Computer;
import synod.sim.node.SimNode;
import synod.sim.node.WitnessLife;

/**
 * A simulated run whose nodes are the production protocol cores, driven by a minimal wrapper
 * instead of actors.
 */
public final class Simulation extends Schedule {
  /** One out of every {@code SEEDS_PER_CHANGING} seeds enables membership changes. */
  static final int SEEDS_PER_CHANGING = 3;

  /** In half of those schedules, nodes also repair themselves and join. */
  private static final int SEEDS_PER_REPAIRING = 2 * SEEDS_PER_CHANGING;

  /** One out of every {@code SEEDS_PER_WITNESSED} seeds has witnesses. */
  private static final int SEEDS_PER_WITNESSED = 5;

  private final Mutant mutant;
  private final Operator operator;
  private final Repairs repairs;

  Simulation(SplittableRandom random, Swarm swarm, Mutant mutant, boolean readable) {
    super(random, swarm, true, readable);
    this.mutant = mutant;
    watch().addRulesOfCores(swarm.settings());
    swarm.acceptors().forEach(name -> add(name, EnumSet.allOf(Role.class)));
    swarm.learners().forEach(name -> add(name, EnumSet.of(Role.LEARNER, Role.GATEWAY)));
    swarm.spares().forEach(name -> add(name, EnumSet.allOf(Role.class)));
    operator = new Operator(this);
    repairs = new Repairs(this, operator);
  }

  private void add(String name, EnumSet<Role> roles) {
    boolean isWitness = swarm().witnesses().contains(name);
    add(
        new SimNode(
            this,
            name,
            nodes().size(),
            isWitness ? EnumSet.of(Role.ACCEPTOR, Role.LEARNER) : roles));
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
    Simulation simulation = new Simulation(random, swarm, mutant, readable);
    try {
      RunStatistics report = simulation.run();
      simulation.replicas().forEach(node -> ((SimNode) node).compare());
      return report;
    } catch (SimulationFailure failure) {
      throw failure.in(simulation.trace());
    } catch (InvariantViolation breach) {
      throw new SimulationFailure("a core finds no breach", breach).in(simulation.trace());
    } catch (RuntimeException failure) {
      throw new SimulationFailure("roles do not fail", failure).in(simulation.trace());
    }
  }

  /** Returns the schedule parameters derived from a seed. */
  static Swarm swarm(long seed) {
    return draw(seed, new SplittableRandom(seed));
  }

  private static Swarm draw(long seed, SplittableRandom random) {
    Swarm drawn = Swarm.draw(random);
    Swarm swarm =
        seed % SEEDS_PER_CHANGING == 0
            ? drawn.withChanges(random, seed % SEEDS_PER_REPAIRING == 0)
            : drawn;
    return seed % SEEDS_PER_WITNESSED == 0 ? swarm.withWitnesses() : swarm;
  }

  @Override
  public Mutant mutant() {
    return mutant;
  }

  @Override
  void strikeMembers(Swarm.Fault fault, Computer victim) {
    switch (fault) {
      case JOIN -> repairs.join(anyNode());
      case TWIN -> repairs.applyAsTwin(victim);
      default -> operator.strike(fault, victim);
    }
  }

  @Override
  boolean isRepaired() {
    return repairs.areComplete() && haveWitnessesCaughtUp();
  }

  /**
   * While a voter is missing, the log may not be trimmed. A witness then cannot skip values that
   * the remaining voters have received only in a snapshot.
   */
  private boolean haveWitnessesCaughtUp() {
    Configuration members = watch().epochs().latest();
    long applied = replicas().get(0).servesUpTo();
    return members.quorums().acceptors().stream()
            .map(this::node)
            .anyMatch(node -> node.isLost() || !Mutant.NONE.admits(members, node))
        || members.witnesses().stream()
            .map(this::node)
            .allMatch(
                node ->
                    node.servesUpTo() == applied
                        && node.witness().filter(WitnessLife::isSettled).isPresent());
  }

  @Override
  protected void happened(ProtocolEvent event) {
    operator.published(event);
  }

  @Override
  public SimNode node(String name) {
    return (SimNode) super.node(name);
  }

  /** Whether two nodes can currently exchange messages. */
  public boolean canReach(SimNode node, String other) {
    SimNode there = node(other);
    return there.isUp() && !network().isCut(node, there) && !network().isCut(there, node);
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
