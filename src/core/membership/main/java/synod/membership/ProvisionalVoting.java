package synod.membership;

import static java.util.Objects.requireNonNull;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import synod.paxos.Ballot;
import synod.paxos.VotingRight;

/**
 * Decides how an acceptor may vote while its disk is not confirmed.
 *
 * <p>The disk may be an old copy, which lacks promises and votes. Every quorum that it was part of
 * also had another member. Its votes are therefore safe in a quorum that includes all other
 * acceptors, its <em>companions</em>. Three members cannot distinguish "one is dead and one has
 * restarted" from "one is slow and one was rolled back", so a companion that cannot vote is dropped
 * after {@link MembershipSettings#absentMemberWait}. No companion is dropped if the disk is known
 * to be an old copy. What a peer has reported as chosen is never dropped.
 */
final class ProvisionalVoting {
  /**
   * Number of {@linkplain MembershipSettings#silence silences} without progress, beyond the wait
   * for an absent member, after which all companions are dropped. A companion may answer this node,
   * but have a stalled disk or no connection to the leader.
   */
  static final int STALLED_AFTER = 3;

  /**
   * When each acceptor was last able to vote. A missing acceptor counts from this process's start.
   */
  private final Map<String, Long> ableAt = new HashMap<>();

  private SortedSet<String> companions = new TreeSet<>();
  private long applied;
  private long progressAt;

  /** Returns the right of an acceptor whose disk has a vote in the epoch that it has reached. */
  VotingRight right(StepInputs known) {
    Members reached = requireNonNull(known.reached());
    long awake = known.table().awake();
    boolean isRolledBack = known.stored().isRolledBack();
    MembershipSettings settings = known.settings();
    SortedSet<String> next = new TreeSet<>();
    for (String name : reached.quorums().acceptors()) {
      if (!name.equals(known.name())
          && !known.isConfirmed()
          && (isRolledBack || isCompanion(known, reached, name))) {
        next.add(name);
      }
    }
    if (!next.equals(companions) || known.progress().applied() != applied) {
      progressAt = awake;
    }
    companions = next;
    applied = known.progress().applied();

    // Every slot before a later epoch is chosen, even if this process was cut off when it began.
    long chosen = Math.max(known.stored().chosenElsewhere(), known.latest().from() - 1);
    boolean isUnchallenged = known.latest().epoch() == reached.epoch() && chosen <= applied;
    if (isUnchallenged && (known.isConfirmed() || reached.quorums().size() == 1)) {
      return VotingRight.FULL;
    } else if (!isRolledBack
        && awake - progressAt >= settings.waitNanos() + STALLED_AFTER * settings.silence()) {
      return new VotingRight.Provisional(new TreeSet<>(), applied, chosen);
    }
    // A peer in a later epoch is no companion, so its slots count even while it cannot send them.
    long appliedElsewhere =
        known.ownPeers().stream()
            .filter(peer -> peer.isCompared && peer.isConnected)
            .filter(peer -> peer.progress().learns() || peer.progress().epoch() > reached.epoch())
            .mapToLong(peer -> peer.progress().applied())
            .reduce(applied, Math::max);
    return new VotingRight.Provisional(companions, appliedElsewhere, chosen);
  }

  private boolean isCompanion(StepInputs known, Members reached, String name) {
    Member member = known.latest().node(name).or(() -> reached.node(name)).orElseThrow();
    Peer peer = known.answering(member).orElse(null);
    long wait = known.settings().waitNanos();
    if (peer != null && peer.report.stage() != NodeRecord.Stage.AGREED) {
      boolean isLoading = peer.progress().leaderHistory() == null;
      if (!peer.isEvidenceFor(reached.cluster())
          || !reached.admits(name, peer.report.disk())
          || (!isLoading && peer.progress().epoch() != reached.epoch())) {
        // This acceptor holds no votes of the epoch, or no longer answers its ballots.
        return false;
      } else if (peer.report.observations().isRolledBack()) {
        // Its votes count only with those of all acceptors, and one of them may never vote again.
        // While bad disks are a minority, an intact companion holds whatever this one does.
        return false;
      } else if (!isLoading && isCutOffFromLeader(known, peer)) {
        wait -= known.settings().silence(); // The leader has waited that long already.
      } else if (isLoading || peer.progress().accepts()) {
        ableAt.put(name, peer.heardAt);
      }
    }
    return known.table().awake() - ableAt.getOrDefault(name, 0L) < wait;
  }

  /**
   * Whether the latest leader reports an acceptor as silent, and has applied every slot that the
   * acceptor has voted for. The acceptor then knows nothing that the leader lacks, and waiting for
   * it would stop the side of a partition that has been serving.
   */
  private static boolean isCutOffFromLeader(StepInputs known, Peer acceptor) {
    List<Peer> peers = known.verifiedPeers();
    Ballot leader =
        peers.stream()
            .map(peer -> peer.progress().leader())
            .reduce(known.progress().leader(), (one, other) -> other.isAbove(one) ? other : one);
    return peers.contains(acceptor)
        && peers.stream()
            .filter(peer -> peer.report.name().equals(leader.proposer()) && known.isAnswering(peer))
            // A leader that has restarted may have been rolled back itself.
            .filter(peer -> peer.report.state() == MemberState.Kind.VOTING)
            .filter(peer -> peer.report.observations().silent().contains(acceptor.report.name()))
            .anyMatch(peer -> peer.progress().applied() >= highestSlot(acceptor));
  }

  private static long highestSlot(Peer peer) {
    long voted = Math.max(peer.progress().accepted(), peer.report.observations().durableSlot());
    return Math.max(voted, peer.progress().applied());
  }
}
