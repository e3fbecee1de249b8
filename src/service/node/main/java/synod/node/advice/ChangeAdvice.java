package synod.node.advice;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.Locale;
import synod.membership.BootstrapResult;
import synod.membership.ChangeResult;
import synod.membership.ChangeResult.Ineligible;

/** Words the answers to an operator's change of the members, and to a bootstrap. */
public final class ChangeAdvice {
  private static final String KEEP_RUNNING =
      ". Leave all machines running until the members are known again";

  private ChangeAdvice() {}

  /** Returns why a change has not succeeded. Its status must not be {@code DONE}. */
  public static String of(ChangeResult failed) {
    ChangeResult.Reason reason = failed.reason().orElseThrow();
    return switch (reason) {
      case ChangeResult.Invalid invalid -> invalid.problems();
      case ChangeResult.WrongState wrong -> MemberAdvice.problem(wrong.state()).orElseThrow();
      case ChangeResult.UnknownEpoch unknown ->
          unknown.name() + " hasn't heard of epoch " + unknown.epoch() + " yet";
      case ChangeResult.CannotPromote promotion ->
          ineligible(promotion.member()) + ": it gets a vote only once it runs and has caught up";
      case ChangeResult.FoundersAreOutgrown founders -> MemberAdvice.outgrown(founders.names());
      case ChangeResult.NoHealthyQuorum next -> {
        String healthy =
            next.fit().isEmpty() ? "none is" : "only " + subject(next.fit(), "is", "are");
        String ineligible =
            next.ineligible().stream().map(ChangeAdvice::ineligible).collect(joining("; "));
        yield String.format(
            Locale.ROOT,
            "%s acceptors must be healthy to continue, but %s (%s)",
            next.quorum(),
            healthy,
            ineligible);
      }
      case ChangeResult.Simple simple ->
          switch (simple) {
            case LIST_HAS_CHANGED -> "the members have changed meanwhile";
            case NO_PROPOSER_ANSWERS -> "none of the members that could become the leader answers";
            case NOT_POLLED_IN_TIME -> "the members have not answered in time";
            case NOT_CHOSEN_IN_TIME ->
                "no answer in time: the change may still take effect" + KEEP_RUNNING;
            case NO_NEW_LEADER_IN_TIME ->
                "the membership change is committed, but no new leader is known yet" + KEEP_RUNNING;
            case OVERTAKEN -> "the members have changed again, so the outcome is not known";
          };
    };
  }

  /** Returns what has happened to a bootstrap at the named node, and what to do next. */
  public static String of(BootstrapResult result, String node) {
    BootstrapResult.Reason reason = result.reason();
    return switch (reason) {
      case BootstrapResult.Formed formed -> formed(formed);
      case BootstrapResult.OtherFounder founder ->
          "send the command to " + founder.name() + ", the first voter that answers";
      case BootstrapResult.Joining joining ->
          node
              + " is joining an existing cluster: "
              + MemberAdvice.problem(joining.state()).orElseThrow();
      case BootstrapResult.Disagreement disagreement -> MemberAdvice.of(disagreement.reason());
      case BootstrapResult.Restored restored ->
          restored.name()
              + " was restored from a backup, so the cluster has run before. Restore and start all members";
      case BootstrapResult.MayHaveFormed agreed ->
          String.format(
              Locale.ROOT,
              "%1$s has agreed to a cluster that %2$s may have formed. Start %2$s",
              agreed.name(),
              agreed.founder());
      case BootstrapResult.TooFew few ->
          String.format(
              Locale.ROOT,
              "a new cluster needs %s acceptors, but %s reaches only %s. Start more of them",
              few.needed(),
              node,
              few.reachable());
      case BootstrapResult.NoProposer none ->
          "none of " + none.reachable() + " has a proposer. Start a voter that has one";
      case BootstrapResult.Simple simple ->
          switch (simple) {
            case HAS_A_CLUSTER ->
                node + " already belongs to a cluster; \"synod health\" shows its state";
            case IS_IN_PROGRESS -> node + " is already carrying out this command";
            case HAS_JOINED_MEANWHILE -> node + " has joined a cluster meanwhile";
            case CONFIGURATION_HAS_CHANGED ->
                "the configuration has changed meanwhile. Run the command again";
            case NO_AGREEMENT_IN_TIME ->
                "the nodes did not agree in time, so the command has formed no cluster. Check that they can reach each other, and run it again";
          };
    };
  }

  private static String ineligible(Ineligible member) {
    return switch (member) {
      case Ineligible.Silent _ -> member.name() + " doesn't answer";
      case Ineligible.NotJoined _ -> member.name() + " has not joined the cluster";
      case Ineligible.RoleIsDown _ ->
          member.name() + "'s acceptor or learner is down, or its disk is full; its log says why";
      case Ineligible.NotAtNewAddress _ -> member.name() + " isn't known to be at its new address";
      case Ineligible.Lags lags -> member.name() + " is " + lags.slots() + " slots behind";
      case Ineligible.OtherDisk disk ->
          member.name()
              + " has a different data directory (ID "
              + disk.disk()
              + ") from the recorded one";
    };
  }

  private static String formed(BootstrapResult.Formed cluster) {
    String failures =
        switch (cluster.tolerated()) {
          case 0 -> "no failure";
          case 1 -> "1 failure";
          default -> cluster.tolerated() + " failures";
        };
    String until =
        cluster.absent().isEmpty()
            ? ""
            : " until " + subject(cluster.absent(), "has", "have") + " started and caught up";
    return String.format(
        Locale.ROOT,
        "The cluster has formed from %s. It tolerates %s%s.",
        String.join(", ", cluster.reachable()),
        failures,
        until);
  }

  private static String subject(List<String> names, String singularVerb, String pluralVerb) {
    return String.join(", ", names) + " " + (names.size() == 1 ? singularVerb : pluralVerb);
  }
}
