package synod.simulation.actors;

import java.time.Duration;
import java.util.EnumSet;
import java.util.Set;
import java.util.SplittableRandom;
import synod.model.request.Request;
import synod.node.config.NodeConfig;
import synod.paxos.Role;
import synod.simulation.Schedule;
import synod.simulation.Simulation;
import synod.simulation.base.Reduction;
import synod.simulation.base.SimulationFailure;
import synod.simulation.base.Swarm;
import synod.simulation.client.Client;
import synod.simulation.node.Computer;

/** A schedule whose nodes consist of the production actors, each node in its own actor system. */
final class ActorSimulation extends Schedule {
  /**
   * Simulating real actors is a hundred times slower than simulating only the protocol cores, so
   * actor schedules are kept short.
   */
  private static final Reduction SHORT = new Reduction(false, Set.of(), 80, 5);

  /**
   * Minimum size of a message part, in bytes. Smaller parts would lengthen the run without
   * improving coverage.
   */
  private static final int LEAST_PART_BYTES = 300;

  private final NodeConfig.Chaos chaos;

  private ActorSimulation(SplittableRandom random, Swarm swarm, boolean readable) {
    super(random, swarm, false, readable);
    chaos = chaos(random);
    watch().addReplica();
    swarm.acceptors().forEach(name -> add(name, EnumSet.allOf(Role.class)));
    swarm.learners().forEach(name -> add(name, EnumSet.of(Role.LEARNER, Role.GATEWAY)));
    swarm.spares().forEach(name -> add(name, EnumSet.allOf(Role.class)));
  }

  private void add(String name, Set<Role> roles) {
    add(new Host(this, name, nodes().size(), roles));
  }

  private static NodeConfig.Chaos chaos(SplittableRandom random) {
    Set<Role> roles = EnumSet.noneOf(Role.class);
    if (random.nextInt(3) > 0) {
      for (Role role : Role.values()) {
        if (random.nextBoolean()) {
          roles.add(role);
        }
      }
    }
    int shortest = pick(random, 1, 20, 100);
    return new NodeConfig.Chaos(
        roles,
        Duration.ofMillis(pick(random, 300, 1_000, 3_000)),
        Duration.ofMillis(shortest),
        Duration.ofMillis(shortest + pick(random, 1, 50, 400)),
        random.nextLong());
  }

  private static int pick(SplittableRandom random, int... choices) {
    return choices[random.nextInt(choices.length)];
  }

  /**
   * Runs the schedule of a seed.
   *
   * @param readable whether the report includes a readable trace
   * @throws SimulationFailure if a rule was broken
   */
  static RunStatistics run(long seed, boolean readable) {
    SplittableRandom random = new SplittableRandom(seed);
    Swarm swarm = SHORT.of(Simulation.draw(seed, random));
    ActorSimulation simulation = new ActorSimulation(random, swarm, readable);
    try {
      return simulation.run();
    } catch (SimulationFailure failure) {
      throw failure.in(simulation.trace());
    } finally {
      simulation.nodes().forEach(Computer::crash);
    }
  }

  /**
   * Makes process crashes rarer than in the simulation without actors, because starting an actor
   * system is slow.
   */
  @Override
  protected int rarityOfEnds() {
    return 4;
  }

  /** No rule sees the read indexes of actors, so a stale read shows only in the history. */
  @Override
  protected boolean excusesHistory() {
    return watch().guarantee().mayExcuse();
  }

  @Override
  protected long allAwakeAt() {
    return super.allAwakeAt() + chaos.downtimeMax().toNanos();
  }

  @Override
  public Host node(String name) {
    return (Host) super.node(name);
  }

  // Messages

  @Override
  public boolean ask(Client client, Computer gateway, Request request) {
    network().carryForClient(() -> ask(client, (Host) gateway, request));
    boolean twice = request.session() != null && random().nextInt(20) == 0;
    if (twice) {
      Host another = (Host) anyReplica();
      network().carryForClient(() -> ask(client, another, request));
    }
    return twice;
  }

  private void ask(Client client, Host gateway, Request request) {
    trace().add(5, client.name().hashCode() * 31L + gateway.name().hashCode());
    gateway.ask(
        request, outcome -> network().carryForClient(() -> client.answered(request.id(), outcome)));
  }

  // Configuration

  /** The configuration of a process on this host. */
  NodeConfig config(Host host) {
    return operator().config(host, isHealed() ? calm() : chaos, LEAST_PART_BYTES);
  }

  private NodeConfig.Chaos calm() {
    return new NodeConfig.Chaos(
        Set.of(),
        chaos.meanTimeBetweenFailures(),
        chaos.downtimeMin(),
        chaos.downtimeMax(),
        chaos.seed());
  }
}
