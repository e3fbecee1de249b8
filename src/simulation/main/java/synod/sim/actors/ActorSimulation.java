package synod.sim.actors;

import java.nio.file.Path;
import java.time.Duration;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import synod.membership.Member;
import synod.model.request.Reply;
import synod.model.request.Request;
import synod.node.VirtualNode;
import synod.node.config.NodeConfig;
import synod.paxos.DiskHistory;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.paxos.PaxosSettings;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.paxos.acceptor.Formation;
import synod.paxos.acceptor.MemoryAcceptorLog;
import synod.sim.Lines;
import synod.sim.Reduction;
import synod.sim.Schedule;
import synod.sim.SimulationFailure;
import synod.sim.Swarm;
import synod.sim.client.Client;
import synod.sim.node.Computer;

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

  /**
   * Maximum age of an acceptor log copy when it is restored, in nanoseconds. Nodes write a marker
   * to their disks every two seconds and at each start.
   */
  private static final long LONGEST_LIFE_OF_A_COPY = 3_000_000_000L;

  private static final Formation.Report UNFORMED =
      new Formation.Report(Formation.Standing.UNFORMED, null);

  private final NodeConfig.Chaos chaos;

  private ActorSimulation(SplittableRandom random, Swarm swarm, boolean readable) {
    super(random, swarm, false, readable);
    chaos = chaos(random);
    watch().addReplica();
    swarm.acceptors().forEach(name -> add(name, EnumSet.allOf(Role.class)));
    swarm.learners().forEach(name -> add(name, EnumSet.of(Role.LEARNER, Role.GATEWAY)));
    if (random.nextInt(4) == 0) {
      nodes().forEach(node -> node.disk().advance(UNFORMED));
    }
    if (random.nextInt(3) == 0) {
      setBack(node(swarm.acceptors().get(random.nextInt(swarm.acceptors().size()))));
    }
  }

  private void add(String name, Set<Role> roles) {
    add(new Host(this, name, nodes().size(), roles));
  }

  /** Copies an acceptor's log, and later restores the outdated copy. */
  private void setBack(Host victim) {
    long lasting = random().nextLong(LONGEST_LIFE_OF_A_COPY);
    queue()
        .after(
            random().nextLong(LONGEST_LIFE_OF_A_COPY),
            () -> {
              MemoryAcceptorLog copy = victim.disk().copyOfLog();
              queue().after(lasting, () -> setBack(victim, copy));
            });
  }

  private void setBack(Host victim, MemoryAcceptorLog copy) {
    if (!isHealed() && victim.isUp() && isDispensable(victim, copy)) {
      trace().say("%s  is set back", victim);
      victim.crash();
      victim.disk().setBack(copy);
    }
  }

  /**
   * Whether the acceptor's log can safely be replaced with the outdated copy. The cluster must be
   * able to tolerate the loss of the acceptor. Enough other acceptors must also know that the copy
   * is outdated, so that one of them informs the restored acceptor before it is allowed to vote.
   */
  private boolean isDispensable(Host victim, MemoryAcceptorLog copy) {
    Quorums quorums = swarm().quorums();
    long last = lastMark(copy.histories(), victim);
    long unaware =
        quorums.acceptors().stream()
            .filter(name -> !name.equals(victim.name()))
            .filter(name -> lastMark(node(name).disk().histories(), victim) <= last)
            .count();
    return Math.max(quorums.phase1(), quorums.phase2()) < quorums.acceptors().size()
        && unaware < Math.min(quorums.phase1(), quorums.phase2()) - 1;
  }

  private static long lastMark(Map<String, DiskHistory> histories, Host of) {
    return histories.containsKey(of.name()) ? histories.get(of.name()).latest().number() : 0;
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
    Swarm swarm = SHORT.of(Swarm.draw(random));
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
      Host another = (Host) anyNode();
      network().carryForClient(() -> ask(client, another, request));
    }
    return twice;
  }

  private void ask(Client client, Host gateway, Request request) {
    trace().add(5, client.name().hashCode() * 31L + gateway.name().hashCode());
    gateway.ask("akka://clients@" + client.name() + ":1/user/client", request);
  }

  /** Sends a message from a node's actor to an actor of another node or of a client. */
  void send(Host from, String to, String actor, Object message) {
    Host node = node(to);
    if (node == null) {
      network().carryForClient(() -> answer(client(to), message));
      return;
    }
    Optional<Message> said = VirtualNode.fromElsewhere(message);
    said.ifPresent(inside -> said(from, to, actor, inside));
    Object kind = said.isPresent() ? said.get() : message;
    network().carry(from, node, kind, () -> deliver(from.name(), node, actor, message));
  }

  /** Observes a message from one role to another role, on the same node or on another node. */
  void said(Host from, String to, String actor, Message message) {
    Role role = Role.valueOf(actor.toUpperCase(Locale.ROOT));
    watch().sent(from, new Effect.Send(to, role, message));
  }

  private void deliver(String from, Host to, String actor, Object message) {
    trace().add(5, from.hashCode() * 31L + to.name().hashCode());
    trace().add(6, actor.hashCode() * 31L + message.getClass().getName().hashCode());
    if (trace().isReadable()) {
      Optional<Message> said = VirtualNode.fromElsewhere(message);
      String text = said.map(Lines::of).orElse(message.getClass().getSimpleName());
      trace().say("%s -> %s %s  %s", from, to, actor, text);
    }
    to.receive(actor, message);
  }

  private static void answer(Client client, Object message) {
    Reply reply = (Reply) message;
    client.answered(reply.id(), reply.outcome());
  }

  // Configuration

  /** The configuration of a process on this host. */
  NodeConfig config(Host host) {
    List<Member> nodes = nodes().stream().map(each -> describe((Host) each)).toList();
    PaxosSettings settings = swarm().settings();
    return new NodeConfig(
        "synod",
        nodes.get(host.index()),
        nodes.get(host.index()),
        nodes,
        swarm().quorums(),
        List.of("n1"),
        Path.of("unused"),
        Optional.empty(),
        true,
        false,
        "3.5.30",
        new NodeConfig.Timing(
            settings.heartbeatInterval(),
            settings.electionTimeoutMin(),
            settings.electionTimeoutMax(),
            settings.retransmitInterval(),
            Duration.ofSeconds(1),
            Duration.ofSeconds(2),
            Duration.ofMillis(1)),
        new NodeConfig.Limits(
            settings.pipelineDepth(),
            settings.maxBatchBytes(),
            1_000,
            Math.max(LEAST_PART_BYTES, settings.partBytes()),
            0,
            0,
            1 << 20,
            1 << 20),
        NodeConfig.Admission.DEFAULT,
        isHealed() ? calm() : chaos,
        NodeConfig.Security.NONE,
        new NodeConfig.Housekeeping(
            20, 4 << 10, NodeConfig.Retention.DEFAULT, Duration.ofSeconds(2), Optional.empty()));
  }

  private static Member describe(Host host) {
    return new Member(host.name(), host.name(), 1, 2, new Member.EtcdPort(3, false), host.roles());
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
