package synod.http.live;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import synod.node.NodeServices;
import synod.node.health.ClusterHealth;
import synod.server.members.PublishedMembers;

/**
 * A {@link ClusterHealth} in JSON.
 *
 * @param node the node that polled the members
 * @param etcdNames the {@code --name} of each member that was started with etcd's flags, by its
 *     name in the cluster
 */
public record HealthJson(
    String verdict,
    String summary,
    String node,
    @Nullable String leader,
    int acceptors,
    int voting,
    int quorum,
    int failuresTolerated,
    List<ClusterHealth.MemberHealth> members,
    Map<String, String> etcdNames,
    List<ClusterHealth.Finding> findings) {

  public static HealthJson of(NodeServices services, ClusterHealth health) {
    PublishedMembers published = PublishedMembers.read(services);
    Map<String, String> etcdNames = new TreeMap<>();
    for (ClusterHealth.MemberHealth member : health.members()) {
      published.of(member.name()).ifPresent(it -> etcdNames.put(member.name(), it.name()));
    }
    return new HealthJson(
        health.verdict().label(),
        health.summary(),
        services.config().self().name(),
        health.leader(),
        health.acceptors(),
        health.voting(),
        health.quorum(),
        health.failuresTolerated(),
        health.members(),
        etcdNames,
        health.findings());
  }
}
