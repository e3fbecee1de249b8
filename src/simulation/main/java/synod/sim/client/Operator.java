package synod.sim.client;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeSet;
import synod.model.internal.Command;
import synod.model.request.Operation;
import synod.model.request.Request;
import synod.paxos.Configuration;
import synod.paxos.ProtocolEvent;
import synod.paxos.Quorums;
import synod.sim.Simulation;
import synod.sim.Swarm;
import synod.sim.mutant.Mutant;
import synod.sim.node.Computer;
import synod.sim.node.SimDisk;
import synod.sim.node.SimNode;
import synod.sim.rule.Epochs;
import synod.store.Epoch;

/**
 * Changes the membership at random times and destroys machines and disks, but never more than the
 * protocol tolerates. Quorums remain available in every configuration that may still be needed:
 *
 * <ul>
 *   <li>the latest configuration;
 *   <li>the previous configuration, until the latest has a leader;
 *   <li>requested configurations that may still be chosen, since any acceptor may hold them.
 * </ul>
 */
public final class Operator {
  private static final int LARGEST = 5;
  private static final int MOST_DISKS = 40;

  private final Simulation sim;
  private final SplittableRandom random;
  private final Epochs epochs;
  private final List<Asked> asked = new ArrayList<>();

  /** For each node, an earlier copy of its disk. */
  private final Map<Computer, SimDisk.Image> copies = new HashMap<>();

  /** The highest epoch in which a leader has been elected. */
  private long led;

  private int disksLost;

  private record Asked(long from, Configuration members) {}

  public Operator(Simulation sim) {
    this.sim = sim;
    this.random = sim.random();
    this.epochs = sim.watch().epochs();
  }

  public void published(ProtocolEvent event) {
    if (event instanceof ProtocolEvent.LeaderElected elected) {
      led = Math.max(led, elected.ballot().epoch());
    }
  }

  public void strike(Swarm.Fault fault, Computer victim) {
    if (fault == Swarm.Fault.CHANGE) {
      change();
    } else if (canDoWithout(victim) && fault == Swarm.Fault.MACHINE_LOSS) {
      victim.lose();
    } else if (canDoWithout(victim) && disksLost < MOST_DISKS) {
      victim.crash();
      changeDisk(fault, victim);
    }
  }

  private void changeDisk(Swarm.Fault fault, Computer victim) {
    SimDisk disk = victim.disk();
    if (fault == Swarm.Fault.ROLLBACK && !copies.containsKey(victim)) {
      copies.put(victim, disk.image());
      return;
    }
    disksLost++;
    if (fault == Swarm.Fault.ROLLBACK) {
      // The node's disk marks, which only the simulation of actors runs, reveal the rollback.
      disk.mount(copies.remove(victim), !sim.mutant().noticesRollbacks());
    } else if (fault == Swarm.Fault.DISK_LOSS) {
      disk.replace();
    } else {
      disk.toggleMount();
    }
  }

  private void change() {
    List<Computer> able =
        new ArrayList<>(
            sim.present().stream()
                .filter(node -> !sim.swarm().learners().contains(node.name()))
                .toList());
    List<String> disks = new ArrayList<>();
    int witnesses = 0;
    for (int left = 1 + random.nextInt(LARGEST); left > 0 && !able.isEmpty(); left--) {
      Computer node = able.remove(random.nextInt(able.size()));
      // Witnesses must be a minority, or the log could never be trimmed.
      if (!node.isWitness() || 2 * (witnesses + 1) <= disks.size() + 1) {
        witnesses += node.isWitness() ? 1 : 0;
        disks.add(node.disk().id());
      }
    }
    if (disks.isEmpty()) {
      return;
    }
    int n = disks.size();
    int phase2 = random.nextInt(4) == 0 ? 1 + random.nextInt(n) : n / 2 + 1;
    byte[] members = Epochs.encode(Math.max(n / 2 + 1, n - phase2 + 1), phase2, disks);
    long present = epochs.latest().epoch();
    // Simulate two operators who change the membership concurrently, or an operator who acts on an
    // outdated epoch.
    long from = random.nextInt(6) > 0 ? present : Math.max(0, present - 1 + random.nextInt(3));
    submit((SimNode) sim.anyReplica(), from, members);
  }

  /** Requests a change of the members of epoch {@code from}. */
  void submit(SimNode gateway, long from, byte[] members) {
    asked.add(new Asked(from, epochs.decode(new Epoch(from + 1, 1, members))));
    Command command = new Command.Configure(from, members);
    gateway.request(new Request(0, new Operation.Write(command), null, 800), outcome -> {});
  }

  /** Whether enough of these members have their machines and disks. */
  boolean isViable(Configuration members) {
    return hasQuorums(members, null);
  }

  private boolean canDoWithout(Computer victim) {
    Configuration latest = epochs.latest();
    List<Configuration> needed = new ArrayList<>(List.of(latest));
    if (led < latest.epoch()) {
      needed.add(epochs.of(latest.epoch() - 1));
    }
    asked.stream()
        .filter(change -> change.from() >= latest.epoch())
        .forEach(change -> needed.add(change.members()));
    return sim.present().size() > 1
        && needed.stream().allMatch(members -> hasQuorums(members, victim));
  }

  private boolean hasQuorums(Configuration members, Computer without) {
    Quorums quorums = members.quorums();
    TreeSet<String> left = new TreeSet<>();
    for (Computer node : sim.present()) {
      if (node != without
          && Mutant.NONE.admits(members, (SimNode) node)
          && (!node.isWitness() || canRelyOn(node, members, without))) {
        left.add(node.name());
      }
    }
    return quorums.isPhase1(left) && quorums.isPhase2(left);
  }

  /**
   * Whether a witness can stand in for a voter. The witness must have entered the epoch, and a
   * remaining voter must hold the state before the witness's log.
   */
  private boolean canRelyOn(Computer witness, Configuration members, Computer without) {
    return members == epochs.of(witness.epoch())
        && sim.present().stream()
            .filter(node -> node != without && !node.isWitness())
            .filter(node -> Mutant.NONE.admits(members, (SimNode) node))
            .anyMatch(node -> node.disk().snapshots().held() >= sim.watch().trimmedBelow() - 1);
  }
}
