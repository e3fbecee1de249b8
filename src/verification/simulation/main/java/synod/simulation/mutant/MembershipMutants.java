package synod.simulation.mutant;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import synod.membership.Address;
import synod.membership.ChangeResult;
import synod.membership.DiskPosition;
import synod.membership.LocalState;
import synod.membership.Member;
import synod.membership.MemberState;
import synod.membership.Members;
import synod.membership.MembershipEffect;
import synod.membership.MembershipSettings;
import synod.membership.MembershipView;
import synod.membership.NodeRecord;
import synod.membership.PeerObservations;
import synod.membership.PeerReport;
import synod.membership.RoleProgress;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.paxos.proposer.Witnesses;
import synod.simulation.node.Mutant;
import synod.simulation.node.SimMembership;
import synod.simulation.node.SimNode;

/** Bugs in the membership protocol, one class each. */
final class MembershipMutants {
  private MembershipMutants() {}

  // Evidence

  /** The claim of another cluster is kept only in memory. */
  static final class ForgetsClaims implements Mutant {
    @Override
    public NodeRecord recordFound(NodeRecord stored) {
      return new NodeRecord(
          stored.stage(),
          stored.disk(),
          stored.restoredFrom(),
          stored.ignored(),
          stored.members(),
          stored.initialMembers(),
          null,
          stored.fork(),
          stored.isCopy());
    }
  }

  /** A node listens only to the peers that its own disk or configuration names. */
  static final class IgnoresUnknownPeers implements Mutant {
    @Override
    public boolean callsBack() {
      return false;
    }
  }

  /** The roles run and serve although the node is fenced or has diverged. */
  static final class ServesWhileIsolated implements Mutant {
    @Override
    public MembershipView followed(MembershipView view) {
      return !view.state().kind().isIsolated()
          ? view
          : new MembershipView(
              view.name(),
              MemberState.VOTING,
              view.durable(),
              view.members(),
              view.appliedMembers(),
              view.peers(),
              view.reports(),
              view.contacts());
    }
  }

  // Forming

  /** The agreement to a new cluster is kept only in memory. */
  static final class ForgetsAgreements implements Mutant {
    @Override
    public NodeRecord recordFound(NodeRecord stored) {
      return stored.stage() == NodeRecord.Stage.AGREED ? NodeRecord.empty(stored.disk()) : stored;
    }
  }

  // Joining

  /** An empty node adopts any cluster that answers. */
  static final class JoinsUninvited implements Mutant {
    @Override
    public PeerReport heard(SimNode node, PeerReport report) {
      Members members = report.cluster().orElse(null);
      if (members == null
          || node.disk().membership().isFormed()
          || members.node(node.name()).isPresent()) {
        return report;
      }
      List<Member> nodes =
          Stream.concat(members.nodes().stream(), Stream.of(node.member())).toList();
      return with(report, with(members, nodes, members.former()), report.progress());
    }
  }

  /** The members admit every node that lists them. */
  static final class BelievesTheApplicantsList implements Mutant {
    @Override
    public MembershipSettings settings(SimNode node, MembershipSettings own) {
      return new MembershipSettings(
          own.self(),
          own.listed(),
          own.initialQuorums(),
          true,
          List.of("*@*:*"),
          own.repairs(),
          own.awaitsListed(),
          own.paxos());
    }
  }

  /** The cluster does not remember which nodes an operator has removed. */
  static final class ForgetsRemovals implements Mutant {
    @Override
    public List<MembershipEffect> decided(SimNode node, List<MembershipEffect> effects) {
      return submitting(effects, next -> with(next, next.nodes(), List.of()));
    }
  }

  /** A process is believed to be the member whose name it has, wherever it runs. */
  static final class BelievesTheName implements Mutant {
    @Override
    public Address heardFrom(SimNode node, Address from, PeerReport report) {
      return node.peer(report.name()).address();
    }

    @Override
    public PeerReport heard(SimNode node, PeerReport report) {
      Members members = report.cluster().orElse(null);
      if (members == null || node.disk().membership().isFormed()) {
        return report;
      }
      List<Member> nodes =
          members.nodes().stream()
              .map(each -> each.name().equals(node.name()) ? node.member() : each)
              .toList();
      return with(report, with(members, nodes, members.former()), report.progress());
    }
  }

  /** A node sends its messages to whichever running process has the peer's name. */
  static final class RoutesByName implements Mutant {
    @Override
    public Address route(SimNode node, String peer, Address verified) {
      return node.sim().nodes().stream()
          .filter(each -> each.isUp() && each.name().equals(peer))
          .map(each -> each.address())
          .findFirst()
          .orElse(verified);
    }
  }

  // Repairs

  /** A repair also removes a member without a vote that does not answer. */
  static final class RemovesTheSilent implements Mutant {
    @Override
    public List<MembershipEffect> decided(SimNode node, List<MembershipEffect> effects) {
      Set<String> answering = node.membership().view().reports().keySet();
      return submitting(
          effects,
          next ->
              with(
                  next,
                  next.nodes().stream()
                      .filter(each -> next.isVoter(each.name()) || answering.contains(each.name()))
                      .toList(),
                  next.former()));
    }
  }

  /** A damaged node assumes that the other acceptors can replace its data. */
  static final class AssumesAQuorum implements Mutant {
    @Override
    public List<MembershipEffect> decided(SimNode node, List<MembershipEffect> effects) {
      return node.is(MemberState.Kind.DAMAGED)
          ? List.of(
              new MembershipEffect.Discard(NodeRecord.empty(node.disk().newId()), "it is damaged"))
          : effects;
    }
  }

  /** A new disk gets its vote however far behind it is. */
  static final class AdmitsALaggard implements Mutant {
    @Override
    public PeerReport heard(SimNode node, PeerReport report) {
      RoleProgress real = report.progress();
      if (report.state() != MemberState.Kind.CATCHING_UP || !node.isLeading()) {
        return report;
      }
      return with(
          report,
          report.members(),
          new RoleProgress(
              node.epoch(),
              node.servesUpTo(),
              real.chosen(),
              real.accepted(),
              real.leader(),
              false,
              real.hearsLeader(),
              real.accepts(),
              real.learns(),
              real.leaderHistory()));
    }
  }

  /** A disk that was once admitted keeps its vote after it has been replaced. */
  static final class AReplacedDiskVotes implements Mutant {
    @Override
    public boolean mayVote(SimNode node, MembershipView view) {
      boolean wasAdmitted =
          node.sim().epochs().since(0).stream()
              .limit(node.epoch())
              .anyMatch(members -> members.isVoterDisk(node.name(), node.disk().id()));
      return view.state().mayVote()
          || (wasAdmitted && view.state().kind() == MemberState.Kind.CATCHING_UP);
    }
  }

  /** The state on a disk without a vote allows the acceptors to trim their logs. */
  static final class ReportsForALostDisk implements Mutant {
    @Override
    public boolean sendsAnyway(Message message) {
      return message instanceof Message.Durable;
    }
  }

  /** A node that has diverged repairs itself, whatever its log holds. */
  static final class DiscardsLostWrites implements Mutant {
    @Override
    public List<MembershipEffect> decided(SimNode node, List<MembershipEffect> effects) {
      return node.is(MemberState.Kind.DIVERGED)
          ? List.of(
              new MembershipEffect.Discard(
                  NodeRecord.empty(node.disk().newId()), "it has diverged"))
          : effects;
    }
  }

  // Restarts

  /** A restarted acceptor votes before its peers could say that its disk is an older copy. */
  static final class VotesWhileChecking implements Mutant {
    @Override
    public boolean mayVote(SimNode node, MembershipView view) {
      return view.state().mayVote() || view.hasVoterDisk();
    }
  }

  /** An old copy draws a new ID, but goes on voting under the ID with which it has started. */
  static final class ANoticedCopyVotes implements Mutant {
    private final Map<SimNode, String> startedWith = new HashMap<>();

    @Override
    public void starting(SimNode node) {
      startedWith.put(node, node.disk().id());
    }

    @Override
    public boolean mayVote(SimNode node, MembershipView view) {
      return view.state().mayVote()
          || (view.state().kind() == MemberState.Kind.CATCHING_UP
              && view.appliedMembers() != null
              && view.appliedMembers().isVoterDisk(node.name(), startedWith.get(node)));
    }
  }

  /** The new ID of an old copy is kept only in memory. */
  static final class VotesWithAVolatileId implements Mutant {
    @Override
    public List<MembershipEffect> decided(SimNode node, List<MembershipEffect> effects) {
      NodeRecord stored = node.disk().membership();
      return effects.stream()
          .map(
              effect ->
                  effect instanceof MembershipEffect.Save save
                          && stored.isFormed()
                          && !save.nodeRecord().disk().equals(stored.disk())
                      ? new MembershipEffect.Save(stored)
                      : effect)
          .toList();
    }
  }

  /** A restarted node ignores how far its peers have seen its disk come. */
  static final class IgnoresProofOfRollback implements Mutant {
    @Override
    public PeerReport heard(SimNode node, PeerReport report) {
      return with(report, List.of(), report.observations().silent());
    }
  }

  /** A quorum of promises suffices, although some are from disks that may be older copies. */
  static final class IgnoresWitnesses implements Mutant {
    @Override
    public Witnesses witnesses(Witnesses needed) {
      return Witnesses.NONE;
    }
  }

  /** A candidate waits for the logs of the witnesses, but does not use their votes. */
  static final class DropsWitnessedVotes implements Mutant {
    @Override
    public void deliver(
        SimNode node, Role role, String from, Message message, BiConsumer<String, Message> core) {
      core.accept(
          from,
          message instanceof Message.LogExcerpt excerpt
              ? new Message.LogExcerpt(excerpt.ballot(), excerpt.from(), List.of(), 0, 1)
              : message);
    }
  }

  /** A node takes copies of its files for the originals. */
  static final class TrustsCopiedFiles implements Mutant {
    @Override
    public NodeRecord recordFound(NodeRecord stored) {
      return stored.withCopy(false);
    }
  }

  /** A slot that is only known to be chosen counts as durable. */
  static final class ReportsVolatileSlots implements Mutant {
    @Override
    public LocalState local(LocalState local) {
      return with(local, Math.max(local.durableSlot(), local.progress().chosen()));
    }
  }

  /** A cluster of one serves although its configuration lists members that it does not know. */
  static final class IgnoresListedMembers implements Mutant {
    @Override
    public MembershipSettings settings(SimNode node, MembershipSettings own) {
      return with(own, false);
    }
  }

  // Deadlines

  /** A restarted acceptor waits for a member that its peers already know to be silent. */
  static final class WaitsForTheDead implements Mutant {
    @Override
    public PeerReport heard(SimNode node, PeerReport report) {
      return with(report, report.observations().disks(), List.of());
    }
  }

  /** A change whose outcome is unknown is never answered. */
  static final class AwaitsTheOutcome implements Mutant {
    @Override
    public List<MembershipEffect> decided(SimNode node, List<MembershipEffect> effects) {
      return effects.stream()
          .filter(
              effect ->
                  !(effect instanceof MembershipEffect.Changed changed
                      && changed.result().status() == ChangeResult.Status.UNKNOWN))
          .toList();
    }
  }

  private static List<MembershipEffect> submitting(
      List<MembershipEffect> effects, UnaryOperator<Members> change) {
    return effects.stream()
        .map(
            effect ->
                effect instanceof MembershipEffect.Submit submit
                    ? with(submit, change.apply(SimMembership.proposed(submit)))
                    : effect)
        .toList();
  }

  private static MembershipEffect with(MembershipEffect.Submit submit, Members next) {
    Message.Submit sent = submit.message();
    return new MembershipEffect.Submit(
        submit.leader(), SimMembership.submission(next, sent.incarnation(), sent.id()));
  }

  private static Members with(Members old, List<Member> nodes, List<Member> former) {
    return new Members(
        old.cluster(),
        old.restoredFrom(),
        old.epoch(),
        old.firstSlot(),
        old.listedSince(),
        nodes,
        former,
        old.quorums(),
        old.voterDisks(),
        old.addedAs());
  }

  private static PeerReport with(PeerReport old, Members members, RoleProgress progress) {
    return with(old, members, progress, old.observations());
  }

  private static PeerReport with(PeerReport old, List<DiskPosition> disks, List<String> silent) {
    PeerObservations seen = old.observations();
    return with(
        old,
        old.members(),
        old.progress(),
        new PeerObservations(seen.durableSlot(), disks, silent));
  }

  private static LocalState with(LocalState old, long durableSlot) {
    return new LocalState(
        old.epoch(),
        old.progress(),
        durableSlot,
        old.recordedSlot(),
        old.damage(),
        old.cannotDiscard(),
        old.health());
  }

  private static MembershipSettings with(MembershipSettings old, boolean awaitsListed) {
    return new MembershipSettings(
        old.self(),
        old.listed(),
        old.initialQuorums(),
        old.admitsListed(),
        old.allowed(),
        old.repairs(),
        awaitsListed,
        old.paxos());
  }

  private static PeerReport with(
      PeerReport old, Members members, RoleProgress progress, PeerObservations observations) {
    return new PeerReport(
        old.self(),
        old.incarnation(),
        old.stage(),
        old.disk(),
        members,
        old.restoredFrom(),
        old.initialQuorumsText(),
        old.state(),
        progress,
        old.repairs(),
        old.endorsed(),
        old.poll(),
        old.echoes(),
        old.health(),
        observations,
        old.initialMembers(),
        old.doubt(),
        old.founders());
  }
}
