package synod.sim.mutant;

import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.LongStream;
import synod.paxos.Configuration;
import synod.paxos.Quorums;
import synod.paxos.acceptor.AutoJoin.Report;
import synod.sim.client.Repairs.Poll;
import synod.sim.node.SimDisk;
import synod.sim.node.SimNode;
import synod.sim.rule.Epochs;

/** Bugs in automatic membership changes, one class each. */
final class RepairMutants {
  private RepairMutants() {}

  private static Poll withApplicant(Poll poll, UnaryOperator<Report> change) {
    Map<String, Report> reports = new TreeMap<>(poll.reports());
    reports.computeIfPresent(poll.application().node(), (node, report) -> change.apply(report));
    return poll.with(reports);
  }

  /** The cluster does not remember which nodes an operator has removed. */
  static final class ForgetsRemovals implements Mutant {
    @Override
    public Poll polled(Poll poll) {
      return new Poll(poll.application(), poll.members(), Set.of(), poll.reports(), poll.chosen());
    }
  }

  /** The disk in an application is believed, although another disk answers under that name. */
  static final class BelievesTheApplication implements Mutant {
    @Override
    public Poll polled(Poll poll) {
      return withApplicant(
          poll, report -> new Report(poll.application().disk(), report.applied(), true, false));
    }
  }

  /** A repair also removes the acceptors that did not answer. */
  static final class RemovesTheSilent implements Mutant {
    @Override
    public Configuration repaired(Poll poll, Configuration next) {
      TreeMap<String, String> disks = new TreeMap<>(next.disks());
      if (next == poll.members() || !disks.keySet().retainAll(poll.reports().keySet())) {
        return next;
      }
      TreeSet<String> left = new TreeSet<>(next.proposers());
      left.retainAll(poll.reports().keySet());
      return new Configuration(
          next.epoch(), next.from(), Quorums.majority(disks.keySet()), disks, left, left);
    }
  }

  /** Every other acceptor is assumed to have its disk. */
  static final class AssumesAQuorum implements Mutant {
    @Override
    public Poll polled(Poll poll) {
      Map<String, Report> reports = new TreeMap<>(poll.reports());
      for (String node : poll.members().quorums().acceptors()) {
        if (!node.equals(poll.application().node())) {
          String disk = poll.members().disks().getOrDefault(node, SimDisk.firstOf(node));
          reports.put(node, new Report(disk, poll.chosen(), true, true));
        }
      }
      return poll.with(reports);
    }
  }

  /** An applicant gets its vote however far behind it is. */
  static final class AdmitsALaggard implements Mutant {
    @Override
    public Poll polled(Poll poll) {
      return withApplicant(
          poll,
          report -> new Report(report.disk(), Long.MAX_VALUE, report.isSound(), report.hasVote()));
    }
  }

  /** A disk that was once admitted keeps its vote after it has been replaced. */
  static final class AReplacedDiskVotes implements Mutant {
    @Override
    public boolean admits(Configuration members, SimNode node) {
      Epochs epochs = node.sim().watch().epochs();
      return members.quorums().acceptors().contains(node.name())
          && LongStream.rangeClosed(0, members.epoch())
              .anyMatch(epoch -> Mutant.NONE.admits(epochs.of(epoch), node));
    }
  }

  /** The state on a disk without a vote allows the acceptors to trim their logs. */
  static final class ReportsForALostDisk implements Mutant {
    @Override
    public boolean reportsForALostDisk() {
      return true;
    }
  }

  /** A rolled-back disk keeps its ID, and with it its vote. */
  static final class ARolledBackDiskVotes implements Mutant {
    @Override
    public boolean noticesRollbacks() {
      return false;
    }
  }
}
