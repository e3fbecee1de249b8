package synod.sim.client;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import synod.paxos.Configuration;
import synod.paxos.Quorums;
import synod.paxos.acceptor.AutoJoin;
import synod.paxos.acceptor.AutoJoin.Application;
import synod.paxos.acceptor.AutoJoin.Decision;
import synod.paxos.acceptor.AutoJoin.Report;
import synod.sim.Simulation;
import synod.sim.Swarm;
import synod.sim.mutant.Mutant;
import synod.sim.node.Computer;
import synod.sim.node.SimDisk;
import synod.sim.node.SimNode;
import synod.sim.rule.Epochs;

/**
 * Drives the production {@link AutoJoin} core. A node that lacks its vote applies to the leader's
 * node, which polls all nodes through the faulty network and submits the resulting change.
 */
public final class Repairs {
  private static final long APPLY_INTERVAL = 60 * Swarm.MILLI;
  private static final long POLL_TIMEOUT = 40 * Swarm.MILLI;

  /**
   * Everything on which a decision depends.
   *
   * @param chosen the highest slot that the coordinator knew to be chosen when the poll began
   */
  public record Poll(
      Application application,
      Configuration members,
      Set<String> removed,
      Map<String, Report> reports,
      long chosen) {
    public Poll with(Map<String, Report> others) {
      return new Poll(application, members, removed, others, chosen);
    }
  }

  /** The state that one process keeps for its decisions. */
  private static final class Coordinator {
    final AutoJoin core = new AutoJoin(true);
    final Set<String> deciding = new HashSet<>();
    boolean isRepairing;
  }

  private final Simulation sim;
  private final Operator operator;
  private final Epochs epochs;

  /** The coordinators, by node and process. */
  private final Map<String, Coordinator> coordinators = new HashMap<>();

  /** The nodes that want a vote even if they are not members. */
  private final Set<Computer> joining = new HashSet<>();

  public Repairs(Simulation sim, Operator operator) {
    this.sim = sim;
    this.operator = operator;
    this.epochs = sim.watch().epochs();
    if (sim.swarm().repairs()) {
      sim.queue().after(APPLY_INTERVAL, this::applyForVotes);
    }
  }

  /** Makes a node apply until the faults end, even if an operator has removed it. */
  public void join(Computer node) {
    if (!sim.swarm().learners().contains(node.name()) && !node.isWitness()) {
      joining.add(node);
    }
  }

  /**
   * Applies from a second process with a node's name, whose disk is a clone or is empty. The polls
   * do not reach that process, because the name has only one address.
   */
  public void applyAsTwin(Computer node) {
    if (!node.isWitness() || epochs.latest().witnesses().contains(node.name())) {
      apply(node, sim.random().nextBoolean() ? node.disk().id() : node.name() + ".twin");
    }
  }

  /** Whether every acceptor whose machine exists votes with its current disk. */
  public boolean areComplete() {
    return !sim.swarm().repairs()
        || sim.present().stream().noneMatch(node -> hasLostDisk(epochs.latest(), node));
  }

  private static boolean hasLostDisk(Configuration members, Computer node) {
    return members.quorums().acceptors().contains(node.name()) && !votes(members, node);
  }

  private static boolean votes(Configuration members, Computer node) {
    return Mutant.NONE.admits(members, (SimNode) node);
  }

  private void applyForVotes() {
    for (Computer node : sim.present()) {
      Configuration members = epochs.of(node.epoch());
      boolean joins = joining.contains(node) && !sim.isHealed() && !votes(members, node);
      if (node.servesUpTo() >= 0 && (joins || hasLostDisk(members, node))) {
        apply(node, node.disk().id());
      }
    }
    sim.queue().after(APPLY_INTERVAL, this::applyForVotes);
  }

  private void apply(Computer node, String disk) {
    Application application = new Application(node.name(), disk, Set.copyOf(sim.swarm().nodes()));
    for (Computer leader : sim.present()) {
      if (leader.isLeading()) {
        send(node, leader, application, () -> poll((SimNode) leader, application));
      }
    }
  }

  private void send(Computer from, Computer to, Object message, Runnable handler) {
    if (from == to) {
      to.here(handler);
    } else {
      sim.network().carry(from, to, message, () -> to.here(handler));
    }
  }

  private void poll(SimNode leader, Application application) {
    Coordinator coordinator =
        coordinators.computeIfAbsent(leader + " " + leader.process(), any -> new Coordinator());
    if (!leader.isLeading()
        || leader.servesUpTo() < 0
        || coordinator.isRepairing
        || !coordinator.deciding.add(application.node())) {
      return;
    }
    Configuration members = epochs.roster(leader.epoch());
    Map<String, Report> reports = new TreeMap<>();
    Poll poll =
        new Poll(
            application, members, epochs.removed(members.epoch()), reports, leader.servesUpTo());
    for (Computer node : sim.present()) {
      if (members.proposers().contains(node.name()) || node.name().equals(application.node())) {
        send(leader, node, poll, () -> answer(node, leader, reports));
      }
    }
    leader.later(
        POLL_TIMEOUT,
        () -> {
          coordinator.deciding.remove(application.node());
          if (!coordinator.isRepairing) {
            decide(leader, coordinator, poll.with(new TreeMap<>(reports)));
          }
        });
  }

  private void answer(Computer node, Computer leader, Map<String, Report> reports) {
    if (node.servesUpTo() >= 0) {
      Report report =
          new Report(
              node.disk().id(),
              node.servesUpTo(),
              !node.disk().hasFailed(),
              votes(epochs.of(node.epoch()), node));
      send(node, leader, report, () -> reports.put(node.name(), report));
    }
  }

  private void decide(SimNode leader, Coordinator coordinator, Poll poll) {
    Poll seen = sim.mutant().polled(poll);
    Decision decision =
        coordinator.core.decide(
            seen.application(),
            seen.members(),
            seen.removed(),
            seen.reports(),
            seen.chosen(),
            leader.now());
    sim.trace().say("%s  decides %s for %s", leader, decision, poll.application().disk());
    Configuration next = sim.mutant().repaired(poll, after(poll, decision));
    sim.watch().decided(poll, next);
    // A promotion can raise the quorum. If disks were lost during the poll, it would stop the
    // cluster permanently, and the simulation never destroys more than the protocol tolerates.
    if (next != poll.members() && (decision != Decision.PROMOTE || operator.isViable(next))) {
      coordinator.isRepairing = true;
      operator.submit(leader, poll.members().epoch(), Epochs.encode(next));
      leader.later(sim.swarm().settings().electionTimeoutMax().toNanos(), () -> end(coordinator));
    }
  }

  private static void end(Coordinator coordinator) {
    coordinator.isRepairing = false;
  }

  /** Returns the members after a decision; the same object if nothing changes. */
  private static Configuration after(Poll poll, Decision decision) {
    Configuration members = poll.members();
    String node = poll.application().node();
    Quorums quorums = members.quorums();
    TreeMap<String, String> disks = new TreeMap<>();
    quorums.acceptors().forEach(name -> disks.put(name, SimDisk.firstOf(name)));
    disks.putAll(members.disks());
    TreeSet<String> proposers = new TreeSet<>(members.proposers());
    switch (decision) {
      case ADD -> proposers.add(node);
      case REPLACE_DISK -> disks.put(node, poll.application().disk());
      case PROMOTE -> {
        disks.put(node, poll.application().disk());
        quorums = Quorums.majority(disks.keySet());
      }
      default -> {
        return members;
      }
    }
    return new Configuration(members.epoch() + 1, 0, quorums, disks, proposers, proposers);
  }
}
