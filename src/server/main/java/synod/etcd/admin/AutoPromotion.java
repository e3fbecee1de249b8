package synod.etcd.admin;

import akka.actor.Cancellable;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import synod.node.config.Members;
import synod.node.config.NodeConfig;
import synod.node.service.NodeServices;
import synod.paxos.Role;

/**
 * Promotes this node to a voting member as soon as it has caught up. Applies only to a node that
 * was added to a running cluster as a non-learner. See {@link ClusterService#add}.
 */
public final class AutoPromotion {
  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private final NodeServices services;
  private final Cancellable timer;
  private CompletionStage<?> change = CompletableFuture.completedFuture(null);

  /** Starts the periodic check. */
  public AutoPromotion(NodeServices services) {
    this.services = services;
    timer =
        services
            .system()
            .scheduler()
            .scheduleWithFixedDelay(
                INTERVAL, INTERVAL, this::look, services.system().executionContext());
  }

  private void look() {
    Members present = services.members().get();
    String self = services.config().self().name();
    Set<Role> roles = present.node(self).map(NodeConfig.Node::roles).orElse(Set.of());
    boolean mayLead = roles.contains(Role.PROPOSER);
    if (mayLead && roles.contains(Role.ACCEPTOR)) {
      timer.cancel();
    } else if (mayLead
        && services.status().view().ready()
        && change.toCompletableFuture().isDone()) {
      List<NodeConfig.Node> nodes =
          present.nodes().stream()
              .map(node -> node.name().equals(self) ? ClusterService.voter(node) : node)
              .toList();
      change = ClusterService.propose(services, present, nodes, TIMEOUT);
    }
  }
}
