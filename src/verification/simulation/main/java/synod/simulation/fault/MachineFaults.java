package synod.simulation.fault;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import synod.membership.Members;
import synod.membership.NodeRecord;
import synod.paxos.Quorums;
import synod.paxos.acceptor.MemoryAcceptorLog;
import synod.simulation.base.Swarm;
import synod.simulation.node.Computer;
import synod.simulation.node.Epochs;
import synod.simulation.node.SimDisk;
import synod.simulation.node.World;
import synod.store.InMemoryReplica;
import synod.store.KvStateMachine;

/** Destroys, damages, copies and exchanges disks and machines, within the {@link FaultLimits}. */
public final class MachineFaults {
  private final World sim;
  private final SplittableRandom random;
  private final Epochs epochs;
  private final FaultLimits limits;

  /** For each node, an earlier copy of its disk. */
  private final Map<Computer, SimDisk.Image> copies = new HashMap<>();

  /** The machines that have a disk set aside, which was written under their present name. */
  private final Set<Computer> unmounted = new HashSet<>();

  private boolean isHiding;

  MachineFaults(World sim, FaultLimits limits) {
    this.limits = limits;
    this.sim = sim;
    this.random = sim.random();
    this.epochs = sim.epochs();
  }

  void strike(Swarm.Fault fault, Computer victim) {
    // A disk that is set aside stays intact only if no copy of it is used meanwhile.
    if ((!epochs.isFormed() && fault != Swarm.Fault.DISK_LOSS)
        || (fault == Swarm.Fault.ROLLBACK && unmounted.contains(victim))) {
      return;
    } else if (fault == Swarm.Fault.HIDDEN_ROLLBACK) {
      hideRollback(sim.anyNode());
    } else if (fault == Swarm.Fault.ROLLBACK && !copies.containsKey(victim)) {
      victim.crash();
      copies.put(victim, victim.disk().image());
    } else if (fault == Swarm.Fault.TWIN || fault == Swarm.Fault.RENAME) {
      outsider(victim)
          .ifPresent(machine -> reuse(machine, fault == Swarm.Fault.TWIN ? victim : null));
    } else if (crashIfSpare(victim)) {
      changeDisk(fault, victim);
    }
  }

  private void hideRollback(Computer victim) {
    Members members = epochs.latest();
    if (isHiding
        || !victim.isIn(members)
        || !members.isVoterDisk(victim.name(), victim.disk().id())) {
      return;
    }
    isHiding = true;
    List<Computer> others = new ArrayList<>(sim.present());
    others.removeIf(node -> node == victim || !node.isIn(members) || !members.isVoter(node.name()));
    Collections.rotate(others, random.nextInt(members.quorums().size()));
    int count = Math.min(others.size(), members.quorums().size() - members.quorums().phase2());
    List<Computer> behind = others.subList(0, count);
    List<Computer> holders = new ArrayList<>(sim.nodes());
    holders.removeIf(node -> node == victim || behind.contains(node));
    SimDisk.Image copy = victim.disk().image();
    int mounts = victim.disk().mounts();
    // The acceptors that fall behind can prove the rollback only if they are cut off later.

    long before = random.nextBoolean() ? 0 : sim.millis(1, 400);
    long missed = sim.millis(100, 700);
    List<Computer> serving = Stream.concat(holders.stream(), Stream.of(victim)).toList();
    sim.duringFaults(before, () -> cut(behind, serving, true, missed));
    sim.duringFaults(
        before + missed,
        () -> {
          long hidden = sim.millis(1_000, 2_500);
          sim.duringFaults(hidden, () -> isHiding = false);
          if (victim.disk().mounts() == mounts
              && !unmounted.contains(victim)
              && crashIfSpare(victim)) {
            victim.disk().mount(imageOrFiles(copy).outdatedIn(epochs.latest().epoch()));
            cut(List.of(victim), holders, true, hidden);
            // With a cut in one direction, they hear the holders, but cannot fetch from them.
            cut(behind, holders, random.nextBoolean(), hidden);
          }
        });
  }

  private SimDisk.Image imageOrFiles(SimDisk.Image copy) {
    return random.nextInt(3) == 0 ? copy.asFiles() : copy;
  }

  private void cut(
      List<Computer> senders, List<Computer> receivers, boolean isMutual, long lasting) {
    for (Computer from : senders) {
      for (Computer to : receivers) {
        sim.network().cut(from, to, 1);
        sim.duringFaults(lasting, () -> sim.network().cut(from, to, -1));
      }
    }
    if (isMutual) {
      cut(receivers, senders, false, lasting);
    }
  }

  /** Crashes a node if the cluster can do without its disk, and returns whether it still can. */
  private boolean crashIfSpare(Computer victim) {
    if (!limits.canDoWithout(victim)) {
      return false;
    }
    victim.crash();
    // The crash may have completed a write that has chosen another epoch.
    return limits.canDoWithout(victim);
  }

  private void changeDisk(Swarm.Fault fault, Computer victim) {
    SimDisk disk = victim.disk();
    switch (fault) {
      case MACHINE_LOSS -> {
        if (limits.hasOtherProposer(victim)) {
          victim.lose();
        }
      }
      case DISK_LOSS -> disk.replace();
      case ROLLBACK -> {
        SimDisk.Image copy =
            random.nextBoolean() ? copies.remove(victim) : copies.put(victim, disk.image());
        disk.mount(
            imageOrFiles(copy)
                .outdatedIn(
                    sim.node(victim.name()) == victim ? epochs.latest().epoch() : Long.MAX_VALUE));
      }
      case LATE_MOUNT -> {
        if (!unmounted.remove(victim)) {
          unmounted.add(victim);
        }
        disk.toggleMount();
      }
      case DAMAGE -> {
        if (disk.membership().isFormed() && !disk.isForeign() && victim.isIn(epochs.latest())) {
          disk.damage(random.nextBoolean() ? SimDisk.Damage.STATE : SimDisk.Damage.LOG);
        }
      }
      case FOREIGN_DISK -> {
        if (victim.isIn(epochs.latest())) {
          disk.mount(foreignDisk(victim, random.nextBoolean()).outdatedIn(epochs.latest().epoch()));
        }
      }
      default -> throw new IllegalArgumentException("not a fault of a disk: " + fault);
    }
  }

  /** Returns the disk of a cluster whose only member is the given node. */
  public static SimDisk.Image foreignDisk(Computer node, boolean isWritten) {
    String id = node.disk().newId();
    Members members =
        Members.initialMembers(
            SimDisk.FOREIGN,
            "",
            List.of(node.member()),
            Quorums.majority(List.of(node.name())),
            Map.of(node.name(), id));
    InMemoryReplica replica = new InMemoryReplica();
    if (isWritten) {
      replica.client().put("foreign", "data");
      replica.machine.write();
      replica.store.flush();
    }
    NodeRecord stored =
        new NodeRecord(NodeRecord.Stage.FORMED, id, "", List.of(), members, members, null, null);
    return new SimDisk.Image(
        stored, new MemoryAcceptorLog(), replica.store, 0, -1, SimDisk.Damage.NONE);
  }

  /** Returns a machine of the same kind as the given node that is not a member. */
  private Optional<Computer> outsider(Computer like) {
    List<Computer> all =
        sim.present().stream()
            .filter(node -> node != like && node.member().kind() == like.member().kind())
            .filter(
                node -> epochs.latest().at(node.address()).isEmpty() && !unmounted.contains(node))
            .filter(limits::canDoWithout)
            .filter(limits::hasOtherProposer)
            .toList();
    return all.isEmpty() ? Optional.empty() : Optional.of(all.get(random.nextInt(all.size())));
  }

  /**
   * Starts a machine under another name.
   *
   * @param original the node whose name, and perhaps whose data, it gets; null for a new name
   */
  private void reuse(Computer machine, Computer original) {
    machine.crash();
    copies.remove(machine);
    machine.rename(
        original == null ? machine.host() + "_" + machine.disk().mounts() : original.name());
    if (original != null
        && random.nextBoolean()
        && !original.disk().isForeign()
        && limits.canDoWithout(original)) {
      original.crash();
      machine.disk().mount(original.disk().image().outdatedIn(Long.MAX_VALUE));
    } else {
      machine.disk().replace();
    }
  }

  /**
   * Empties the foreign disks, as the message of a fenced node advises. A voter whose foreign disk
   * has never been written needs no help.
   */
  void heal() {
    for (Computer node : sim.present()) {
      if (node.disk().isForeign()
          && !(epochs.latest().isVoter(node.name())
              && new KvStateMachine(node.disk().image().state()).leaderHistory().lastWrite()
                  == 0)) {
        node.crash();
        node.disk().replace();
      }
    }
  }
}
