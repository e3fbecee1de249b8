package synod.sim.mutant;

import java.util.List;
import java.util.function.Supplier;
import synod.paxos.Role;
import synod.sim.Reduction;
import synod.sim.Simulation;
import synod.sim.SimulationFailure;
import synod.sim.Story;

/**
 * A known bug in Paxos-based stores, with the mutant that injects it.
 *
 * @param row the bug's number in the table in docs/bug-catalog.md
 * @param rule the invariant, or the step of the story, that must detect the bug
 * @param budget the number of schedules, starting at seed 1, within which the simulation must
 *     detect the bug
 * @param story the story that these schedules follow; null for random schedules
 */
public record Mistake(
    int row, String name, String rule, int budget, Story story, Supplier<Mutant> mutant) {
  /**
   * All injectable bugs in the protocol cores, in session handling, and in the cores' assumptions
   * about their disks.
   */
  public static final List<Mistake> ALL =
      List.of(
          new Mistake(
              1,
              "replies before they are durable",
              "nothing leaves ahead of the disk",
              20,
              Mutants.RepliesBeforeDurable::new),
          new Mistake(
              2,
              "a quorum of those who are reachable",
              "campaigns are granted",
              100,
              Mutants.QuorumOfReachable::new),
          new Mistake(
              3,
              "a forgotten round",
              "the disk never goes back",
              300,
              Mutants.ForgetsItsRound::new),
          new Mistake(
              4,
              "the value of the lowest ballot",
              "one value per slot",
              Story.A_LATER_VALUE_WINS,
              Mutants.TakesTheLowestBallot::new),
          new Mistake(
              5,
              "an accept that doesn't raise the promise",
              "nothing leaves ahead of the disk",
              50,
              Mutants.AcceptDoesNotPromise::new),
          new Mistake(
              6,
              "promises counted twice",
              "leaders have their promises",
              50,
              Mutants.CountsPromisesTwice::new),
          new Mistake(
              6, "votes counted twice", "replicas agree", 50, Mutants.CountsVotesTwice::new),
          new Mistake(
              7,
              "an acceptor that forgot and votes",
              "the disk never goes back",
              100,
              Mutants.VotesAfterForgetting::new),
          new Mistake(
              8,
              "a part of a promise for the whole",
              "one value per slot",
              150,
              Mutants.TakesAPartForTheWhole::new),
          new Mistake(
              8,
              "what was trimmed filled",
              "one value per slot",
              Story.A_CANDIDATE_NEEDS_TRIMMED_SLOTS,
              SnapshotMutants.FillsWhatWasTrimmed::new),
          new Mistake(
              9,
              "a retry applied again",
              "sessions apply once",
              50,
              StateMutants.AppliesRetries::new),
          new Mistake(
              10,
              "a snapshot without sessions",
              "replicas agree",
              300,
              SnapshotMutants.LeavesSessionsOut::new),
          new Mistake(
              11,
              "a read that nobody confirmed",
              "reads are confirmed",
              50,
              Mutants.ReadsWithoutConfirming::new),
          new Mistake(
              12,
              "a read before recovery",
              "reads are confirmed",
              150,
              Mutants.ReadsBeforeRecovery::new),
          new Mistake(
              13,
              "a slot too many trimmed",
              "what is trimmed is held",
              300,
              SnapshotMutants.TrimsOneTooMany::new),
          new Mistake(
              13,
              "what one holds trimmed",
              "what is trimmed is held",
              300,
              SnapshotMutants.TrimsWhatOneHolds::new),
          new Mistake(
              13,
              "learners without acceptors counted",
              "what is trimmed is held",
              Story.A_REPLICA_DOES_NOT_COUNT_FOR_TRIMMING,
              SnapshotMutants.CountsLearnersAlone::new),
          new Mistake(
              14,
              "a snapshot without its slot",
              "acknowledged writes stay",
              300,
              SnapshotMutants.InstallsWithoutTheSlot::new),
          new Mistake(
              14,
              "an applied slot apart",
              "entries are committed whole",
              300,
              StateMutants.AppliedSlotApart::new),
          new Mistake(
              15,
              "expiry by the own clock",
              "acknowledged writes stay",
              300,
              StateMutants.AppliesByItsOwnClock::new),
          new Mistake(
              16,
              "another list of acceptors",
              "leaders have their promises",
              50,
              Mutants.OtherAcceptors::new),
          new Mistake(
              17,
              "a duel without end",
              "what is pending comes to its end",
              300,
              ElectionMutants.DuelsForEver::new),
          new Mistake(
              18,
              "a campaign that nobody asked for",
              "campaigns are granted",
              50,
              ElectionMutants.CampaignsUnasked::new),
          new Mistake(
              18,
              "a leader missed by all",
              "campaigns are granted",
              50,
              ElectionMutants.AlwaysMissesTheLeader::new),
          new Mistake(
              19,
              "a failed write hidden",
              "nothing leaves ahead of the disk",
              300,
              Mutants.HidesFailedWrites::new),
          new Mistake(
              21,
              "a failed write taken for done",
              "nothing leaves ahead of the disk",
              300,
              Mutants.IgnoresFailedWrites::new),
          new Mistake(
              22,
              "a local vote before its disk",
              "nothing leaves ahead of the disk",
              20,
              Mutants.LocalVoteBeforeDurable::new),
          new Mistake(
              23,
              "a read without the protocol",
              "the history is linearizable",
              50,
              Mutants.ReadsWithoutTheProtocol::new),
          new Mistake(
              24,
              "a promise of an earlier ballot",
              "leaders have their promises",
              300,
              Mutants.MixesBallots::new),
          new Mistake(
              25,
              "what was only accepted learned",
              "replicas agree",
              150,
              Mutants.LearnsWhatWasOnlyAccepted::new),
          new Mistake(
              26,
              "completions of an earlier life",
              "the disk never goes back",
              300,
              Mutants.MixesLives::new),
          new Mistake(
              27,
              "answers to an earlier round of reads",
              "reads are confirmed",
              300,
              Mutants.MixesRoundsOfReads::new),
          new Mistake(
              28,
              "a retry of an expired session",
              "acknowledged writes stay",
              300,
              StateMutants.AppliesExpired::new),
          new Mistake(
              29, "a deaf leader", "deaf leaders fall silent", 300, ElectionMutants.LeadsDeaf::new),
          new Mistake(
              30,
              "a proposal after a change",
              "each slot has one epoch",
              300,
              EpochMutants.ProposesAfterTheEnd::new),
          new Mistake(
              31,
              "an epoch without promises",
              "leaders have their promises",
              300,
              EpochMutants.AsksForNoPromises::new),
          new Mistake(
              34, "any disk of a member", "replicas agree", 300, EpochMutants.AnyDiskVotes::new),
          new Mistake(
              36,
              "an epoch that is ahead",
              "a witness holds the log before its epoch",
              300,
              EpochMutants.AnswersLaterEpochs::new),
          new Mistake(
              36,
              "an epoch before its sync",
              "a crash leaves enough state",
              300,
              EpochMutants.EntersBeforeTheDisk::new),
          new Mistake(
              38,
              "reports of a later epoch counted",
              "what is trimmed is held",
              300,
              EpochMutants.CountsLaterReports::new),
          new Mistake(
              39,
              "members of another moment",
              "each slot has one epoch",
              Story.A_HANDOVER_MEETS_THE_END_OF_AN_EPOCH,
              EpochMutants.MixesMoments::new),
          new Mistake(
              40,
              "a change of another epoch",
              "each slot has one epoch",
              Story.A_CHANGE_ARRIVES_TWICE,
              EpochMutants.ChangesAnyEpoch::new),
          new Mistake(
              43,
              "only leaders notify",
              "c catches up",
              Story.A_LEARNER_CATCHES_UP_WITHOUT_A_LEADER,
              EpochMutants.OnlyLeadersNotify::new),
          new Mistake(
              44,
              "log time by a wall clock",
              "stalls are not counted",
              300,
              StateMutants.FollowsAWallClock::new),
          new Mistake(
              44,
              "a stall counted as log time",
              "stalls are not counted",
              300,
              StateMutants.CountsStalls::new),
          new Mistake(
              45,
              "a candidate far behind",
              "who is far behind catches up first",
              Story.A_LAGGARD_IS_THE_ONLY_CANDIDATE,
              ElectionMutants.CampaignsFarBehind::new),
          new Mistake(
              52,
              "a notice that waits for the next accept",
              "learners are notified",
              50,
              ElectionMutants.NotifiesOnlyWithAccepts::new),
          new Mistake(
              54,
              "an older copy of the disk that votes",
              "the disk never goes back",
              300,
              Mutants.VotesWithAnOlderCopy::new),
          new Mistake(
              56,
              "a new value in front of an earlier leader's",
              "leaders' values keep their order",
              300,
              ElectionMutants.IgnoresPrimaryOrder::new),
          new Mistake(
              57,
              "what was only accepted replayed",
              "replicas agree",
              300,
              LogMutants.ReplaysWhatWasOnlyAccepted::new),
          new Mistake(
              58,
              "a log trimmed beyond the state's flush",
              "a crash leaves enough state",
              50,
              LogMutants.TrimsBeyondTheFlush::new),
          new Mistake(
              64,
              "a step of an entry committed",
              "entries are committed whole",
              300,
              StateMutants.CommitsEachStep::new),
          new Mistake(
              62,
              "a view without a snapshot",
              "reserved views keep previous values",
              300,
              StateMutants.ViewsWithoutSnapshots::new),
          new Mistake(
              60,
              "a node's own limit applied",
              "sessions apply once",
              50,
              StateMutants.AppliesItsOwnLimit::new),
          new Mistake(
              75,
              "a barrier that began before the read",
              "paid exists",
              Story.A_READ_FOLLOWS_A_SLOW_READ,
              Mutants.SharesAnEarlierBarrier::new),
          new Mistake(
              89,
              "a witness counted for trimming",
              "what is trimmed is held",
              150,
              WitnessMutants.CountsForTrimming::new),
          new Mistake(
              90,
              "a witness in an epoch without the entries",
              "a witness holds the log before its epoch",
              Story.A_WITNESS_MISSES_A_CHANGE,
              WitnessMutants.EntersWithoutTheEntries::new),
          new Mistake(
              76,
              "a removal forgotten",
              "a removed node stays out",
              Story.ONLY_LISTED_NODES_JOIN,
              MembershipMutants.ForgetsRemovals::new),
          new Mistake(
              77,
              "a name believed",
              "only members join",
              Story.A_TWIN_GETS_NOTHING,
              MembershipMutants.BelievesTheName::new),
          new Mistake(
              78,
              "silent members removed",
              "a repair removes nobody",
              150,
              MembershipMutants.RemovesTheSilent::new),
          new Mistake(
              79,
              "a quorum assumed",
              "damaged data is kept without a quorum",
              Story.DAMAGE_WAITS_FOR_A_QUORUM,
              MembershipMutants.AssumesAQuorum::new),
          new Mistake(
              80,
              "a laggard admitted",
              "a disk catches up before it gets a vote",
              150,
              MembershipMutants.AdmitsALaggard::new),
          new Mistake(
              81,
              "a replaced disk that votes",
              "leaders have their promises",
              Story.A_REPLACED_DISK_RETURNS,
              MembershipMutants.AReplacedDiskVotes::new),
          new Mistake(
              84,
              "a report for a lost disk",
              "what is trimmed is held",
              Story.A_TEMPORARY_DISK_DOES_NOT_COUNT_FOR_TRIMMING,
              MembershipMutants.ReportsForALostDisk::new),
          new Mistake(
              54,
              "a restarted process that trusts its disk",
              "b does not serve",
              Story.A_SLOW_MEMBER_IS_AWAITED,
              MembershipMutants.TrustsItsDisk::new),
          new Mistake(
              91,
              "a claim forgotten in a restart",
              "only one cluster forms",
              Story.THE_FIRST_MEMBER_IS_WIPED,
              MembershipMutants.ForgetsClaims::new),
          new Mistake(
              92,
              "unknown peers ignored",
              "paid exists",
              Story.A_COPY_FROM_BEFORE_GROWTH_CATCHES_UP,
              MembershipMutants.IgnoresUnknownPeers::new),
          new Mistake(
              93,
              "a cluster joined uninvited",
              "only members join",
              Story.ONLY_LISTED_NODES_JOIN,
              MembershipMutants.JoinsUninvited::new),
          new Mistake(
              94,
              "an applicant's list believed",
              "the members decide who joins",
              Story.ONLY_LISTED_NODES_JOIN,
              MembershipMutants.BelievesTheApplicantsList::new),
          new Mistake(
              95,
              "reported slots forgotten",
              "b does not serve",
              Story.REPORTED_WRITES_SURVIVE,
              MembershipMutants.IgnoresReportedSlots::new),
          new Mistake(
              96,
              "lost writes moved aside",
              "lost writes are kept",
              Story.THE_ONLY_COPY_RETURNS,
              MembershipMutants.DiscardsLostWrites::new),
          new Mistake(
              97,
              "a dead member awaited",
              "a writes second",
              Story.A_RESTART_WITH_ONE_MEMBER_DEAD,
              MembershipMutants.WaitsForTheDead::new),
          new Mistake(
              97,
              "a change without an answer",
              "every wait has a deadline",
              150,
              MembershipMutants.AwaitsTheOutcome::new),
          new Mistake(
              98,
              "roles that ignore the state",
              "c does not serve",
              Story.A_FOREIGN_DISK_IS_FENCED,
              MembershipMutants.ServesWhileIsolated::new),
          new Mistake(
              99,
              "an intact node that reuses applied slots",
              "one value per slot",
              Story.AN_INTACT_NODE_HEARS_THE_HOLDER,
              () -> new MembershipMutants.GuardsNothing(Role.ACCEPTOR, Role.PROPOSER)),
          new Mistake(
              99,
              "an acceptor without a guard",
              "one value per slot",
              Story.AN_INTACT_NODE_HEARS_THE_HOLDER,
              () -> new MembershipMutants.GuardsNothing(Role.ACCEPTOR)),
          new Mistake(
              99,
              "a proposer without a guard",
              "one value per slot",
              Story.ONLY_THE_CANDIDATE_HEARS_THE_HOLDER,
              () -> new MembershipMutants.GuardsNothing(Role.PROPOSER)),
          new Mistake(
              99,
              "announced slots reused",
              "b does not serve",
              Story.ANNOUNCED_WRITES_SURVIVE,
              MembershipMutants.IgnoresAnnouncements::new),
          new Mistake(
              100,
              "a guard that outlives a fork",
              "b writes meanwhile",
              Story.A_FORK_ENDS_A_GUARD,
              MembershipMutants.GuardsBeyondAFork::new),
          new Mistake(
              101,
              "a proof of a rollback ignored",
              "leaders' values keep their order",
              Story.A_PEER_REMEMBERS_A_LATER_EPOCH,
              MembershipMutants.IgnoresProofOfRollback::new),
          new Mistake(
              101,
              "a proof forgotten in a restart",
              "one value per slot",
              Story.A_PEER_REMEMBERS_A_LATER_VOTE,
              MembershipMutants.ForgetsProofOfRollback::new),
          new Mistake(
              102,
              "a volatile slot as proof",
              "an intact disk is not accused",
              150,
              MembershipMutants.ReportsVolatileSlots::new),
          new Mistake(
              103,
              "a wait cut short",
              "one value per slot",
              Story.THE_STRICTEST_WAIT_LOSES_NOTHING,
              MembershipMutants.IgnoresTheWait::new),
          new Mistake(
              104,
              "the other site awaited",
              "the pause is short",
              Story.A_WITNESS_RESTARTS_BETWEEN_SITES,
              MembershipMutants.WaitsForTheOtherSite::new),
          new Mistake(
              105,
              "listed members ignored",
              "the foreign data is not served",
              Story.A_FOREIGN_DISK_WAITS_FOR_THE_LISTED,
              MembershipMutants.IgnoresListedMembers::new),
          new Mistake(
              106,
              "an agreement forgotten",
              "only one cluster forms",
              Story.A_FOUNDER_VANISHES,
              MembershipMutants.ForgetsAgreements::new));

  private Mistake(int row, String name, String rule, int budget, Supplier<Mutant> mutant) {
    this(row, name, rule, budget, null, mutant);
  }

  private Mistake(int row, String name, String rule, Story story, Supplier<Mutant> mutant) {
    this(row, name, rule, 10, story, mutant);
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
    return name;
  }
}
