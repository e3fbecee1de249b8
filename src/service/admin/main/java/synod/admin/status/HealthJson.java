package synod.admin.status;

import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.model.HealthReport.Verdict;
import synod.node.NodeApi;
import synod.node.health.ClusterHealth;

/**
 * A {@link ClusterHealth} in JSON.
 *
 * @param node the node that polled the members
 * @param clusterId null if that node has no cluster yet
 */
public record HealthJson(
    String verdict,
    String summary,
    String node,
    @Nullable String clusterId,
    @Nullable String leader,
    int acceptors,
    int voting,
    int quorum,
    int failuresTolerated,
    List<ClusterHealth.MemberHealth> members,
    List<ClusterHealth.Finding> findings,
    List<ClusterHealth.Finding> notices) {

  /** A verdict that only a later release knows is none of this release's. */
  public boolean is(Verdict wanted) {
    return verdict.equals(ClusterHealth.label(wanted));
  }

  public static HealthJson of(NodeApi nodeApi, ClusterHealth health) {
    return new HealthJson(
        ClusterHealth.label(health.verdict()),
        health.summary(),
        nodeApi.config().self().name(),
        nodeApi.monitor().summary().clusterId(),
        health.leader(),
        health.acceptors(),
        health.voting(),
        health.quorum(),
        health.failuresTolerated(),
        health.members(),
        health.findings(),
        health.notices());
  }
}
