package synod.node;

import static java.util.Objects.requireNonNull;

import akka.actor.typed.Scheduler;
import akka.actor.typed.javadsl.AskPattern;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import synod.model.ClusterMember;
import synod.model.HealthReport;
import synod.model.Reason;
import synod.model.internal.Query;
import synod.model.request.Outcome;
import synod.node.config.Members;
import synod.node.config.NodeConfig;
import synod.node.health.ClusterHealth;
import synod.node.message.MembersMessage;
import synod.node.request.Requests;
import synod.node.runtime.NodeContext;
import synod.node.runtime.RoleRef;
import synod.paxos.Role;

/**
 * Answers the Java client's queries about the cluster itself, which need no quorum. Thread-safe.
 */
record ClusterQueries(
    NodeContext node,
    Supplier<Members> members,
    RoleRef<MembersMessage> membership,
    Scheduler scheduler)
    implements Requests.ClusterAnswers {
  @Override
  public CompletionStage<Outcome> answer(Query.OfCluster query, Duration timeout) {
    if (query instanceof Query.ListMembers) {
      List<ClusterMember> listed =
          members.get().nodes().stream().map(ClusterQueries::member).toList();
      return CompletableFuture.completedFuture(
          new Outcome.Answered(new Query.MembersAnswer(listed, revision()), 0));
    }
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    AskPattern.<MembersMessage, MembersMessage.Seen>ask(
            requireNonNull(membership.actor()), MembersMessage.Look::new, timeout, scheduler)
        // Without an executor, Scala's future may start a thread for each callback.
        .whenCompleteAsync(
            (seen, failure) ->
                outcome.complete(
                    failure == null ? health(seen) : unavailable("polling the members timed out")),
            Runnable::run);
    return outcome;
  }

  private static ClusterMember member(NodeConfig.Node node) {
    return new ClusterMember(
        node.name(), node.host(), node.peerPort(), node.roles().contains(Role.ACCEPTOR));
  }

  private Outcome health(MembersMessage.Seen seen) {
    if (seen.isOutdated(node.config())) {
      return unavailable("the node has not caught up with the latest change of members");
    }
    ClusterHealth health = ClusterHealth.of(seen);
    HealthReport report =
        new HealthReport(
            HealthReport.Verdict.valueOf(health.verdict().name()),
            health.summary(),
            Optional.ofNullable(health.leader()),
            health.failuresTolerated(),
            health.findings().stream().map(ClusterQueries::finding).toList());
    return new Outcome.Answered(new Query.HealthAnswer(report, revision()), 0);
  }

  private static HealthReport.Finding finding(ClusterHealth.Finding found) {
    return new HealthReport.Finding(
        found.check(), Optional.ofNullable(found.member()), found.problem(), found.action());
  }

  private long revision() {
    return node.facts().view().revision();
  }

  private static Outcome unavailable(String why) {
    return new Outcome.Refused(Reason.UNAVAILABLE, why);
  }
}
