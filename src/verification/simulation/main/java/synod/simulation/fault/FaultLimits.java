package synod.simulation.fault;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Stream;
import synod.membership.Members;
import synod.paxos.ProtocolEvent;
import synod.paxos.Quorums;
import synod.simulation.node.Computer;
import synod.simulation.node.Epochs;
import synod.simulation.node.SimDisk;
import synod.simulation.node.World;

/**
 * Keeps the bad disks of a random schedule a minority, as the guarantee assumes. A scenario lifts
 * these limits.
 *
 * <p>A quorum of intact disks remains in every epoch that may still be needed:
 *
 * <ul>
 *   <li>the latest epoch;
 *   <li>the previous epoch, until the latest has a leader;
 *   <li>submitted epochs that may still be chosen, since any acceptor may hold them.
 * </ul>
 *
 * <p>Each of these epochs also keeps a machine with a proposer, whose disk is not spared.
 * docs/reference/guarantees.md states all of these conditions.
 *
 * <p>No promise, vote or report is ever withheld. {@link synod.simulation.rule.DiskGuarantee}
 * judges the losses that result.
 */
public final class FaultLimits {
  private final World sim;
  private final Epochs epochs;
  private final Set<Members> submitted = new LinkedHashSet<>();

  /** The highest epoch in which a leader has been elected. */
  private long led;

  private boolean areLifted;

  /** The nodes that keep some roles down while the others must serve. */
  private final Set<Computer> impaired = new HashSet<>();

  public FaultLimits(World sim) {
    this.sim = sim;
    this.epochs = sim.epochs();
  }

  public void lift() {
    areLifted = true;
  }

  public void published(ProtocolEvent event) {
    if (event instanceof ProtocolEvent.LeaderElected elected && epochs.isFormed()) {
      led = Math.max(led, Math.min(elected.ballot().epoch(), epochs.latest().epoch()));
    }
  }

  /**
   * Whether a change may reach the leader. The reports on which it rests may come from disks that
   * have been destroyed since.
   */
  public boolean admit(Computer from, Members next) {
    if (areLifted || from.disk().isForeign()) {
      return areLifted;
    }
    // A machine with a copied disk may have become the member, instead of the one with the
    // original.
    Members latest = epochs.latest();
    sim.present().stream()
        .filter(node -> node.isIn(latest))
        .forEach(node -> node.disk().hasNoTwinAfter(latest.epoch()));
    if (!hasQuorums(next, null) || !hasProposer(next, null)) {
      return false;
    }
    submitted.add(next);
    return true;
  }

  /** Whether clients use a node. They notice if it has another cluster's ID. */
  public boolean admitClients(Computer node) {
    return areLifted || !node.disk().isForeign();
  }

  /** Whether the cluster survives the loss of a node's disk. */
  boolean canDoWithout(Computer victim) {
    if (!epochs.isFormed()) {
      // The founder may be about to form the cluster with the disks that it has heard of.
      Quorums quorums = sim.swarm().quorums();
      long lost =
          sim.nodes().stream().filter(node -> node == victim || node.disk().mounts() > 0).count();
      return quorums.bothPhases() <= quorums.size() - lost;
    }
    return neededEpochs().allMatch(members -> hasQuorums(members, victim));
  }

  /** Whether a node could still lead if this machine never returned. */
  boolean hasOtherProposer(Computer victim) {
    return neededEpochs().allMatch(members -> hasProposer(members, victim));
  }

  /**
   * Counts a node as failed if a healthy quorum with a proposer remains, and returns whether it
   * does.
   */
  public boolean impair(Computer node) {
    impaired.add(node);
    if (!canDoWithout(node) || !hasOtherProposer(node)) {
      impaired.remove(node);
    }
    return impaired.contains(node);
  }

  public void endImpairments() {
    impaired.clear();
  }

  /** Whether a node is a voter with an intact disk and all of its roles. */
  public boolean isHealthy(Computer node, Members members) {
    return !impaired.contains(node) && isIntact(node, members) && !mayGiveUpItsId(node);
  }

  private Stream<Members> neededEpochs() {
    submitted.removeIf(next -> next.epoch() <= epochs.latest().epoch());
    return Stream.concat(epochs.since(led).stream(), submitted.stream());
  }

  private boolean hasProposer(Members members, Computer without) {
    return sim.present().stream()
        .filter(node -> node != without && node.isIn(members))
        .filter(node -> impaired.isEmpty() || isHealthy(node, members))
        .anyMatch(node -> members.configuration().proposers().contains(node.name()));
  }

  private boolean hasQuorums(Members members, Computer without) {
    Set<String> left = new HashSet<>();
    for (Computer node : sim.present()) {
      if (node != without && isHealthy(node, members)) {
        left.add(node.name());
      }
    }
    return members.quorums().isPhase1(left) && members.quorums().isPhase2(left);
  }

  /**
   * A copy may be noticed until its node runs, has reached the last epoch that it has forgotten,
   * and has left the epochs in which it has forgotten votes.
   */
  private boolean mayGiveUpItsId(Computer node) {
    // A node that is down may have got another disk than the one on which it reached its epoch.
    long epoch = node.isUp() ? node.epoch() : Math.min(node.epoch(), node.disk().storedEpoch());
    return node.disk().membership().isCopy()
        || node.disk().mayHaveForgotten(node.isUp() ? epoch + 1 : epoch)
        || epochs.since(epoch).stream()
            .filter(members -> node.disk().mayHaveForgotten(members.epoch()))
            .anyMatch(members -> members.isVoterDisk(node.name(), node.disk().id()));
  }

  private static boolean isIntact(Computer node, Members members) {
    SimDisk disk = node.disk();
    return node.isIn(members)
        && disk.membership().isFormed()
        && members.isVoterDisk(node.name(), disk.id())
        && disk.damage() == SimDisk.Damage.NONE
        && !disk.mayHaveForgotten(members.epoch());
  }
}
