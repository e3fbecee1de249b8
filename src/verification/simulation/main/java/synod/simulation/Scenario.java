package synod.simulation;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import synod.simulation.base.SimulationFailure;
import synod.simulation.fault.FaultLimits;
import synod.simulation.node.Mutant;

/**
 * Directed schedules. They cover what random schedules find too rarely, and what lies beyond their
 * {@link FaultLimits}. Each scenario begins with a cluster of a, b and c that has acknowledged the
 * key "first".
 */
public enum Scenario {
  A_POWER_CUT(Start.FOUNDED, MembershipScenarios::new, MembershipScenarios::powerCut),
  A_RESTART_WITH_ONE_MEMBER_DEAD(
      Start.FOUNDED, MembershipScenarios::new, MembershipScenarios::restartWithOneDead),
  A_RESTART_BESIDE_A_SILENT_MEMBER_IS_QUICK(
      Start.FOUNDED, MembershipScenarios::new, MembershipScenarios::restartBesideASilentMember),
  A_MEMBER_RESTARTS_BETWEEN_SITES(
      Start.FOUNDED, MembershipScenarios::new, MembershipScenarios::restartBetweenSites),
  A_FOLLOWER_RESTARTS_WITHOUT_AN_ELECTION(
      Start.FOUNDED, LogScenarios::new, LogScenarios::followersRestart),
  THE_ONLY_COPY_RETURNS(Start.FOUNDED, MembershipScenarios::new, MembershipScenarios::onlyCopy),
  A_COPY_FROM_BEFORE_GROWTH_CATCHES_UP(
      Start.GROWN, MembershipScenarios::new, MembershipScenarios::copyFromBeforeGrowth),
  AN_UNNOTICED_COPY_FROM_BEFORE_GROWTH_CATCHES_UP(
      Start.GROWN, MembershipScenarios::new, MembershipScenarios::unnoticedCopyFromBeforeGrowth),
  A_COPY_FROM_BEFORE_GROWTH_IS_REACHED_LATE(
      Start.GROWN, MembershipScenarios::new, MembershipScenarios::copyReachedLate),
  THE_FIRST_MEMBER_IS_WIPED(
      Start.GROWN, MembershipScenarios::new, MembershipScenarios::firstMemberWiped),
  THE_WIPED_FIRST_MEMBER_IS_REACHED_LATE(
      Start.GROWN, MembershipScenarios::new, MembershipScenarios::wipedAndReachedLate),
  A_FOREIGN_DISK_IS_FENCED(
      Start.FOUNDED, MembershipScenarios::new, MembershipScenarios::foreignDisk),
  DAMAGE_WAITS_FOR_A_QUORUM(Start.GROWN, MembershipScenarios::new, MembershipScenarios::damage),
  DAMAGE_WAITS_FOR_THE_NEW_VOTERS(
      Start.FOUNDED, MembershipScenarios::new, MembershipScenarios::damageAfterGrowth),
  A_REPLACED_DISK_RETURNS(
      Start.FOUNDED, MembershipScenarios::new, MembershipScenarios::replacedDisk),
  A_FROZEN_MEMBER_RETURNS(
      Start.FOUNDED, MembershipScenarios::new, MembershipScenarios::frozenMember),
  A_TWIN_GETS_NOTHING(Start.FOUNDED, MembershipScenarios::new, MembershipScenarios::twin),
  A_TWIN_OF_THE_ONLY_VOTER_FORMS_NO_CLUSTER(
      Start.FOUNDED, MembershipScenarios::new, MembershipScenarios::twinOfTheOnlyVoter),
  ONLY_LISTED_NODES_JOIN(
      Start.FOUNDED, MembershipScenarios::new, MembershipScenarios::onlyListedNodesJoin),
  A_PEER_REMEMBERS_A_LATER_EPOCH(
      Start.FOUNDED, RollbackScenarios::new, RollbackScenarios::laterEpoch),
  A_PEER_REMEMBERS_A_LATER_VOTE(
      Start.FOUNDED, RollbackScenarios::new, RollbackScenarios::laterVote),
  AN_OLD_IMAGE_MEETS_A_SLOW_HOLDER(
      Start.FOUNDED, RollbackScenarios::new, RollbackScenarios::imageBesideASlowHolder),
  AN_OLD_IMAGE_OUTLIVES_ITS_DOUBT(
      Start.FOUNDED, RollbackScenarios::new, RollbackScenarios::imageOutlivesItsDoubt),
  AN_ELECTION_GIVES_UP_ON_A_WITNESS(
      Start.FOUNDED, RollbackScenarios::new, RollbackScenarios::restartBesideAMuteWitness),
  COPIED_FILES_WAIT_FOR_A_SILENT_HOLDER(
      Start.FOUNDED, RollbackScenarios::new, RollbackScenarios::filesBesideASilentHolder),
  A_CLUSTER_IS_MOVED(Start.FOUNDED, RollbackScenarios::new, RollbackScenarios::clusterIsMoved),
  FULL_DISKS_ARE_MOVED(Start.FOUNDED, RollbackScenarios::new, RollbackScenarios::fullDisksAreMoved),
  AN_ORIGINAL_RETURNS_AFTER_A_MOVE(
      Start.FOUNDED, RollbackScenarios::new, RollbackScenarios::originalAfterAMove),
  A_FOREIGN_DISK_WAITS_FOR_THE_LISTED(
      Start.FOUNDED, MembershipScenarios::new, MembershipScenarios::foreignDiskAndLateNetwork),
  A_SHRUNK_CLUSTER_KEEPS_ITS_FLAGS(
      Start.FOUNDED, MembershipScenarios::new, MembershipScenarios::shrunkCluster),
  LATE_MEMBERS_JOIN_AFTER_A_BOOTSTRAP(
      Start.UNFORMED, BootstrapScenarios::new, BootstrapScenarios::lateMembers),
  A_FOUNDER_VANISHES(Start.UNFORMED, BootstrapScenarios::new, BootstrapScenarios::vanishedFounder),
  BOOTSTRAPS_COMPETE(
      Start.UNFORMED, BootstrapScenarios::new, BootstrapScenarios::competingCommands),
  A_DISK_MEETS_THREE_PROPOSALS(
      Start.UNFORMED, BootstrapScenarios::new, BootstrapScenarios::threeProposals),
  A_DISK_IS_EMPTIED_AFTER_A_BOOTSTRAP(
      Start.UNFORMED, BootstrapScenarios::new, BootstrapScenarios::diskEmptiedAfterTheCommand),
  A_BOOTSTRAP_WAS_WRONG(
      Start.UNFORMED, BootstrapScenarios::new, BootstrapScenarios::wrongStatement),
  FROZEN_MEMBERS_WAKE_AFTER_A_WRONG_BOOTSTRAP(
      Start.UNFORMED, BootstrapScenarios::new, BootstrapScenarios::frozenMembersWake),
  A_QUORUM_FENCES_TWO_FOREIGN_DISKS_AT_ONCE(
      Start.UNFORMED, BootstrapScenarios::new, BootstrapScenarios::quorumReachesForeignPair),
  ONE_MEMBER_FENCES_TWO_FOREIGN_DISKS(
      Start.UNFORMED, BootstrapScenarios::new, BootstrapScenarios::oneMemberReachesForeignPair),
  ONE_MEMBER_KEEPS_TWO_FOREIGN_DISKS_FROM_STARTING(
      Start.UNFORMED,
      BootstrapScenarios::new,
      BootstrapScenarios::foreignPairStartsBesideOneMember),
  A_BACKUP_IS_RESTORED(Start.FOUNDED, RestoreScenarios::new, RestoreScenarios::restoreAll),
  A_SURVIVOR_FORCES_A_NEW_CLUSTER(
      Start.FOUNDED, RestoreScenarios::new, RestoreScenarios::forceNewCluster),
  A_FROZEN_MEMBER_WAKES_BESIDE_A_FORCED_CLUSTER(
      Start.FOUNDED, RestoreScenarios::new, RestoreScenarios::frozenMemberWakes),
  RESTORED_DATA_SURVIVES_A_WRONG_BOOTSTRAP(
      Start.FOUNDED, RestoreScenarios::new, RestoreScenarios::wrongBootstrap),
  THE_LEADER_LOSES_ITS_LEARNER(
      Start.FOUNDED, LogScenarios::new, LogScenarios::leaderLosesItsLearner),
  THE_LEADER_LOSES_A_LEARNER_THAT_NOBODY_NEEDS(
      Start.FOUNDED, LogScenarios::new, LogScenarios::leaderLosesALearnerThatNobodyNeeds),
  THE_ONLY_PROPOSER_LOSES_ITS_DISK(
      Start.FOUNDED, LogScenarios::new, LogScenarios::onlyProposerLosesItsDisk),
  THE_STORAGE_OF_A_LEARNER_HANGS(Start.FOUNDED, LogScenarios::new, LogScenarios::learnerHangs),
  A_LATER_VALUE_WINS(Start.FOUNDED, LogScenarios::new, LogScenarios::laterValueWins),
  A_CANDIDATE_NEEDS_TRIMMED_SLOTS(
      Start.FOUNDED, LogScenarios::new, LogScenarios::candidateNeedsTrimmedSlots),
  A_REPLICA_DOES_NOT_COUNT_FOR_TRIMMING(
      Start.FOUNDED, LogScenarios::new, LogScenarios::replicaAndTrimming),
  A_TEMPORARY_DISK_DOES_NOT_COUNT_FOR_TRIMMING(
      Start.FOUNDED, LogScenarios::new, LogScenarios::temporaryDiskAndTrimming),
  THE_VIEW_LAGS_BEHIND_A_PROMOTION(
      Start.FOUNDED, LogScenarios::new, LogScenarios::viewLagsBehindAPromotion),
  A_CHANGE_ARRIVES_TWICE(Start.FOUNDED, LogScenarios::new, LogScenarios::changeArrivesTwice),
  A_LEARNER_CATCHES_UP_WITHOUT_A_LEADER(
      Start.FOUNDED, LogScenarios::new, LogScenarios::catchingUpWithoutALeader),
  AN_IDLE_NODE_REPEATS_A_FAILED_SNAPSHOT(
      Start.FOUNDED, LogScenarios::new, LogScenarios::failedSnapshot),
  A_LAGGARD_IS_THE_ONLY_CANDIDATE(Start.FOUNDED, LogScenarios::new, LogScenarios::laggardCampaigns),
  A_READ_TAKES_ONE_ROUND_TRIP(Start.FOUNDED, LogScenarios::new, LogScenarios::readsInOneRoundTrip),
  A_GATEWAY_RESTARTS_DURING_A_READ(
      Start.FOUNDED, LogScenarios::new, LogScenarios::gatewayRestartsDuringARead),
  AN_ELECTION_MEETS_FULL_DISKS(Start.FOUNDED, LogScenarios::new, LogScenarios::electionOnFullDisks),
  A_WRITE_MEETS_FULL_DISKS(Start.FOUNDED, LogScenarios::new, LogScenarios::writeOnFullDisks),
  ONLY_THE_LEADERS_DISK_IS_FULL(
      Start.FOUNDED, LogScenarios::new, LogScenarios::leaderAloneOnAFullDisk),
  A_REPLICA_LAGS_SLIGHTLY(Start.FOUNDED, LogScenarios::new, LogScenarios::replicaLagsSlightly),
  AN_OLD_COPY_GETS_A_READ(Start.FOUNDED, LogScenarios::new, LogScenarios::readAtAnOldCopy),
  AN_UNHEARD_LEADER_GETS_READS(
      Start.FOUNDED, LogScenarios::new, LogScenarios::unheardLeaderGetsReads),
  READS_CONTINUE_BESIDE_A_HUNG_DISK(
      Start.FOUNDED, HungDiskScenarios::new, HungDiskScenarios::readsContinue),
  A_NEW_LEADER_MEETS_A_HUNG_DISK(
      Start.FOUNDED, HungDiskScenarios::new, HungDiskScenarios::readsContinueInANewTerm),
  A_DEPOSED_LEADER_VOUCHES(
      Start.FOUNDED, HungDiskScenarios::new, HungDiskScenarios::deposedLeaderVouches),
  A_FETCH_MEETS_THE_REMOVAL_OF_ITS_SENDER(
      Start.FOUNDED, LogScenarios::new, LogScenarios::fetchMeetsRemoval),
  A_READ_FOLLOWS_A_SLOW_READ(Start.FOUNDED, LogScenarios::new, LogScenarios::readAfterASlowRead),
  A_HANDOVER_MEETS_THE_END_OF_AN_EPOCH(
      Start.FOUNDED, LogScenarios::new, LogScenarios::handoverAtTheEndOfAnEpoch),
  A_WRITE_TAKES_ONE_ROUND_TRIP(
      Start.DISTANT, PipelineScenarios::new, PipelineScenarios::writesInOneRoundTrip),
  FIVE_VOTERS_SAVE_ROUND_TRIPS(
      Start.DISTANT_FIVE, PipelineScenarios::new, PipelineScenarios::fiveVoters),
  TWO_MEMBERS_SHARE_VOTES(Start.DISTANT, PipelineScenarios::new, PipelineScenarios::twoMembers),
  FOUR_MEMBERS_SHARE_VOTES(Start.DISTANT, PipelineScenarios::new, PipelineScenarios::fourMembers),
  FLEXIBLE_QUORUMS_SHARE_VOTES(
      Start.DISTANT, PipelineScenarios::new, PipelineScenarios::flexibleQuorums),
  A_REPLICA_HAS_NO_SECOND_VOTE(
      Start.DISTANT, PipelineScenarios::new, PipelineScenarios::replicasWithoutAVote),
  A_READ_FOLLOWS_A_FETCHED_SLOT(
      Start.DISTANT, PipelineScenarios::new, PipelineScenarios::readAfterAFetchedSlot),
  A_SHARED_SLOT_IS_TRIMMED(
      Start.DISTANT, PipelineScenarios::new, PipelineScenarios::sharedSlotIsTrimmed),
  A_SHARED_SLOT_ENDS_AN_EPOCH(
      Start.DISTANT, PipelineScenarios::new, PipelineScenarios::changeInASharedSlot),
  THE_LEADER_FETCHES_THE_END_OF_ITS_EPOCH(
      Start.DISTANT, PipelineScenarios::new, PipelineScenarios::leaderFetchesTheEndOfItsEpoch),
  A_LEASE_MEETS_LATE_ENTRIES(
      Start.DISTANT, PipelineScenarios::new, PipelineScenarios::leaseMeetsLateEntries),
  A_HANDOVER_MEETS_A_FULL_PIPELINE(
      Start.DISTANT, PipelineScenarios::new, PipelineScenarios::handoverUnderLoad),
  A_PROMOTION_MEETS_A_FULL_PIPELINE(
      Start.DISTANT, PipelineScenarios::new, PipelineScenarios::promotionUnderLoad),
  A_REPLICA_FOLLOWS_A_FULL_PIPELINE(
      Start.DISTANT, PipelineScenarios::new, PipelineScenarios::replicaUnderLoad);

  /** How the cluster of a, b and c came about. */
  private enum Start {
    FOUNDED,
    /** The founders have the default timeouts, which suit a slow network. */
    DISTANT,
    /** Like {@link #DISTANT}, but d and e are founders too. */
    DISTANT_FIVE,
    /** The cluster has grown from a, whose configuration still lists only itself. */
    GROWN,
    /** The nodes a to e have just started for the first time. */
    UNFORMED
  }

  private final Start start;

  @SuppressWarnings("ImmutableEnumChecker") // The function has no state.
  private final Consumer<Script> body;

  <P> Scenario(Start start, Function<Script, P> cast, Consumer<P> steps) {
    this.start = start;
    body = script -> steps.accept(cast.apply(script));
  }

  /**
   * @param readable whether a failure includes a readable trace
   * @throws SimulationFailure if a rule was broken, or if the scenario has taken another course
   */
  public void run(long seed, Mutant mutant, boolean readable) {
    List<String> all = List.of("a", "b", "c", "d", "e");
    int founders =
        start == Start.GROWN ? 1 : start == Start.UNFORMED || start == Start.DISTANT_FIVE ? 5 : 3;
    Script script =
        new Script(
            seed,
            mutant,
            readable,
            all.subList(0, founders),
            all.subList(founders, Math.max(founders, 4)),
            start == Start.DISTANT || start == Start.DISTANT_FIVE
                ? PipelineScenarios.SETTINGS
                : Script.QUICK);
    script.sim.checked(
        () -> {
          body.accept(script);
          return this;
        });
  }
}
