package synod.lab.fault;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import synod.cli.local.LocalNode;
import synod.lab.fault.Fault.Effect;
import synod.lab.machine.Disks;
import synod.lab.machine.Lab;
import synod.lab.workload.NodeStatuses;
import synod.lab.workload.Poll;

/** Faults that cut the power of the nodes' disks or fill them up. */
record DiskFaults(Lab lab, Disks disks) {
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

  /**
   * Several machines lose power at once: their processes die, and their disks lose everything that
   * was not synced. A file that is written without a sync just before the cut proves the loss.
   */
  Effect cutPower(Injection fault, int count) {
    List<LocalNode> victims = fault.shuffledNodes().subList(0, count);
    // Pause first: a running node would see disk errors, which never happens in a real power loss.
    victims.parallelStream().forEach(LocalNode::pause);
    victims.forEach(node -> disks.cutPower(node.name()));
    victims.parallelStream().forEach(LocalNode::kill);
    long lossy = victims.stream().filter(node -> disks.restorePower(node.name())).count();
    fault.hold(Injection.names(victims), fault.random().nextInt(500, 3_000));
    victims.forEach(lab::start);
    return new Effect(
        lossy == count, "%d of %d disks lost data that was not synced".formatted(lossy, count));
  }

  /**
   * Fills up the disks of several nodes. Below the free-space limit, nodes reject new values and
   * must later recover by themselves. On a completely full disk a write or a start may fail. The
   * node then stays down until the fault frees the space and restarts it, and such restarts are
   * counted.
   */
  Effect fill(Injection fault, int count, Depth depth) {
    int millis = fault.random().nextInt(3_500, 6_000);
    List<LocalNode> nodes = fault.shuffledNodes();
    if (fault.random().nextBoolean()) {
      fault
          .awaitLeader()
          .ifPresent(leader -> nodes.sort(Comparator.comparing(node -> node != leader)));
    }
    List<LocalNode> victims = nodes.subList(0, count);
    for (LocalNode node : victims) {
      disks.fill(node.name(), depth == Depth.NEARLY ? LEFT_BYTES : NOT_YET_LOW_BYTES);
    }
    if (depth != Depth.NEARLY) {
      victims.forEach(node -> disks.fill(node.name(), 0));
    }
    if (depth == Depth.STARTED_ON) {
      restart(victims);
    }

    Set<LocalNode> refusing = new HashSet<>();
    Set<LocalNode> failed = new HashSet<>();
    fault.hold(
        Injection.names(victims),
        millis,
        () -> victims.forEach(node -> observe(node, refusing, failed)));
    for (LocalNode node : victims) {
      Poll.until(START_TIMEOUT, () -> observe(node, refusing, failed));
    }
    victims.forEach(node -> disks.free(node.name()));
    if (depth != Depth.NEARLY) {
      restart(failed);
    }
    String restarts = "; stopped permanently and had to be restarted: " + Injection.names(failed);
    return new Effect(
        victims.stream().allMatch(node -> refusing.contains(node) || failed.contains(node)),
        refusing.size() + " refused new values" + (failed.isEmpty() ? "" : restarts));
  }

  private void restart(Collection<LocalNode> nodes) {
    nodes.forEach(LocalNode::kill);
    nodes.forEach(lab::start);
  }

  /** Adds the node to the sets that apply. Returns whether it has reported its state or exited. */
  private boolean observe(LocalNode node, Set<LocalNode> refusing, Set<LocalNode> failed) {
    if (!node.isAlive()) {
      failed.add(node);
      return true;
    }
    try {
      JsonNode status = NodeStatuses.status(node, lab.http());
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
}
