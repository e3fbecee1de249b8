package synod.sim.mutant;

import java.util.List;
import java.util.function.Supplier;
import synod.paxos.Role;
import synod.sim.Simulation;
import synod.sim.Story;
import synod.sim.base.Reduction;
import synod.sim.base.SimulationFailure;
import synod.sim.node.Mutant;

/**
 * A known bug in Paxos-based stores, with the mutant that injects it.
 *
 * @param rule the invariant, or the step of the story, that must detect the bug
 * @param budget the number of schedules, starting at seed 1, within which the simulation must
 *     detect the bug
 * @param story the story that these schedules follow; null for random schedules
 */
public record Mistake(String rule, int budget, Story story, Supplier<Mutant> mutant) {
  /**
   * All injectable bugs in the protocol cores, in session handling, and in the cores' assumptions
   * about their disks.
   */
  public static final List<Mistake> ALL =
      List.of(
          new Mistake("nothing leaves ahead of the disk", 20, Mutants.RepliesBeforeDurable::new),
          new Mistake("campaigns are granted", 100, Mutants.QuorumOfReachable::new),
          new Mistake("the disk never goes back", 300, Mutants.ForgetsItsRound::new),
          new Mistake(
              "one value per slot", Story.A_LATER_VALUE_WINS, Mutants.TakesTheLowestBallot::new),
          new Mistake("nothing leaves ahead of the disk", 50, Mutants.AcceptDoesNotPromise::new),
          new Mistake("leaders have their promises", 50, Mutants.CountsPromisesTwice::new),
          new Mistake("replicas agree", 50, Mutants.CountsVotesTwice::new),
          new Mistake("the disk never goes back", 100, Mutants.VotesAfterForgetting::new),
          new Mistake("one value per slot", 150, Mutants.TakesAPartForTheWhole::new),
          new Mistake(
              "one value per slot",
              Story.A_CANDIDATE_NEEDS_TRIMMED_SLOTS,
              SnapshotMutants.FillsWhatWasTrimmed::new),
          new Mistake("sessions apply once", 50, StateMutants.AppliesRetries::new),
          new Mistake("replicas agree", 300, SnapshotMutants.LeavesSessionsOut::new),
          new Mistake("reads are confirmed", 50, Mutants.ReadsWithoutConfirming::new),
          new Mistake("reads are confirmed", 150, Mutants.ReadsBeforeRecovery::new),
          new Mistake("what is trimmed is held", 300, SnapshotMutants.TrimsOneTooMany::new),
          new Mistake("what is trimmed is held", 300, SnapshotMutants.TrimsWhatOneHolds::new),
          new Mistake(
              "what is trimmed is held",
              Story.A_REPLICA_DOES_NOT_COUNT_FOR_TRIMMING,
              SnapshotMutants.CountsLearnersAlone::new),
          new Mistake("acknowledged writes stay", 300, SnapshotMutants.InstallsWithoutTheSlot::new),
          new Mistake("entries are committed whole", 300, StateMutants.AppliedSlotApart::new),
          new Mistake("acknowledged writes stay", 300, StateMutants.AppliesByItsOwnClock::new),
          new Mistake("leaders have their promises", 50, Mutants.OtherAcceptors::new),
          new Mistake("what is pending comes to its end", 300, ElectionMutants.DuelsForEver::new),
          new Mistake("campaigns are granted", 50, ElectionMutants.CampaignsUnasked::new),
          new Mistake("campaigns are granted", 50, ElectionMutants.AlwaysMissesTheLeader::new),
          new Mistake("nothing leaves ahead of the disk", 300, Mutants.HidesFailedWrites::new),
          new Mistake("nothing leaves ahead of the disk", 300, Mutants.IgnoresFailedWrites::new),
          new Mistake("nothing leaves ahead of the disk", 20, Mutants.LocalVoteBeforeDurable::new),
          new Mistake("the history is linearizable", 50, Mutants.ReadsWithoutTheProtocol::new),
          new Mistake("leaders have their promises", 300, Mutants.MixesBallots::new),
          new Mistake("replicas agree", 150, Mutants.LearnsWhatWasOnlyAccepted::new),
          new Mistake("the disk never goes back", 300, Mutants.MixesLives::new),
          new Mistake("reads are confirmed", 300, Mutants.MixesRoundsOfReads::new),
          new Mistake("acknowledged writes stay", 300, StateMutants.AppliesExpired::new),
          new Mistake("deaf leaders fall silent", 300, ElectionMutants.LeadsDeaf::new),
          new Mistake("each slot has one epoch", 300, EpochMutants.ProposesAfterTheEnd::new),
          new Mistake("leaders have their promises", 300, EpochMutants.AsksForNoPromises::new),
          new Mistake("replicas agree", 300, EpochMutants.AnyDiskVotes::new),
          new Mistake(
              "a witness holds the log before its epoch",
              300,
              EpochMutants.AnswersLaterEpochs::new),
          new Mistake("a crash leaves enough state", 300, EpochMutants.EntersBeforeTheDisk::new),
          new Mistake("what is trimmed is held", 300, EpochMutants.CountsLaterReports::new),
          new Mistake(
              "each slot has one epoch",
              Story.A_HANDOVER_MEETS_THE_END_OF_AN_EPOCH,
              EpochMutants.MixesMoments::new),
          new Mistake(
              "each slot has one epoch",
              Story.A_CHANGE_ARRIVES_TWICE,
              EpochMutants.ChangesAnyEpoch::new),
          new Mistake(
              "c catches up",
              Story.A_LEARNER_CATCHES_UP_WITHOUT_A_LEADER,
              EpochMutants.OnlyLeadersNotify::new),
          new Mistake("stalls are not counted", 300, StateMutants.FollowsAWallClock::new),
          new Mistake("stalls are not counted", 300, StateMutants.CountsStalls::new),
          new Mistake(
              "who is far behind catches up first",
              Story.A_LAGGARD_IS_THE_ONLY_CANDIDATE,
              ElectionMutants.CampaignsFarBehind::new),
          new Mistake("learners are notified", 50, ElectionMutants.NotifiesOnlyWithAccepts::new),
          new Mistake("the disk never goes back", 300, Mutants.VotesWithAnOlderCopy::new),
          new Mistake(
              "leaders' values keep their order", 300, ElectionMutants.IgnoresPrimaryOrder::new),
          new Mistake("replicas agree", 300, LogMutants.ReplaysWhatWasOnlyAccepted::new),
          new Mistake("a crash leaves enough state", 50, LogMutants.TrimsBeyondTheFlush::new),
          new Mistake("entries are committed whole", 300, StateMutants.CommitsEachStep::new),
          new Mistake(
              "reserved views keep previous values", 300, StateMutants.ViewsWithoutSnapshots::new),
          new Mistake("sessions apply once", 50, StateMutants.AppliesItsOwnLimit::new),
          new Mistake(
              "paid exists", Story.A_READ_FOLLOWS_A_SLOW_READ, Mutants.SharesAnEarlierBarrier::new),
          new Mistake("what is trimmed is held", 150, WitnessMutants.CountsForTrimming::new),
          new Mistake(
              "a witness holds the log before its epoch",
              Story.A_WITNESS_MISSES_A_CHANGE,
              WitnessMutants.EntersWithoutTheEntries::new),
          new Mistake(
              "a removed node stays out",
              Story.ONLY_LISTED_NODES_JOIN,
              MembershipMutants.ForgetsRemovals::new),
          new Mistake(
              "only members join",
              Story.A_TWIN_GETS_NOTHING,
              MembershipMutants.BelievesTheName::new),
          new Mistake("a repair removes nobody", 150, MembershipMutants.RemovesTheSilent::new),
          new Mistake(
              "damaged data is kept without a quorum",
              Story.DAMAGE_WAITS_FOR_A_QUORUM,
              MembershipMutants.AssumesAQuorum::new),
          new Mistake(
              "a disk catches up before it gets a vote",
              150,
              MembershipMutants.AdmitsALaggard::new),
          new Mistake(
              "leaders have their promises",
              Story.A_REPLACED_DISK_RETURNS,
              MembershipMutants.AReplacedDiskVotes::new),
          new Mistake(
              "what is trimmed is held",
              Story.A_TEMPORARY_DISK_DOES_NOT_COUNT_FOR_TRIMMING,
              MembershipMutants.ReportsForALostDisk::new),
          new Mistake(
              "b does not serve",
              Story.A_SLOW_MEMBER_IS_AWAITED,
              MembershipMutants.TrustsItsDisk::new),
          new Mistake(
              "only one cluster forms",
              Story.THE_FIRST_MEMBER_IS_WIPED,
              MembershipMutants.ForgetsClaims::new),
          new Mistake(
              "paid exists",
              Story.A_COPY_FROM_BEFORE_GROWTH_CATCHES_UP,
              MembershipMutants.IgnoresUnknownPeers::new),
          new Mistake(
              "only members join",
              Story.ONLY_LISTED_NODES_JOIN,
              MembershipMutants.JoinsUninvited::new),
          new Mistake(
              "the members decide who joins",
              Story.ONLY_LISTED_NODES_JOIN,
              MembershipMutants.BelievesTheApplicantsList::new),
          new Mistake(
              "b does not serve",
              Story.REPORTED_WRITES_SURVIVE,
              MembershipMutants.IgnoresReportedSlots::new),
          new Mistake(
              "lost writes are kept",
              Story.THE_ONLY_COPY_RETURNS,
              MembershipMutants.DiscardsLostWrites::new),
          new Mistake(
              "a writes second",
              Story.A_RESTART_WITH_ONE_MEMBER_DEAD,
              MembershipMutants.WaitsForTheDead::new),
          new Mistake("every wait has a deadline", 150, MembershipMutants.AwaitsTheOutcome::new),
          new Mistake(
              "c does not serve",
              Story.A_FOREIGN_DISK_IS_FENCED,
              MembershipMutants.ServesWhileIsolated::new),
          new Mistake(
              "one value per slot",
              Story.AN_INTACT_NODE_HEARS_THE_HOLDER,
              () -> new MembershipMutants.GuardsNothing(Role.ACCEPTOR, Role.PROPOSER)),
          new Mistake(
              "one value per slot",
              Story.AN_INTACT_NODE_HEARS_THE_HOLDER,
              () -> new MembershipMutants.GuardsNothing(Role.ACCEPTOR)),
          new Mistake(
              "one value per slot",
              Story.ONLY_THE_CANDIDATE_HEARS_THE_HOLDER,
              () -> new MembershipMutants.GuardsNothing(Role.PROPOSER)),
          new Mistake(
              "b does not serve",
              Story.ANNOUNCED_WRITES_SURVIVE,
              MembershipMutants.IgnoresAnnouncements::new),
          new Mistake(
              "b writes meanwhile",
              Story.A_FORK_ENDS_A_GUARD,
              MembershipMutants.GuardsBeyondAFork::new),
          new Mistake(
              "leaders' values keep their order",
              Story.A_PEER_REMEMBERS_A_LATER_EPOCH,
              MembershipMutants.IgnoresProofOfRollback::new),
          new Mistake(
              "one value per slot",
              Story.A_PEER_REMEMBERS_A_LATER_VOTE,
              MembershipMutants.ForgetsProofOfRollback::new),
          new Mistake(
              "an intact disk is not accused", 150, MembershipMutants.ReportsVolatileSlots::new),
          new Mistake(
              "one value per slot",
              Story.THE_STRICTEST_WAIT_LOSES_NOTHING,
              MembershipMutants.IgnoresTheWait::new),
          new Mistake(
              "the pause is short",
              Story.A_WITNESS_RESTARTS_BETWEEN_SITES,
              MembershipMutants.WaitsForTheOtherSite::new),
          new Mistake(
              "the foreign data is not served",
              Story.A_FOREIGN_DISK_WAITS_FOR_THE_LISTED,
              MembershipMutants.IgnoresListedMembers::new),
          new Mistake(
              "only one cluster forms",
              Story.A_FOUNDER_VANISHES,
              MembershipMutants.ForgetsAgreements::new));

  private Mistake(String rule, int budget, Supplier<Mutant> mutant) {
    this(rule, budget, null, mutant);
  }

  private Mistake(String rule, Story story, Supplier<Mutant> mutant) {
    this(rule, 10, story, mutant);
  }

  /**
   * The number of schedules that ran until a bug was detected, and the rule that the bug violated.
   */
  public record Caught(int schedules, String rule) {}

  /**
   * Runs schedules with consecutive seeds until one of them breaks the {@link #rule}. Returns null
   * if none does.
   */
  public Caught hunt(long firstSeed, int schedules, Reduction reduction) {
    for (int run = 0; run < schedules; run++) {
      try {
        if (story == null) {
          Simulation.run(firstSeed + run, mutant.get(), reduction, false);
        } else {
          story.run(firstSeed + run, mutant.get(), false);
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
