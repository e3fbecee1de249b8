package synod.sim;

import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import synod.sim.base.SimulationFailure;
import synod.sim.fault.Limits;
import synod.sim.node.Mutant;

/**
 * Directed schedules. They cover what random schedules find too rarely, and what lies beyond their
 * {@link Limits}. Each story begins with a cluster of a, b and c that has acknowledged the key
 * "first".
 */
public enum Story {
  A_POWER_CUT(Start.FOUNDED, Plot::new, Plot::powerCut),
  A_RESTART_WITH_ONE_MEMBER_DEAD(Start.FOUNDED, Plot::new, Plot::restartWithOneDead),
  A_SLOW_MEMBER_IS_AWAITED(Start.FOUNDED, Plot::new, Plot::slowMember),
  REPORTED_WRITES_SURVIVE(Start.FOUNDED, Plot::new, Plot::reportedWrites),
  REPORTED_WRITES_SURVIVE_A_COPY_WITHOUT_A_VOTE(
      Start.FOUNDED, Plot::new, Plot::copyFromBeforeTheVote),
  SLOTS_OF_A_PAST_EPOCH_ARE_LEARNED(Start.FOUNDED, Plot::new, Plot::slotsOfAPastEpoch),
  THE_ONLY_COPY_RETURNS(Start.FOUNDED, Plot::new, Plot::onlyCopy),
  A_COPY_FROM_BEFORE_GROWTH_CATCHES_UP(Start.GROWN, Plot::new, Plot::copyFromBeforeGrowth),
  A_COPY_FROM_BEFORE_GROWTH_IS_REACHED_LATE(Start.GROWN, Plot::new, Plot::copyReachedLate),
  THE_FIRST_MEMBER_IS_WIPED(Start.GROWN, Plot::new, Plot::firstMemberWiped),
  THE_WIPED_FIRST_MEMBER_IS_REACHED_LATE(Start.GROWN, Plot::new, Plot::wipedAndReachedLate),
  A_FOREIGN_DISK_IS_FENCED(Start.FOUNDED, Plot::new, Plot::foreignDisk),
  DAMAGE_WAITS_FOR_A_QUORUM(Start.GROWN, Plot::new, Plot::damage),
  DAMAGE_WAITS_FOR_THE_NEW_VOTERS(Start.FOUNDED, Plot::new, Plot::damageAfterGrowth),
  A_REPLACED_DISK_RETURNS(Start.FOUNDED, Plot::new, Plot::replacedDisk),
  A_FROZEN_MEMBER_RETURNS(Start.FOUNDED, Plot::new, Plot::frozenMember),
  A_TWIN_GETS_NOTHING(Start.FOUNDED, Plot::new, Plot::twin),
  A_TWIN_OF_THE_ONLY_VOTER_FORMS_NO_CLUSTER(Start.FOUNDED, Plot::new, Plot::twinOfTheOnlyVoter),
  ONLY_LISTED_NODES_JOIN(Start.FOUNDED, Plot::new, Plot::onlyListedNodesJoin),
  AN_INTACT_NODE_HEARS_THE_HOLDER(Start.WITNESSED, RollbackPlot::new, RollbackPlot::holderIsHeard),
  ONLY_THE_CANDIDATE_HEARS_THE_HOLDER(
      Start.FOUNDED, RollbackPlot::new, RollbackPlot::candidateHearsHolder),
  ANNOUNCED_WRITES_SURVIVE(Start.FOUNDED, RollbackPlot::new, RollbackPlot::announcedWrites),
  A_FORK_ENDS_A_GUARD(Start.FOUNDED, RollbackPlot::new, RollbackPlot::forkEndsGuard),
  A_PEER_REMEMBERS_A_LATER_EPOCH(Start.FOUNDED, RollbackPlot::new, RollbackPlot::laterEpoch),
  A_PEER_REMEMBERS_A_LATER_VOTE(Start.FOUNDED, RollbackPlot::new, RollbackPlot::laterVote),
  THE_STRICTEST_WAIT_LOSES_NOTHING(Start.FOUNDED, RollbackPlot::new, RollbackPlot::strictestWait),
  A_LONGER_WAIT_ENDS(Start.FOUNDED, RollbackPlot::new, RollbackPlot::longerWait),
  A_WITNESS_RESTARTS_BETWEEN_SITES(
      Start.WITNESSED, RollbackPlot::new, RollbackPlot::restartBetweenSites),
  A_FOREIGN_DISK_WAITS_FOR_THE_LISTED(Start.FOUNDED, Plot::new, Plot::foreignDiskAndLateNetwork),
  A_SHRUNK_CLUSTER_KEEPS_ITS_FLAGS(Start.FOUNDED, Plot::new, Plot::shrunkCluster),
  LATE_MEMBERS_JOIN_AFTER_A_BOOTSTRAP(
      Start.UNFORMED, BootstrapPlot::new, BootstrapPlot::lateMembers),
  A_FOUNDER_VANISHES(Start.UNFORMED, BootstrapPlot::new, BootstrapPlot::vanishedFounder),
  BOOTSTRAPS_COMPETE(Start.UNFORMED, BootstrapPlot::new, BootstrapPlot::competingCommands),
  A_DISK_MEETS_THREE_PROPOSALS(Start.UNFORMED, BootstrapPlot::new, BootstrapPlot::threeProposals),
  A_DISK_IS_EMPTIED_AFTER_A_BOOTSTRAP(
      Start.UNFORMED, BootstrapPlot::new, BootstrapPlot::diskEmptiedAfterTheCommand),
  A_BOOTSTRAP_WAS_WRONG(Start.UNFORMED, BootstrapPlot::new, BootstrapPlot::wrongStatement),
  A_BACKUP_IS_RESTORED(Start.FOUNDED, RestorePlot::new, RestorePlot::restoreAll),
  A_BACKUP_IS_RESTORED_WITH_A_WITNESS(Start.WITNESSED, RestorePlot::new, RestorePlot::restoreAll),
  A_SURVIVOR_FORCES_A_NEW_CLUSTER(Start.FOUNDED, RestorePlot::new, RestorePlot::forceNewCluster),
  A_LATER_VALUE_WINS(Start.FOUNDED, LogPlot::new, LogPlot::laterValueWins),
  A_CANDIDATE_NEEDS_TRIMMED_SLOTS(Start.FOUNDED, LogPlot::new, LogPlot::candidateNeedsTrimmedSlots),
  A_REPLICA_DOES_NOT_COUNT_FOR_TRIMMING(Start.FOUNDED, LogPlot::new, LogPlot::replicaAndTrimming),
  A_TEMPORARY_DISK_DOES_NOT_COUNT_FOR_TRIMMING(
      Start.FOUNDED, LogPlot::new, LogPlot::temporaryDiskAndTrimming),
  A_CHANGE_ARRIVES_TWICE(Start.FOUNDED, LogPlot::new, LogPlot::changeArrivesTwice),
  A_LEARNER_CATCHES_UP_WITHOUT_A_LEADER(
      Start.FOUNDED, LogPlot::new, LogPlot::catchingUpWithoutALeader),
  A_LAGGARD_IS_THE_ONLY_CANDIDATE(Start.FOUNDED, LogPlot::new, LogPlot::laggardCampaigns),
  A_READ_FOLLOWS_A_SLOW_READ(Start.FOUNDED, LogPlot::new, LogPlot::readAfterASlowRead),
  A_HANDOVER_MEETS_THE_END_OF_AN_EPOCH(
      Start.FOUNDED, LogPlot::new, LogPlot::handoverAtTheEndOfAnEpoch),
  A_WITNESS_MISSES_A_CHANGE(Start.WITNESSED, LogPlot::new, LogPlot::witnessMissesAChange),
  A_WITNESS_SKIPS_WHAT_NO_VOTER_HAS_TRIMMED(
      Start.WITNESSED, LogPlot::new, LogPlot::onlyTheWitnessHasTrimmed);

  /** How the cluster of a, b and c came about. */
  private enum Start {
    FOUNDED,
    /** The cluster has grown from a, whose configuration still lists only itself. */
    GROWN,
    /** Like {@link #FOUNDED}, but c is a witness. */
    WITNESSED,
    /** The nodes a to e have just started for the first time. */
    UNFORMED
  }

  private final Start start;

  @SuppressWarnings("ImmutableEnumChecker") // The function has no state.
  private final Consumer<Script> plot;

  <P> Story(Start start, Function<Script, P> cast, Consumer<P> steps) {
    this.start = start;
    plot = script -> steps.accept(cast.apply(script));
  }

  /**
   * @param readable whether a failure includes a readable trace
   * @throws SimulationFailure if a rule was broken, or if the story has taken another course
   */
  public void run(long seed, Mutant mutant, boolean readable) {
    List<String> all = List.of("a", "b", "c", "d", "e");
    int founders = start == Start.GROWN ? 1 : start == Start.UNFORMED ? 5 : 3;
    Script script =
        new Script(
            seed,
            mutant,
            readable,
            all.subList(0, founders),
            all.subList(founders, Math.max(founders, 4)),
            start == Start.WITNESSED ? List.of("c") : List.of());
    script.sim.checked(
        () -> {
          plot.accept(script);
          return this;
        });
  }
}
