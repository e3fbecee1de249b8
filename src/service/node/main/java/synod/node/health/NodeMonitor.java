package synod.node.health;

import io.prometheus.metrics.core.metrics.Histogram;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import synod.membership.Member;
import synod.membership.Members;
import synod.membership.MembershipView;
import synod.membership.PeerReport;
import synod.node.peer.channel.PeerTraffic;
import synod.node.state.AdmissionLimits;
import synod.node.state.AuthState;
import synod.node.state.DiskStatus;
import synod.node.state.FactWaiters;
import synod.node.state.GatewayLoad;
import synod.node.state.LogTime;
import synod.node.state.NodeHealth;
import synod.node.state.NodeSummary;
import synod.node.state.ProposerLoad;
import synod.node.state.ReplicaSize;
import synod.node.state.ReplicaStats;
import synod.paxos.Role;
import synod.storage.task.MaintenanceTask;

/**
 * Reads a running node's facts, and waits for them. It cannot change a fact. The server and the
 * reports use it, whereas a role receives only the facts that it needs. Thread-safe, and no method
 * blocks.
 */
public interface NodeMonitor {
  /** Storage work that has not finished after this time is reported as hung. */
  Duration HUNG_AFTER = Duration.ofSeconds(30);

  /** Returns the node's roles, its leader and its progress. */
  NodeSummary summary();

  /** Returns the means to wait for a change of the {@link #summary} or of the {@link #access}. */
  FactWaiters waiters();

  /** Returns the node's events, for listeners. */
  NodeEvents events();

  /** Returns the users and roles with which this node authorizes clients. */
  AuthState access();

  // The membership actor's facts

  MembershipView membership();

  /** Returns the latest members that this node has heard of, or else those of its configuration. */
  Members members();

  AdmissionLimits admission();

  /** The cluster's health according to these reports, which are keyed by name. */
  ClusterHealth health(Members members, Map<String, PeerReport> reports);

  // The roles' facts

  ReplicaStats replica();

  ReplicaSize replicaSize();

  LogTime logTime();

  /** Returns how long the learner takes to apply and commit a batch of slots. */
  Histogram commits();

  ProposerLoad proposerLoad();

  GatewayLoad gatewayLoad();

  // The disk

  DiskStatus disk();

  /** Whether this replica's data has exceeded the quota, and not yet dropped to 10% below it. */
  boolean exceedsQuota();

  /** Returns why the node's data must not be served, if damage has been found. */
  Optional<String> damage();

  /** Whether the node stops, or has stopped, to move its data aside and start again. */
  boolean isDiscarding();

  /** Returns the number of writes that are queued for the acceptor's log and have not begun. */
  int writesQueued();

  BackupStatus backups();

  /** Returns the maintenance tasks that keep failing, each with its latest reason. */
  Map<MaintenanceTask, String> failingTasks();

  // The process

  /** Returns the traffic with each known peer, by name. */
  Map<String, PeerTraffic> peers();

  /** Returns the node's place in the Akka cluster; empty with the transport {@code direct}. */
  Optional<AkkaStatus> akka();

  /** Returns the use of the node's limits, to which the server adds its own. */
  LimitUse limits();

  /**
   * Says which of the node's threads is stuck; empty if none is. The {@link #summary} does not
   * change while the roles' thread is stuck, so it cannot show this.
   */
  Optional<String> whyStuck();

  /** Returns the roles whose storage work has taken {@link #HUNG_AFTER} or longer. */
  List<Role> hungRoles();

  /** Returns the files outside the data directory that do not answer this process. */
  List<String> hangingFiles();

  // Conclusions

  /**
   * Returns why a client that waits for changes must go to another member; empty if it need not.
   * That is the case while the replica has applied nothing for some seconds although another
   * member's replica is ahead, and while a thread of the node is stuck.
   */
  Optional<String> whyStalled();

  /** Returns why only a restart can make the node serve; empty if the node is live. */
  default Optional<String> whyNotLive() {
    return whyStuck().or(() -> NotReadyReasons.failure(summary()));
  }

  /**
   * The size in bytes to which the data can grow.
   *
   * @param quotaBytes the configured quota; 0 if only the disk limits the data
   */
  default long effectiveQuota(long quotaBytes) {
    return quotaBytes > 0 ? quotaBytes : replica().dataBytes() + disk().use().freeBytes();
  }

  default Reachability reachability() {
    return Reachability.of(membership());
  }

  /** How small Paxos messages reach each of the other members, by name. */
  default SortedMap<String, AkkaStatus.Route> routes() {
    SortedMap<String, AkkaStatus.Route> routes = new TreeMap<>();
    Optional<AkkaStatus> known = akka();
    Set<String> answering = reachability().up();
    for (Member member : members().nodes()) {
      String name = member.name();
      AkkaStatus.Route otherwise =
          known.isEmpty()
              ? AkkaStatus.Route.channel(summary().node() + " has the transport direct")
              : !answering.contains(name)
                  ? AkkaStatus.Route.channel(name + " does not answer")
                  : known.get().health().isStarting()
                      ? AkkaStatus.Route.channel(
                          summary().node() + " has not joined the Akka cluster")
                      : AkkaStatus.Route.unoffered(name);
      routes.put(name, known.map(now -> now.routes().get(name)).orElse(otherwise));
    }
    routes.remove(summary().node());
    return routes;
  }

  /** The highest feature level that each answering member supports, by name. */
  default Map<String, Integer> announcedVersions() {
    Map<String, Integer> versions = new TreeMap<>();
    membership()
        .reports()
        .forEach((name, report) -> versions.put(name, NodeHealth.of(report).software().level()));
    return versions;
  }

  /** The cluster's health according to the latest reports; empty while this node has no cluster. */
  default Optional<ClusterHealth> health() {
    MembershipView view = membership();
    return Optional.ofNullable(view.members()).map(members -> health(members, view.reports()));
  }
}
