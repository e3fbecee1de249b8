package synod.torture.fault;

import static synod.torture.machine.FaultKind.BANDWIDTH;
import static synod.torture.machine.FaultKind.CLOCK;
import static synod.torture.machine.FaultKind.CLONED_DISK;
import static synod.torture.machine.FaultKind.CPU;
import static synod.torture.machine.FaultKind.DISK_FULL;
import static synod.torture.machine.FaultKind.DISK_LOSS;
import static synod.torture.machine.FaultKind.FILE_TABLE;
import static synod.torture.machine.FaultKind.FOREIGN_DISK;
import static synod.torture.machine.FaultKind.FROZEN;
import static synod.torture.machine.FaultKind.GROWTH;
import static synod.torture.machine.FaultKind.HOSTILE;
import static synod.torture.machine.FaultKind.KILL;
import static synod.torture.machine.FaultKind.LAST_FRAME;
import static synod.torture.machine.FaultKind.LATENCY;
import static synod.torture.machine.FaultKind.LOSS;
import static synod.torture.machine.FaultKind.MEMBERS;
import static synod.torture.machine.FaultKind.OLD_DISK;
import static synod.torture.machine.FaultKind.PARTITION;
import static synod.torture.machine.FaultKind.PAUSE;
import static synod.torture.machine.FaultKind.POWER_LOSS;
import static synod.torture.machine.FaultKind.ROLLING_RESTART;
import static synod.torture.machine.FaultKind.SLOW_READERS;
import static synod.torture.machine.FaultKind.TURNOVER;
import static synod.torture.machine.FaultKind.TURNOVER_KILL;
import static synod.torture.machine.FaultKind.VANISH;
import static synod.torture.machine.FaultKind.WIPE_ALL;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import synod.cli.io.CommandFailedException;
import synod.storage.DataDirectory;
import synod.storage.file.AcknowledgedMark;
import synod.storage.file.Identity;
import synod.storage.rocksdb.StateStorage;
import synod.torture.fault.DiskFaults.Depth;
import synod.torture.fault.Fault.Effect;
import synod.torture.machine.CpuLimits;
import synod.torture.machine.DelayLine;
import synod.torture.machine.FaultKind;
import synod.torture.machine.Lab;
import synod.torture.machine.Machines;
import synod.torture.machine.Network;
import synod.torture.machine.Shell;

/** The catalog of faults that the test cluster supports. */
public final class Faults {
  private final List<Fault> all = new ArrayList<>();

  private Faults() {}

  /**
   * Returns the faults of the requested kinds, always in the same order.
   *
   * @param missing receives each unsupported kind with the reason
   */
  public static List<Fault> of(Lab lab, Set<FaultKind> wanted, Map<FaultKind, String> missing) {
    Faults faults = new Faults();
    faults.add(KILL, "one node", fault -> ProcessFaults.kill(fault, 1));
    faults.add(KILL, "two nodes", fault -> ProcessFaults.kill(fault, 2));
    faults.add(KILL, "all nodes", fault -> ProcessFaults.kill(fault, lab.size()));
    faults.add(ROLLING_RESTART, "", ProcessFaults::rollingRestart);
    faults.add(PAUSE, "leader", ProcessFaults::pause);
    Machines machines = lab.machines();
    machines.network().ifPresent(network -> faults.addNetwork(lab, network, wanted, missing));
    machines.cpuLimits().ifPresent(faults::addCpu);
    machines.disks().ifPresent(disks -> faults.addDisks(new DiskFaults(lab, disks), lab.size()));
    faults.addRepairs();
    faults.add(FILE_TABLE, "", ProcessFaults::exhaustFileTable);
    if (wanted.contains(FILE_TABLE) && Shell.find(ProcessFaults.PRLIMIT).isEmpty()) {
      missing.put(FILE_TABLE, ProcessFaults.PRLIMIT + " is not installed");
    }
    faults.add(SLOW_READERS, "", fault -> new SlowReadersFault().apply(fault));
    faults.addHostile(lab);
    faults.addMembers("replace", MemberFaults::replaceOne);
    faults.addMembers("grow and shrink", MemberFaults::growAndShrink);
    faults.add(FROZEN, "", fault -> new MemberFaults(fault, false).replaceFrozen());
    faults.add(GROWTH, "", fault -> new MemberFaults(fault, false).growFromOne());
    faults.add(TURNOVER, "", fault -> new MemberFaults(fault, false).turnOver());
    faults.add(TURNOVER_KILL, "", fault -> new MemberFaults(fault, true).turnOver());
    machines.clocks().ifPresent(clocks -> faults.addClocks(new ClockFaults(lab, clocks)));
    return faults.all.stream()
        .filter(fault -> wanted.contains(fault.kind()) && !missing.containsKey(fault.kind()))
        .toList();
  }

  private void add(FaultKind kind, String variant, Function<Injection, Effect> action) {
    all.add(new Fault(kind, variant, action));
  }

  private void addNetwork(
      Lab lab, Network network, Set<FaultKind> wanted, Map<FaultKind, String> missing) {
    add(PARTITION, "halves", fault -> new DropFaults(fault, network).halves());
    add(PARTITION, "one way", fault -> new DropFaults(fault, network).oneWay());
    // A ring of three nodes is not a partition, because every node can reach both other nodes.
    if (lab.size() > 3) {
      add(PARTITION, "ring", fault -> new DropFaults(fault, network).ring());
    }
    add(PARTITION, "clients", fault -> new DropFaults(fault, network).clients());
    add(LOSS, "", fault -> new DropFaults(fault, network).loss());
    String probed = lab.nodes().get(0).name();
    add(BANDWIDTH, "", fault -> SlowFaults.bandwidth(fault, network));
    add(LATENCY, "steady", fault -> SlowFaults.latency(fault, network, false));
    add(LATENCY, "leader killed", fault -> SlowFaults.latency(fault, network, true));
    add(VANISH, "one node", fault -> VanishFault.apply(fault, network, false));
    add(VANISH, "all nodes", fault -> VanishFault.apply(fault, network, true));
    Runnable limitBandwidth =
        () -> {
          network.shape(probed, SlowFaults.tokenBucket(1_000));
          network.unshape(probed);
        };
    // Try these faults on one node, because the kernel may not support them.
    Map<FaultKind, Runnable> probes =
        Map.of(
            BANDWIDTH,
            limitBandwidth,
            LATENCY,
            () -> new DelayLine(network, probed, List.of(), 0).end());
    for (FaultKind kind : wanted) {
      try {
        probes.getOrDefault(kind, () -> {}).run();
      } catch (CommandFailedException e) {
        missing.put(kind, e.getMessage());
      }
    }
  }

  private void addHostile(Lab lab) {
    add(HOSTILE, "nested fields", HostileFaults::nestedFields);
    add(HOSTILE, "unfinished streams", HostileFaults::unfinishedStreams);
    add(HOSTILE, "long paths", HostileFaults::longPaths);
    add(HOSTILE, "overlapping watches", HostileFaults::overlappingWatches);
    add(HOSTILE, "backlog", HostileFaults::backlog);
    add(HOSTILE, "settings", HostileFaults::settings);
    add(HOSTILE, "resets", HostileFaults::resets);
    add(HOSTILE, "unread answers", HostileFaults::unreadAnswers);
    if (lab.ca().isPresent()) {
      add(HOSTILE, "client hellos", HostileFaults::clientHellos);
    }
  }

  private void addCpu(CpuLimits limits) {
    add(CPU, "leader", fault -> SlowFaults.starve(fault, limits, false));
    add(CPU, "all nodes", fault -> SlowFaults.starve(fault, limits, true));
  }

  private void addDisks(DiskFaults disks, int nodes) {
    add(POWER_LOSS, "one node", fault -> disks.cutPower(fault, 1));
    if (nodes / 2 > 1) {
      add(POWER_LOSS, "a minority", fault -> disks.cutPower(fault, nodes / 2));
    }
    add(POWER_LOSS, "all nodes", fault -> disks.cutPower(fault, nodes));
    add(LAST_FRAME, "", fault -> new RepairFaults(fault).damageLastFrame(disks));
    add(DISK_FULL, "one nearly", fault -> disks.fill(fault, 1, Depth.NEARLY));
    add(DISK_FULL, "three nearly", fault -> disks.fill(fault, 3, Depth.NEARLY));
    add(DISK_FULL, "one to the last byte", fault -> disks.fill(fault, 1, Depth.FULL));
    add(DISK_FULL, "one started on it", fault -> disks.fill(fault, 1, Depth.STARTED_ON));
  }

  private void addRepairs() {
    add(DISK_LOSS, "wiped", fault -> new RepairFaults(fault).wipe());
    addDamage("identity", Identity.FILE);
    addDamage("log", DataDirectory.ACCEPTOR + "/" + AcknowledgedMark.FILE);
    addDamage("state", StateStorage.DIRECTORY + "/CURRENT");
    add(OLD_DISK, "", fault -> new RepairFaults(fault).rollBack());
    add(CLONED_DISK, "the original runs", fault -> new RepairFaults(fault).cloneDisk(false));
    add(CLONED_DISK, "the original is frozen", fault -> new RepairFaults(fault).cloneDisk(true));
    add(FOREIGN_DISK, "with data", fault -> new RepairFaults(fault).foreignDisk());
    add(FOREIGN_DISK, "unwritten", fault -> new RepairFaults(fault).unwrittenForeignDisk());
    add(WIPE_ALL, "", fault -> new RepairFaults(fault).wipeAll());
  }

  private void addDamage(String part, String file) {
    add(DISK_LOSS, "damaged " + part, fault -> new RepairFaults(fault).damage(file));
  }

  private void addMembers(String variant, Function<MemberFaults, Effect> change) {
    add(MEMBERS, variant, fault -> change.apply(new MemberFaults(fault, false)));
    add(MEMBERS, variant + " with a kill", fault -> change.apply(new MemberFaults(fault, true)));
  }

  private void addClocks(ClockFaults clocks) {
    add(CLOCK, "two for a while", clocks::jump);
    add(CLOCK, "one stays ahead", clocks::stayAhead);
  }
}
