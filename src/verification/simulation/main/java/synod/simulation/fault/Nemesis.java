package synod.simulation.fault;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import synod.paxos.Role;
import synod.simulation.base.Swarm;
import synod.simulation.base.Swarm.Fault;
import synod.simulation.node.Computer;
import synod.simulation.node.World;

/**
 * Injects the schedule's faults at random times, and repairs all of them when the fault phase ends.
 */
public final class Nemesis {
  private static final long MILLI = Swarm.MILLI;
  private static final long AT_ONCE = MILLI / 20;
  private static final long LONGEST_PAUSE = 600 * MILLI;

  /** The faults that terminate whole processes. */
  private static final Set<Fault> ENDING =
      EnumSet.of(
          Fault.NODE_CRASH,
          Fault.CRASH_MIDWAY,
          Fault.TAKEOVER,
          Fault.FAILED_WRITE,
          Fault.POWER_CUT);

  /** The directions in which a node's network traffic is blocked. */
  private enum Ways {
    IN,
    OUT,
    BOTH
  }

  private final World sim;
  private final SplittableRandom random;
  private final MachineFaults machines;

  public Nemesis(World sim, FaultLimits limits) {
    this.machines = new MachineFaults(sim, limits);
    this.sim = sim;
    this.random = sim.random();
  }

  public void start(int rarityOfEnds) {
    sim.swarm()
        .faults()
        .forEach((fault, mean) -> plan(fault, ENDING.contains(fault) ? mean * rarityOfEnds : mean));
  }

  /**
   * Schedules the next fault of a kind. Faults of one kind never overlap, but different kinds may.
   */
  private void plan(Fault fault, long mean) {
    long lasting = 5 * MILLI + random.nextLong(mean);
    long wait = random.nextLong(2 * mean);
    sim.duringFaults(
        wait,
        () -> {
          strike(fault, lasting);
          sim.duringFaults(lasting, () -> plan(fault, mean));
        });
  }

  private void strike(Fault fault, long lasting) {
    Computer victim = victim();
    sim.trace().say("%s strikes %s", fault, victim);
    switch (fault) {
      case ROLE_STOP -> victim.stop(anyRole(), lasting);
      case STOP_IN_WRITE -> stopInWrite(victim);
      case NODE_CRASH -> victim.crash();
      case CRASH_MIDWAY -> victim.crashAfter(random.nextInt(40));
      case PARTITION -> partition(victim, lasting);
      case FLAPPING_LINK -> flap(victim, sim.anyNode(), lasting);
      case LAG -> lag(victim, lasting);
      case TAKEOVER -> takeOver(victim, lasting);
      case PAUSE -> victim.pause(Math.min(lasting, LONGEST_PAUSE));
      case PAUSE_ALL -> {
        long pause = sim.millis(130, 300);
        sim.nodes().forEach(node -> node.pause(pause));
      }
      case FAILED_WRITE -> victim.disk().failNextWrite(true);
      case HUNG_STORAGE -> {
        victim.hangStorageWork();
        sim.duringFaults(lasting, victim::resumeStorageWork);
      }
      case LOW_SPACE -> {
        victim.setLowSpace(true);
        sim.duringFaults(victim.spaceCheckInterval() + lasting, () -> victim.setLowSpace(false));
      }
      case CLOCK_JUMP -> victim.setWallSkew(skew());
      case HANDOVER -> victim.transferLeadership();
      case POWER_CUT -> sim.nodes().forEach(Computer::crash);
      case FREEZE -> victim.pause(sim.millis(1_000, 2_500));
      case CHANGE -> sim.operator().change();
      case JOIN -> sim.operator().list(sim.anyNode());
      case DISK_LOSS,
          MACHINE_LOSS,
          ROLLBACK,
          HIDDEN_ROLLBACK,
          LATE_MOUNT,
          TWIN,
          DAMAGE,
          FOREIGN_DISK,
          RENAME ->
          machines.strike(fault, victim);
    }
  }

  /** Picks a node, usually the leader, because a fault on the leader is the most disruptive. */
  private Computer victim() {
    Computer any = sim.anyNode();
    return random.nextInt(3) > 0 ? leader(null).orElse(any) : any;
  }

  private Optional<Computer> leader(Computer notThis) {
    return sim.nodes().stream()
        .filter(node -> node != notThis)
        .filter(Computer::isLeading)
        .findFirst();
  }

  private Role anyRole() {
    return Role.values()[random.nextInt(Role.values().length)];
  }

  // Role and process faults

  private void stopInWrite(Computer victim) {
    int what = random.nextInt(3);
    victim
        .disk()
        .duringNextWrite(
            () -> {
              if (what == 0) {
                victim.crash();
              } else {
                victim.stop(what == 1 ? Role.ACCEPTOR : Role.PROPOSER, AT_ONCE);
              }
            });
  }

  // Network faults

  private void partition(Computer victim, long lasting) {
    int kind = random.nextInt(6);
    if (kind < 4) {
      Ways ways = kind == 0 ? Ways.IN : kind == 1 ? Ways.OUT : Ways.BOTH;
      cut(victim, ways, 1);
      sim.duringFaults(lasting, () -> cut(victim, ways, -1));
      return;
    }
    long sides = random.nextLong();
    List<Computer[]> links = new ArrayList<>();
    for (Computer from : sim.nodes()) {
      for (Computer to : sim.nodes()) {
        boolean apart = (sides >> from.index() & 1) != (sides >> to.index() & 1);
        if (from != to && (kind == 4 ? apart : random.nextInt(3) == 0)) {
          links.add(new Computer[] {from, to});
        }
      }
    }
    links.forEach(link -> sim.network().cut(link[0], link[1], 1));
    sim.duringFaults(lasting, () -> links.forEach(link -> sim.network().cut(link[0], link[1], -1)));
  }

  private void cut(Computer victim, Ways ways, int by) {
    for (Computer other : sim.nodes()) {
      if (ways != Ways.IN) {
        sim.network().cut(victim, other, by);
      }
      if (ways != Ways.OUT) {
        sim.network().cut(other, victim, by);
      }
    }
  }

  private void flap(Computer from, Computer to, long lasting) {
    if (lasting > 0) {
      long off = sim.millis(2, 40);
      long on = sim.millis(2, 40);
      sim.network().cut(from, to, 1);
      sim.duringFaults(
          off,
          () -> {
            sim.network().cut(from, to, -1);
            from.seemDownTo(to);
            sim.duringFaults(on, () -> flap(from, to, lasting - off - on));
          });
    }
  }

  /** Isolates a leader, crashes its successor, and then reconnects the first leader. */
  private void takeOver(Computer victim, long lasting) {
    Ways ways = Ways.values()[random.nextInt(3)];
    cut(victim, ways, 1);
    sim.duringFaults(
        lasting,
        () -> {
          leader(victim).ifPresent(Computer::crash);
          sim.duringFaults(sim.millis(1, 30), () -> cut(victim, ways, -1));
        });
  }

  /**
   * Delays a node's incoming or outgoing messages by increasing amounts. While incoming messages
   * are delayed, outgoing messages may also be dropped.
   */
  private void lag(Computer victim, long lasting) {
    boolean towards = random.nextBoolean();
    boolean mute = towards && random.nextBoolean();
    long by = sim.millis(10, 100);
    long[] total = {0};
    for (long at = 0; at < Math.min(lasting, 8 * by); at += by) {
      sim.duringFaults(
          at,
          () -> {
            total[0] += by;
            lag(victim, towards, by);
          });
    }
    if (mute) {
      sim.duringFaults(lasting / 3, () -> cut(victim, Ways.OUT, 1));
    }
    sim.duringFaults(
        lasting,
        () -> {
          lag(victim, towards, -total[0]);
          if (mute) {
            cut(victim, Ways.OUT, -1);
          }
        });
  }

  private void lag(Computer victim, boolean towards, long by) {
    for (Computer other : sim.nodes()) {
      Computer from = towards ? other : victim;
      Computer to = towards ? victim : other;
      sim.network().lag(from, to, by);
    }
  }

  // Machine faults

  private long skew() {
    long[] skews = {0, -3_600_000, -5_000, 5_000, 100_000, 3_600_000};
    return skews[random.nextInt(skews.length)];
  }

  // End of the fault phase

  /** Ends all faults: restores links, repairs disks and restarts nodes. */
  public void stop() {
    sim.network().heal();
    for (Computer node : sim.nodes()) {
      node.recoverFully();
      node.crashIfDiskFailed();
      node.start();
    }
    machines.heal();
  }
}
