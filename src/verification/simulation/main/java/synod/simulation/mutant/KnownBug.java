package synod.simulation.mutant;

import java.util.List;
import java.util.function.Supplier;
import synod.simulation.Scenario;
import synod.simulation.Simulation;
import synod.simulation.base.Reduction;
import synod.simulation.base.SimulationFailure;
import synod.simulation.node.Mutant;

/**
 * A known bug in Paxos-based stores, with the mutant that injects it.
 *
 * @param rule the invariant, or the step of the scenario, that must detect the bug
 * @param budget the number of schedules, starting at seed 1, within which the simulation must
 *     detect the bug
 * @param scenario the scenario that these schedules follow; null for random schedules
 */
public record KnownBug(String rule, int budget, Scenario scenario, Supplier<Mutant> mutant) {
  /**
   * All injectable bugs in the protocol cores, in session handling, and in the cores' assumptions
   * about their disks.
   */
  public static final List<KnownBug> ALL =
      List.of(
          new KnownBug(
              "messages depend only on durable state", 20, Mutants.RepliesBeforeDurable::new),
          new KnownBug("campaigns are granted", 100, Mutants.QuorumOfReachable::new),
          new KnownBug("promises are witnessed", 50, MembershipMutants.IgnoresWitnesses::new),
          new KnownBug(
              "paid exists",
              Scenario.AN_OLD_IMAGE_MEETS_A_SLOW_HOLDER,
              MembershipMutants.DropsWitnessedVotes::new),
          new KnownBug(
              "b does not serve",
              Scenario.COPIED_FILES_WAIT_FOR_A_SILENT_HOLDER,
              MembershipMutants.TrustsCopiedFiles::new),
          new KnownBug(
              "chosen slots are not concealed",
              Scenario.AN_OLD_IMAGE_OUTLIVES_ITS_DOUBT,
              ElectionMutants.PromisesWithoutItsLearner::new),
          new KnownBug(
              "chosen slots are not concealed", 100, ReadMutants.AnswersWithoutItsLearner::new),
          new KnownBug("the disk never goes back", 300, Mutants.ForgetsItsRound::new),
          new KnownBug(
              "one value per slot", Scenario.A_LATER_VALUE_WINS, Mutants.TakesTheLowestBallot::new),
          new KnownBug(
              "messages depend only on durable state", 50, Mutants.AcceptDoesNotPromise::new),
          new KnownBug("leaders have their promises", 50, Mutants.CountsPromisesTwice::new),
          new KnownBug("replicas agree", 50, Mutants.CountsVotesTwice::new),
          new KnownBug("the disk never goes back", 100, Mutants.VotesAfterForgetting::new),
          new KnownBug("one value per slot", 150, Mutants.TakesAPartForTheWhole::new),
          new KnownBug(
              "one value per slot",
              Scenario.A_CANDIDATE_NEEDS_TRIMMED_SLOTS,
              SnapshotMutants.FillsWhatWasTrimmed::new),
          new KnownBug(
              "b catches up",
              Scenario.AN_IDLE_NODE_REPEATS_A_FAILED_SNAPSHOT,
              SnapshotMutants.ForgetsAFailedSnapshot::new),
          new KnownBug("sessions apply once", 50, StateMutants.AppliesRetries::new),
          new KnownBug("replicas agree", 300, SnapshotMutants.LeavesSessionsOut::new),
          new KnownBug(
              "messages depend only on durable state", 20, Mutants.SharesVotesBeforeDurable::new),
          new KnownBug("replicas agree", 50, Mutants.CountsReportsTwice::new),
          new KnownBug("replicas agree", 300, Mutants.CountsAcrossBallots::new),
          new KnownBug("replicas agree", 300, Mutants.CountsMissingVotes::new),
          new KnownBug("reads are confirmed", 20, ReadMutants.AsksOneTooFew::new),
          new KnownBug("reads are confirmed", 300, ReadMutants.ReadsAcrossEpochs::new),
          new KnownBug("reads are confirmed", 50, ReadMutants.AnswersBeforeTheChoice::new),
          new KnownBug(
              "reads are confirmed",
              Scenario.A_DEPOSED_LEADER_VOUCHES,
              ReadMutants.IgnoresHigherPromises::new),
          new KnownBug(
              "reads are confirmed",
              Scenario.DAMAGE_WAITS_FOR_A_QUORUM,
              ReadMutants.InventsQuorums::new),
          new KnownBug(
              "a reads paid",
              Scenario.READS_CONTINUE_BESIDE_A_HUNG_DISK,
              ReadMutants.NeverFallsBack::new),
          new KnownBug("no vote is concealed", 50, ReadMutants.ReportsOnlyNewVotes::new),
          new KnownBug(
              "no vote is concealed",
              Scenario.READS_CONTINUE_BESIDE_A_HUNG_DISK,
              ReadMutants.VouchesForAskedSlots::new),
          new KnownBug(
              "no vote is concealed",
              Scenario.A_NEW_LEADER_MEETS_A_HUNG_DISK,
              ReadMutants.VouchesForEarlierBallots::new),
          new KnownBug(
              "paid exists",
              Scenario.AN_OLD_IMAGE_MEETS_A_SLOW_HOLDER,
              ReadMutants.AnswersInDoubt::new),
          new KnownBug("trimmed entries are stored", 300, SnapshotMutants.TrimsOneTooMany::new),
          new KnownBug("trimmed entries are stored", 300, SnapshotMutants.TrimsWhatOneHolds::new),
          new KnownBug(
              "trimmed entries are stored",
              Scenario.A_REPLICA_DOES_NOT_COUNT_FOR_TRIMMING,
              SnapshotMutants.CountsLearnersAlone::new),
          new KnownBug(
              "acknowledged writes stay", 300, SnapshotMutants.InstallsWithoutTheSlot::new),
          new KnownBug(
              "entries are committed whole", 300, StateMutants.CommitsAppliedSlotSeparately::new),
          new KnownBug("replicas agree", 300, StateMutants.AppliesByItsOwnClock::new),
          new KnownBug("leaders have their promises", 50, Mutants.OtherAcceptors::new),
          new KnownBug("pending operations complete", 300, ElectionMutants.DuelsForEver::new),
          new KnownBug("campaigns are granted", 50, ElectionMutants.CampaignsUnasked::new),
          new KnownBug("campaigns are granted", 50, ElectionMutants.AlwaysMissesTheLeader::new),
          new KnownBug(
              "messages depend only on durable state", 300, Mutants.HidesFailedWrites::new),
          new KnownBug(
              "messages depend only on durable state", 300, Mutants.IgnoresFailedWrites::new),
          new KnownBug(
              "messages depend only on durable state", 20, Mutants.LocalVoteBeforeDurable::new),
          new KnownBug("the history is linearizable", 50, Mutants.ReadsWithoutTheProtocol::new),
          new KnownBug("leaders have their promises", 300, Mutants.MixesBallots::new),
          new KnownBug("replicas agree", 150, Mutants.LearnsWhatWasOnlyAccepted::new),
          new KnownBug("the disk never goes back", 300, Mutants.MixesIncarnations::new),
          new KnownBug(
              "reads are confirmed",
              Scenario.A_GATEWAY_RESTARTS_DURING_A_READ,
              ReadMutants.ReusesNonces::new),
          new KnownBug(
              "only named disks vote",
              Scenario.AN_OLD_COPY_GETS_A_READ,
              ReadMutants.ConfirmsWithoutAVote::new),
          new KnownBug("reads are confirmed", 50, ReadMutants.MixesRoundsOfReads::new),
          new KnownBug(
              "reads continue on full disks",
              Scenario.AN_ELECTION_MEETS_FULL_DISKS,
              ReadMutants.WithholdsVotesOnFullDisks::new),
          new KnownBug("acknowledged writes stay", 300, StateMutants.AppliesExpired::new),
          new KnownBug(
              "the majority serves",
              Scenario.THE_LEADER_LOSES_ITS_LEARNER,
              ElectionMutants.LeadsWithoutItsLearner::new),
          new KnownBug("deaf leaders fall silent", 300, ElectionMutants.LeadsDeaf::new),
          new KnownBug("each slot has one epoch", 300, EpochMutants.ProposesAfterTheEnd::new),
          new KnownBug("leaders have their promises", 300, EpochMutants.AsksForNoPromises::new),
          new KnownBug("only named disks vote", 300, EpochMutants.AnyDiskVotes::new),
          new KnownBug("only named disks vote", 300, EpochMutants.AnswersLaterEpochs::new),
          new KnownBug("a crash leaves enough state", 300, EpochMutants.EntersBeforeTheDisk::new),
          new KnownBug("trimmed entries are stored", 300, EpochMutants.CountsLaterReports::new),
          new KnownBug(
              "each slot has one epoch",
              Scenario.A_HANDOVER_MEETS_THE_END_OF_AN_EPOCH,
              EpochMutants.MixesMoments::new),
          new KnownBug(
              "each slot has one epoch",
              Scenario.A_CHANGE_ARRIVES_TWICE,
              EpochMutants.ChangesAnyEpoch::new),
          new KnownBug(
              "c catches up",
              Scenario.A_LEARNER_CATCHES_UP_WITHOUT_A_LEADER,
              EpochMutants.OnlyLeadersNotify::new),
          new KnownBug("stalls are not counted", 300, StateMutants.FollowsAWallClock::new),
          new KnownBug("stalls are not counted", 300, StateMutants.CountsStalls::new),
          new KnownBug("terms begin slowly", 300, StateMutants.StartsAtFullSpeed::new),
          new KnownBug(
              "laggards catch up first",
              Scenario.A_LAGGARD_IS_THE_ONLY_CANDIDATE,
              ElectionMutants.CampaignsFarBehind::new),
          new KnownBug("learners are notified", 50, ElectionMutants.NotifiesOnlyWithAccepts::new),
          new KnownBug("the disk never goes back", 300, Mutants.VotesWithAnOlderCopy::new),
          new KnownBug(
              "log time never jumps",
              Scenario.A_LEASE_MEETS_LATE_ENTRIES,
              ElectionMutants.CountsLateTimestamps::new),
          new KnownBug(
              "new values follow the recovery", 50, ElectionMutants.ProposesDuringRecovery::new),
          new KnownBug("replicas agree", 300, LogMutants.ReplaysWhatWasOnlyAccepted::new),
          new KnownBug("a crash leaves enough state", 50, LogMutants.TrimsBeyondTheFlush::new),
          new KnownBug("entries are committed whole", 300, StateMutants.CommitsEachStep::new),
          new KnownBug(
              "reserved views keep previous values", 300, StateMutants.ViewsWithoutSnapshots::new),
          new KnownBug("replicas agree", 50, StateMutants.AppliesItsOwnLimit::new),
          new KnownBug(
              "reads are confirmed",
              Scenario.A_READ_FOLLOWS_A_SLOW_READ,
              ReadMutants.SharesAnEarlierBarrier::new),
          new KnownBug(
              "a removed node stays out",
              Scenario.ONLY_LISTED_NODES_JOIN,
              MembershipMutants.ForgetsRemovals::new),
          new KnownBug(
              "only members join",
              Scenario.A_TWIN_GETS_NOTHING,
              MembershipMutants.BelievesTheName::new),
          new KnownBug(
              "data goes only to members",
              Scenario.A_TWIN_GETS_NOTHING,
              MembershipMutants.RoutesByName::new),
          new KnownBug("a repair removes nobody", 150, MembershipMutants.RemovesTheSilent::new),
          new KnownBug(
              "damaged data is kept without a quorum",
              Scenario.DAMAGE_WAITS_FOR_A_QUORUM,
              MembershipMutants.AssumesAQuorum::new),
          new KnownBug(
              "a disk catches up before it gets a vote",
              150,
              MembershipMutants.AdmitsALaggard::new),
          new KnownBug(
              "only named disks vote",
              Scenario.A_REPLACED_DISK_RETURNS,
              MembershipMutants.AReplacedDiskVotes::new),
          new KnownBug(
              "trimmed entries are stored",
              Scenario.A_TEMPORARY_DISK_DOES_NOT_COUNT_FOR_TRIMMING,
              MembershipMutants.ReportsForALostDisk::new),
          new KnownBug(
              "only one cluster forms",
              Scenario.THE_FIRST_MEMBER_IS_WIPED,
              MembershipMutants.ForgetsClaims::new),
          new KnownBug(
              "paid exists",
              Scenario.A_COPY_FROM_BEFORE_GROWTH_CATCHES_UP,
              MembershipMutants.IgnoresUnknownPeers::new),
          new KnownBug(
              "only members join",
              Scenario.ONLY_LISTED_NODES_JOIN,
              MembershipMutants.JoinsUninvited::new),
          new KnownBug(
              "the members decide who joins",
              Scenario.ONLY_LISTED_NODES_JOIN,
              MembershipMutants.BelievesTheApplicantsList::new),
          new KnownBug(
              "lost writes are kept",
              Scenario.A_COPY_FROM_BEFORE_GROWTH_IS_REACHED_LATE,
              MembershipMutants.DiscardsLostWrites::new),
          new KnownBug("every wait has a deadline", 150, MembershipMutants.AwaitsTheOutcome::new),
          new KnownBug(
              "c does not serve",
              Scenario.A_FOREIGN_DISK_IS_FENCED,
              MembershipMutants.ServesWhileIsolated::new),
          new KnownBug(
              "b does not serve",
              Scenario.A_PEER_REMEMBERS_A_LATER_EPOCH,
              MembershipMutants.IgnoresProofOfRollback::new),
          new KnownBug(
              "only named disks vote",
              Scenario.A_RESTART_WITH_ONE_MEMBER_DEAD,
              MembershipMutants.VotesWhileChecking::new),
          new KnownBug(
              "only named disks vote",
              Scenario.A_PEER_REMEMBERS_A_LATER_VOTE,
              MembershipMutants.ANoticedCopyVotes::new),
          new KnownBug(
              "only named disks vote",
              Scenario.A_PEER_REMEMBERS_A_LATER_EPOCH,
              MembershipMutants.VotesWithAVolatileId::new),
          new KnownBug(
              "voters keep their votes",
              Scenario.THE_VIEW_LAGS_BEHIND_A_PROMOTION,
              LogMutants.DeletesVotesByALaggingView::new),
          new KnownBug(
              "the pause is short",
              Scenario.A_RESTART_BESIDE_A_SILENT_MEMBER_IS_QUICK,
              MembershipMutants.WaitsForTheDead::new),
          new KnownBug(
              "intact disks keep their IDs", 150, MembershipMutants.ReportsVolatileSlots::new),
          new KnownBug(
              "the foreign data is not served",
              Scenario.A_FOREIGN_DISK_WAITS_FOR_THE_LISTED,
              MembershipMutants.IgnoresListedMembers::new),
          new KnownBug(
              "only one cluster forms",
              Scenario.A_FOUNDER_VANISHES,
              MembershipMutants.ForgetsAgreements::new),
          new KnownBug("an idle cluster falls quiet", 20, DriverMutants.RepeatsItsDigest::new),
          new KnownBug(
              "waiting messages are bounded",
              Scenario.THE_STORAGE_OF_A_LEARNER_HANGS,
              DriverMutants.QueuesEveryNotice::new));

  private KnownBug(String rule, int budget, Supplier<Mutant> mutant) {
    this(rule, budget, null, mutant);
  }

  private KnownBug(String rule, Scenario scenario, Supplier<Mutant> mutant) {
    this(rule, 10, scenario, mutant);
  }

  /**
   * The number of schedules that ran until a bug was detected, and the rule that the bug violated.
   */
  public record Caught(int schedules, String rule) {}

  /**
   * Runs schedules with consecutive seeds until one of them breaks the {@link #rule}. Returns null
   * if none does.
   */
  public Caught findFailingSeed(long firstSeed, int schedules, Reduction reduction) {
    for (int run = 0; run < schedules; run++) {
      try {
        if (scenario == null) {
          Simulation.run(firstSeed + run, mutant.get(), reduction, false);
        } else {
          scenario.run(firstSeed + run, mutant.get(), false);
        }
      } catch (SimulationFailure caught) {
        if (caught.rule().equals(rule)) {
          return new Caught(run + 1, caught.rule());
        }
      }
    }
    return null;
  }

  @Override
  public String toString() {
    return mutant.get().name();
  }
}
