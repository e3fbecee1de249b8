package synod.sim;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import synod.paxos.Role;
import synod.sim.Swarm.Fault;
import synod.sim.node.Computer;

/** Does the harm that the schedule asks for, at random times, and in the end puts all right. */
public final class Nemesis {
  private static final long MILLI = Swarm.MILLI;
  private static final long AT_ONCE = MILLI / 20;
  private static final long LONGEST_PAUSE = 600 * MILLI;

  /** Those that end whole processes. */
  private static final Set<Fault> ENDING =
      EnumSet.of(Fault.NODE_CRASH, Fault.CRASH_MIDWAY, Fault.TAKEOVER, Fault.FAILED_WRITE);

  /** Which ways of a node are cut. */
  private enum Ways {
    IN,
    OUT,
    BOTH
  }

  private final Schedule sim;
  private final SplittableRandom random;
  private boolean stopped;

  Nemesis(Schedule sim) {
    this.sim = sim;
    this.random = sim.random();
  }

  void start() {
    sim.swarm()
        .faults()
        .forEach(
            (fault, mean) ->
                plan(fault, ENDING.contains(fault) ? mean * sim.rarityOfEnds() : mean));
  }

  /** Faults of one kind come one after the other; those of different kinds together. */
  private void plan(Fault fault, long mean) {
    long lasting = 5 * MILLI + random.nextLong(mean);
    long wait = random.nextLong(2 * mean);
    afterwards(
        wait,
        () -> {
          strike(fault, lasting);
          afterwards(lasting, () -> plan(fault, mean));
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
        long pause = millis(130, 300);
        sim.nodes().forEach(node -> node.pause(pause));
      }
      case FAILED_WRITE -> victim.disk().failNextWrite(true);
      case LOW_SPACE -> {
        victim.setLowSpace(true);
        afterwards(victim.spaceCheckInterval() + lasting, () -> victim.setLowSpace(false));
      }
      case CLOCK_JUMP -> victim.setWallSkew(skew());
      case HANDOVER -> victim.handOver();
      case CHANGE, DISK_LOSS, MACHINE_LOSS -> sim.strikeMembers(fault, victim);
    }
  }

  /** The leader more often than not, as that hurts most. */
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

  // Roles and processes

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

  /** The process is gone and comes back some time later. */
  public void crashed(Computer node) {
    sim.queue().after(millis(5, 400), node::start);
  }

  /** The process lives on without its disk until somebody looks after it. */
  public void storageLost(Computer node) {
    sim.queue().after(millis(5, 400), () -> replaceDisk(node));
  }

  private static void replaceDisk(Computer node) {
    if (node.disk().hasFailed()) {
      node.crash();
    }
  }

  // The network

  private void partition(Computer victim, long lasting) {
    int kind = random.nextInt(6);
    if (kind < 4) {
      Ways ways = kind == 0 ? Ways.IN : kind == 1 ? Ways.OUT : Ways.BOTH;
      cut(victim, ways, 1);
      afterwards(lasting, () -> cut(victim, ways, -1));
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
    afterwards(lasting, () -> links.forEach(link -> sim.network().cut(link[0], link[1], -1)));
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
      long off = millis(2, 40);
      long on = millis(2, 40);
      sim.network().cut(from, to, 1);
      afterwards(
          off,
          () -> {
            sim.network().cut(from, to, -1);
            afterwards(on, () -> flap(from, to, lasting - off - on));
          });
    }
  }

  /** A leader is cut off, its successor crashes, and the first one is back. */
  private void takeOver(Computer victim, long lasting) {
    Ways ways = Ways.values()[random.nextInt(3)];
    cut(victim, ways, 1);
    afterwards(
        lasting,
        () -> {
          leader(victim).ifPresent(Computer::crash);
          afterwards(millis(1, 30), () -> cut(victim, ways, -1));
        });
  }

  /**
   * What a node is sent, or what it sends, takes longer and longer; it may not be heard at all
   * while it still hears the past.
   */
  private void lag(Computer victim, long lasting) {
    boolean towards = random.nextBoolean();
    boolean mute = towards && random.nextBoolean();
    long by = millis(10, 100);
    long[] total = {0};
    for (long at = 0; at < Math.min(lasting, 8 * by); at += by) {
      afterwards(
          at,
          () -> {
            total[0] += by;
            lag(victim, towards, by);
          });
    }
    if (mute) {
      afterwards(lasting / 3, () -> cut(victim, Ways.OUT, 1));
    }
    afterwards(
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

  // The machine

  private long skew() {
    long[] skews = {0, -3_600_000, -5_000, 5_000, 100_000, 3_600_000};
    return skews[random.nextInt(skews.length)];
  }

  // The end

  /** Does something later, unless all faults are over by then. */
  private void afterwards(long delay, Runnable action) {
    sim.queue()
        .after(
            delay,
            () -> {
              if (!stopped) {
                action.run();
              }
            });
  }

  /** No faults any more: links are whole, nodes up, disks sound. */
  void stop() {
    stopped = true;
    sim.network().heal();
    for (Computer node : sim.nodes()) {
      node.recoverFully();
      replaceDisk(node);
      node.start();
    }
  }

  private long millis(int least, int most) {
    return (least + random.nextInt(most - least)) * MILLI;
  }
}
