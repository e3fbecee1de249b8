package synod.lab.fault;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import synod.lab.fault.DiskFault.Depth;
import synod.lab.machine.FaultKind;
import synod.lab.machine.Lab;
import synod.lab.machine.Network;
import synod.lab.machine.Shell;

/** All faults that this lab supports. */
public final class Faults {
  private Faults() {}

  /**
   * @param missing receives unsupported kinds, with reasons
   */
  public static List<Fault> of(Lab lab, Set<FaultKind> wanted, Map<FaultKind, String> missing) {
    List<Fault> faults = new ArrayList<>();
    faults.add(new KillFault(lab, "one node", 1));
    faults.add(new KillFault(lab, "two nodes", 2));
    faults.add(new KillFault(lab, "all nodes", lab.size()));
    faults.add(new RestartFault(lab));
    faults.add(new PauseFault(lab));
    lab.network().ifPresent(network -> faults.addAll(ofNetwork(lab, network, wanted, missing)));
    lab.disks()
        .ifPresent(
            disks -> {
              faults.add(new PowerFault(lab, disks, "one node", 1));
              if (lab.size() / 2 > 1) {
                faults.add(new PowerFault(lab, disks, "a minority", lab.size() / 2));
              }
              faults.add(new PowerFault(lab, disks, "all nodes", lab.size()));
              faults.add(new DiskFault(lab, disks, "one nearly", 1, Depth.NEARLY));
              faults.add(new DiskFault(lab, disks, "three nearly", 3, Depth.NEARLY));
              faults.add(new DiskFault(lab, disks, "one to the last byte", 1, Depth.FULL));
              faults.add(new DiskFault(lab, disks, "one started on it", 1, Depth.STARTED_ON));
            });
    if (Shell.find(FileTableFault.TOOL).isPresent()) {
      faults.add(new FileTableFault(lab));
    } else if (wanted.contains(FaultKind.FILE_TABLE)) {
      missing.put(FaultKind.FILE_TABLE, FileTableFault.TOOL + " is not installed");
    }
    faults.add(new SlowReadersFault(lab));
    for (HostileFault.Attack attack : HostileFault.Attack.values()) {
      faults.add(new HostileFault(lab, attack));
    }
    for (MembersFault.Plan plan : MembersFault.Plan.values()) {
      faults.add(new MembersFault(lab, plan, false));
      faults.add(new MembersFault(lab, plan, true));
    }
    lab.clocks()
        .ifPresent(
            clocks -> {
              faults.add(new ClockFault(lab, clocks));
              faults.add(new ClockAheadFault(lab, clocks));
            });
    return faults.stream()
        .filter(fault -> wanted.contains(fault.kind()) && !missing.containsKey(fault.kind()))
        .toList();
  }

  private static List<Fault> ofNetwork(
      Lab lab, Network network, Set<FaultKind> wanted, Map<FaultKind, String> missing) {
    List<Fault> faults = new ArrayList<>();
    faults.add(new DropFault(lab, network, FaultKind.PARTITION, "halves", Cuts::halves));
    faults.add(new DropFault(lab, network, FaultKind.PARTITION, "one way", Cuts::oneWay));
    // In a ring of three, every node reaches both others.
    if (lab.size() > 3) {
      faults.add(new DropFault(lab, network, FaultKind.PARTITION, "ring", Cuts::ring));
    }
    faults.add(new DropFault(lab, network, FaultKind.PARTITION, "clients", Cuts::clients));
    faults.add(new DropFault(lab, network, FaultKind.LOSS, "", Cuts::loss));
    for (ShapeFault shape :
        List.of(ShapeFault.bandwidth(lab, network), ShapeFault.latency(lab, network))) {
      String whyNot = wanted.contains(shape.kind()) ? shape.whyNot() : "";
      if (whyNot.isEmpty()) {
        faults.add(shape);
      } else {
        missing.put(shape.kind(), whyNot);
      }
    }
    return faults;
  }
}
