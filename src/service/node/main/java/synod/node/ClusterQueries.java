package synod.node;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Scheduler;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import synod.membership.Members;
import synod.membership.PollResult;
import synod.model.ClusterMember;
import synod.model.HealthReport;
import synod.model.Reason;
import synod.model.internal.Query;
import synod.model.request.Outcome;
import synod.node.health.ClusterHealth;
import synod.node.health.NodeMonitor;
import synod.node.message.MembershipMessage;
import synod.node.request.RequestService;
import synod.platform.concurrent.Timers;

/**
 * Answers the Java client's queries about the cluster itself, which need no quorum. Thread-safe.
 */
final class ClusterQueries implements RequestService.ClusterAnswers {
  /** Longer than the one second for which a poll waits for the other nodes. */
  private static final Duration POLL_TIMEOUT = Duration.ofSeconds(3);

  private static final Outcome TIMED_OUT =
      new Outcome.Refused(Reason.UNAVAILABLE, "polling the members timed out");

  private final NodeMonitor monitor;
  private final ActorRef<MembershipMessage> membership;
  private final Scheduler scheduler;

  /** The latest poll. */
  @GuardedBy("this")
  private CompletableFuture<Outcome> latest = CompletableFuture.completedFuture(TIMED_OUT);

  ClusterQueries(NodeMonitor monitor, ActorRef<MembershipMessage> membership, Scheduler scheduler) {
    this.monitor = monitor;
    this.membership = membership;
    this.scheduler = scheduler;
  }

  @Override
  public CompletionStage<Outcome> answer(Query.OfCluster query, Duration timeout) {
    if (query instanceof Query.ListMembers) {
      Members members = monitor.members();
      List<ClusterMember> listed =
          members.nodes().stream()
              .map(
                  each ->
                      new ClusterMember(
                          each.name(), each.host(), each.peerPort(), members.isVoter(each.name())))
              .toList();
      return CompletableFuture.completedFuture(
          new Outcome.Answered(new Query.MembersAnswer(listed, revision()), 0));
    }
    return Timers.completeOnTimeout(poll().copy(), TIMED_OUT, timeout);
  }

  /**
   * Callers share the poll in flight. Otherwise, the requests that clients have given up would pile
   * up on the loop while a member is silent, and would all be answered in one turn.
   */
  private synchronized CompletableFuture<Outcome> poll() {
    if (latest.isDone()) {
      latest =
          AkkaStages.<MembershipMessage, PollResult>ask(
                  membership, MembershipMessage.Poll::new, POLL_TIMEOUT, scheduler)
              .handle((seen, failure) -> failure == null ? health(seen) : TIMED_OUT)
              .toCompletableFuture();
    }
    return latest;
  }

  private Outcome health(PollResult seen) {
    ClusterHealth health = monitor.health(monitor.members(), seen.reports());
    HealthReport report =
        new HealthReport(
            health.verdict(),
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
    return monitor.summary().revision();
  }
}
