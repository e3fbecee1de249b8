package synod.torture.fault;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import synod.admin.status.StatusJson;
import synod.cli.local.LocalNode;
import synod.platform.concurrent.Poll;
import synod.teaching.workload.NodeStatuses;
import synod.torture.fault.Fault.Effect;
import synod.torture.machine.Disks;
import synod.torture.machine.Lab;

/** Faults that simulate power loss or full disks. */
record DiskFaults(Lab lab, Disks disks) {
  /** How full the fault makes the disks. */
  enum Depth {
    /**
     * Free space is below the low-space limit, so the node asks for no new values. Enough space
     * remains for the node's other writes.
     */
    NEARLY,
    /** The disk fills up completely before the node's next free-space check. */
    FULL,
    /** The disk is completely full, and the node is killed and restarted on the full disk. */
    STARTED_ON
  }

  private static final long LEFT_BYTES = Lab.LOW_SPACE_BYTES * 3 / 4;
  private static final long NOT_YET_LOW_BYTES = Lab.LOW_SPACE_BYTES * 5 / 4;

  private static final Pattern FULL_DISK = Pattern.compile("the disk is (nearly )?full");

  /** Maximum time to wait for a node with a full disk to either report it or fail. */
  private static final Duration REACTION_TIMEOUT = Duration.ofSeconds(30);

  /**
   * Cuts the power of several machines at once: their processes die, and their disks lose all data
   * that was not synced. To verify that data was lost, a file is written without a sync just before
   * the power cut.
   */
  Effect cutPower(Injection fault, int count) {
    List<LocalNode> victims = fault.shuffledNodes().subList(0, count);
    long lossy = cutPower(victims);
    fault.holdDown(victims);
    victims.forEach(lab::start);
    return new Effect(
        lossy == count, "%d of %d disks lost data that was not synced".formatted(lossy, count));
  }

  /** Leaves the nodes stopped, and returns the number of disks that have lost data. */
  long cutPower(List<LocalNode> victims) {
    // Pause the nodes first, because a running node would see disk errors, which never happens in a
    // real power loss.
    victims.parallelStream().forEach(LocalNode::pause);
    victims.forEach(node -> disks.cutPower(node.name()));
    victims.parallelStream().forEach(LocalNode::kill);
    return victims.stream().filter(node -> disks.restorePower(node.name())).count();
  }

  /**
   * Fills up the disks of several nodes. Below the free-space limit, nodes reject new values and
   * must later recover without intervention. On a completely full disk, a write or the node's
   * startup may fail. The node then stays down until this method frees the space and restarts it.
   * Such restarts are counted.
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
    Set<LocalNode> refusing = new HashSet<>();
    if (depth == Depth.STARTED_ON) {
      victims.stream().filter(this::warnsAfterRestart).forEach(refusing::add);
    }
    Set<LocalNode> failed = new HashSet<>();
    Runnable watch =
        () -> {
          for (LocalNode node : victims) {
            // A node releases old snapshots and logs, which could lift its disk above the limit.
            disks.fill(node.name(), LEFT_BYTES);
            observe(node, refusing, failed);
          }
        };
    fault.hold(Injection.names(victims), millis, watch);
    boolean allAffected =
        Poll.until(
            REACTION_TIMEOUT,
            () -> {
              watch.run();
              return victims.stream()
                  .allMatch(node -> refusing.contains(node) || failed.contains(node));
            });
    victims.forEach(node -> disks.free(node.name()));
    if (depth != Depth.NEARLY) {
      restart(failed);
    }
    String restarts = "; stopped permanently and had to be restarted: " + Injection.names(failed);
    return new Effect(
        allAffected, refusing.size() + " refused new values" + (failed.isEmpty() ? "" : restarts));
  }

  /**
   * Restarts a node, and returns whether it reports its full disk. Only the log shows that
   * reliably, because a node that waits for room or cannot catch up does not serve its status.
   */
  private boolean warnsAfterRestart(LocalNode node) {
    node.kill();
    long before = warnings(node);
    lab.start(node);
    Poll.until(REACTION_TIMEOUT, () -> !node.isAlive() || warnings(node) > before);
    return warnings(node) > before;
  }

  private static long warnings(LocalNode node) {
    try {
      return FULL_DISK.matcher(Files.readString(node.log(), ISO_8859_1)).results().count();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void restart(Collection<LocalNode> nodes) {
    nodes.forEach(LocalNode::kill);
    nodes.forEach(lab::start);
  }

  /**
   * Adds the node to {@code refusing} if it is low on disk space, and to {@code failed} if it has
   * exited or fails its liveness check.
   */
  private void observe(LocalNode node, Set<LocalNode> refusing, Set<LocalNode> failed) {
    if (!node.isAlive()) {
      failed.add(node);
      return;
    }
    try {
      StatusJson status = NodeStatuses.status(node, lab.http());
      if (status.lowSpace()) {
        refusing.add(node);
      }
      if (!status.live()) {
        failed.add(node);
      }
    } catch (IOException e) {
      // A node that is starting or waits for room does not serve its status.
    }
  }
}
