package synod.lab.fault;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import synod.cli.local.LocalNode;
import synod.lab.machine.Disks;
import synod.lab.machine.FaultKind;
import synod.lab.machine.Lab;

/**
 * Fills up disks. Below the free-space limit, nodes reject new values and later recover by
 * themselves. On a completely full disk a write or a start may fail. The node then stays down until
 * the fault frees the space and restarts it, and such restarts are counted.
 *
 * @param count the number of nodes whose disks fill up
 */
record DiskFault(Lab lab, Disks disks, String variant, int count, Depth depth) implements Fault {
  /** Free space that is left on the disks. */
  enum Depth {
    /** Free space is below the limit, but enough for writes made while new values are refused. */
    NEARLY,
    /** No free space, reached faster than nodes check their disks. */
    FULL,
    /** No free space, and the node is killed and restarted in this state. */
    STARTED_ON
  }

  private static final long LEFT_BYTES = Lab.LOW_SPACE_BYTES * 3 / 4;

  private static final long NOT_YET_LOW_BYTES = Lab.LOW_SPACE_BYTES * 5 / 4;

  /** Time limit for a start on a full disk to succeed or fail. */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(30);

  private static final Duration POLL = Duration.ofMillis(200);
  private static final int SHORTEST_MILLIS = 3_500;
  private static final int LONGEST_MILLIS = 6_000;

  @Override
  public FaultKind kind() {
    return FaultKind.DISK_FULL;
  }

  @Override
  public Strike strike(Random random) {
    int millis = random.nextInt(SHORTEST_MILLIS, LONGEST_MILLIS);
    List<LocalNode> victims = new ArrayList<>(lab.nodes());
    Collections.shuffle(victims, random);
    if (random.nextBoolean()) {
      lab.awaitLeader().ifPresent(leader -> toFront(leader, victims));
    }
    return new Filled(victims.subList(0, count), millis);
  }

  private static void toFront(LocalNode node, List<LocalNode> nodes) {
    nodes.remove(node);
    nodes.add(0, node);
  }

  private final class Filled implements Strike {
    private final List<LocalNode> victims;
    private final int millis;
    private final Set<LocalNode> refusing = new HashSet<>();
    private final Set<LocalNode> failed = new HashSet<>();

    Filled(List<LocalNode> victims, int millis) {
      this.victims = victims;
      this.millis = millis;
      for (LocalNode node : victims) {
        disks.fill(node.name(), depth == Depth.NEARLY ? LEFT_BYTES : NOT_YET_LOW_BYTES);
      }
      if (depth != Depth.NEARLY) {
        victims.forEach(node -> disks.fill(node.name(), 0));
      }
      if (depth == Depth.STARTED_ON) {
        victims.forEach(LocalNode::kill);
        victims.forEach(lab::start);
      }
    }

    @Override
    public String what() {
      return victims.stream().map(LocalNode::name).collect(Collectors.joining(" "));
    }

    @Override
    public long millis() {
      return millis;
    }

    @Override
    public void watch() {
      victims.forEach(this::isDecided);
    }

    /** Whether the node has reported its state or exited. */
    private boolean isDecided(LocalNode node) {
      if (!node.isAlive()) {
        failed.add(node);
        return true;
      }
      try {
        JsonNode status = lab.http().status(node);
        if (status.path("lowSpace").asBoolean()) {
          refusing.add(node);
        }
        if (!status.path("live").asBoolean()) {
          failed.add(node);
        }
        return true;
      } catch (IOException e) {
        return false;
      }
    }

    /** Restarts only the nodes that had to stop. All other nodes must recover by themselves. */
    @Override
    public void heal() {
      long deadline = System.nanoTime() + START_TIMEOUT.toNanos();
      for (LocalNode node : victims) {
        while (!isDecided(node) && System.nanoTime() - deadline < 0) {
          LockSupport.parkNanos(POLL.toNanos());
        }
      }
      victims.forEach(node -> disks.free(node.name()));
      if (depth != Depth.NEARLY) {
        failed.forEach(LocalNode::kill);
        failed.forEach(lab::start);
      }
    }

    @Override
    public Effect effect() {
      Set<LocalNode> affected = new HashSet<>(refusing);
      affected.addAll(failed);
      return new Effect(
          affected.containsAll(victims),
          refusing.size()
              + " refused new values"
              + (failed.isEmpty()
                  ? ""
                  : "; stopped permanently and had to be restarted: "
                      + failed.stream().map(LocalNode::name).collect(Collectors.joining(" "))));
    }
  }
}
