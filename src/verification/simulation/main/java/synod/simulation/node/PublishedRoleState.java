package synod.simulation.node;

import java.util.Optional;
import synod.membership.LocalState;
import synod.membership.RoleProgress;
import synod.node.replica.LearnerPublishers;
import synod.node.state.AppliedLogStatus;
import synod.node.state.LearnerStatus;
import synod.paxos.Ballot;
import synod.paxos.Role;
import synod.store.Epoch;
import synod.store.LeaderHistory;

/** What the roles of one process have published. The values outlive the roles' incarnations. */
final class PublishedRoleState {

  private final SimNode node;
  final LearnerPublishers learner = new LearnerPublishers();
  long accepted;
  private Ballot leader = Ballot.NONE;

  // The values at the last call of hasChanged.
  private Epoch noticedEpoch = Epoch.FIRST;
  private Ballot noticedLeader = leader;
  private int noticedFlags;

  PublishedRoleState(SimNode node) {
    this.node = node;
  }

  void leader(Ballot known) {
    leader = known.isAbove(leader) ? known : leader;
  }

  AppliedLogStatus logStatus() {
    return learner.logStatus().get();
  }

  private boolean accepts() {
    return node.instance(Role.ACCEPTOR) != null && !node.isSpaceLow();
  }

  /** Whether anything other than a slot number has changed since the last call. */
  boolean hasChanged() {
    Epoch reached = logStatus().reached();
    int flags =
        (node.isLeading() ? 1 : 0)
            | (learner.status().get().isLeaderHeard() ? 2 : 0)
            | (accepts() ? 4 : 0)
            | (node.instance(Role.LEARNER) != null ? 8 : 0);
    boolean isSame = flags == noticedFlags && reached == noticedEpoch && leader == noticedLeader;
    noticedFlags = flags;
    noticedEpoch = reached;
    noticedLeader = leader;
    return !isSame;
  }

  LocalState local() {
    boolean isDamaged = node.disk().damage() != SimDisk.Damage.NONE;
    Epoch reached = logStatus().reached();
    LeaderHistory leaderHistory = logStatus().leaderHistory();
    LearnerStatus status = learner.status().get();
    RoleProgress progress =
        new RoleProgress(
            reached.number(),
            Math.max(status.appliedSlot(), reached.from() - 1),
            status.chosenSlot(),
            accepted,
            leader,
            node.isLeading(),
            status.isLeaderHeard(),
            accepts(),
            node.instance(Role.LEARNER) != null,
            leaderHistory == null && isDamaged ? LeaderHistory.EMPTY : leaderHistory);
    return new LocalState(
        reached,
        progress,
        LocalState.durableSlotOf(node.disk().acceptorLog()),
        node.disk().acceptorLog().chosenUpTo(),
        isDamaged ? Optional.of("a bit has flipped") : Optional.empty(),
        Optional.empty(),
        new byte[0]);
  }
}
