package synod.sim.rule;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import synod.paxos.Configuration;
import synod.paxos.acceptor.AutoJoin;
import synod.sim.SimulationFailure;
import synod.sim.client.Repairs;
import synod.sim.client.Watcher;
import synod.sim.node.SimDisk;

/** Checks each automatic membership change against the invariants of {@link AutoJoin}. */
public final class RepairsAreJustified implements Watcher {
  private final Epochs epochs;

  /** For each disk, the lowest slot that was chosen at one of its earlier applications. */
  private final Map<String, Long> chosenEarlier = new HashMap<>();

  public RepairsAreJustified(Epochs epochs) {
    this.epochs = epochs;
  }

  @Override
  public void decided(Repairs.Poll poll, Configuration next) {
    if (next != poll.members()) {
      check(poll, next);
    }
    chosenEarlier.merge(poll.application().disk(), poll.chosen(), Math::min);
  }

  private void check(Repairs.Poll poll, Configuration next) {
    Configuration members = poll.members();
    String node = poll.application().node();
    Set<String> others = new TreeSet<>(members.proposers());
    others.addAll(next.proposers());
    others.remove(node);
    require(
        next.proposers().contains(node)
            && others.stream().allMatch(other -> isUnchanged(other, members, next)),
        "a repair changes only the applicant",
        poll);
    require(
        members.proposers().contains(node)
            || LongStream.range(0, members.epoch())
                .noneMatch(epoch -> epochs.of(epoch).proposers().contains(node)),
        "a removed node stays out",
        poll);
    Set<String> intact = new TreeSet<>(poll.reports().keySet());
    intact.removeIf(name -> !poll.reports().get(name).disk().equals(disk(members, name)));
    AutoJoin.Report report = poll.reports().get(node);
    String admitted = disk(next, node);
    require(
        report != null
            && !intact.contains(node)
            && (admitted == null || admitted.equals(report.disk())),
        "only the disk that answers gets the vote",
        poll);
    require(
        members.quorums().isPhase1(intact) && members.quorums().isPhase2(intact),
        "a repair has a quorum of intact disks",
        poll);
    require(
        admitted == null
            || report.applied() >= chosenEarlier.getOrDefault(admitted, Long.MAX_VALUE),
        "a disk catches up before it gets a vote",
        poll);
  }

  private static boolean isUnchanged(String node, Configuration before, Configuration after) {
    return before.proposers().contains(node) == after.proposers().contains(node)
        && Objects.equals(disk(before, node), disk(after, node));
  }

  /** Returns the disk with which a node votes, or null if it is not an acceptor. */
  private static String disk(Configuration members, String node) {
    return members.quorums().acceptors().contains(node)
        ? members.disks().getOrDefault(node, SimDisk.firstOf(node))
        : null;
  }

  private static void require(boolean holds, String rule, Repairs.Poll poll) {
    if (!holds) {
      throw new SimulationFailure(rule, "the members are changed after %s", poll);
    }
  }
}
