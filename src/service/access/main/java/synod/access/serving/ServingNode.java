package synod.access.serving;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import synod.membership.Members;
import synod.node.NodeApi;
import synod.node.config.NodeConfig;
import synod.node.health.NodeMonitor;
import synod.node.health.NotReadyReasons;
import synod.node.state.LogTime;
import synod.node.state.NodeSummary;
import synod.paxos.Ballot;
import synod.paxos.Role;
import synod.store.ReadView;

/** What an API may know about its node, for headers, limits and errors. Thread-safe. */
public final class ServingNode {
  private final NodeApi node;
  private final NodeConfig config;
  private final NodeMonitor monitor;

  public ServingNode(NodeApi node) {
    this.node = node;
    config = node.config();
    monitor = node.monitor();
  }

  public String name() {
    return config.self().name();
  }

  /** The timeout of a request that names none. */
  public Duration requestTimeout() {
    return config.timing().requestTimeout();
  }

  public Duration requestTimeoutMax() {
    return config.timing().requestTimeoutMax();
  }

  public boolean allowsChaos() {
    return config.security().chaosOverHttp();
  }

  /** The revision that the replica has applied. */
  public long revision() {
    return monitor.summary().revision();
  }

  /** The time since a view's log time, or 0 if the learner has not published that time yet. */
  public long idleMillis(ReadView view) {
    LogTime seen = monitor.logTime();
    return seen.millis() == view.expiring().logTime() ? seen.pendingMillis(System.nanoTime()) : 0;
  }

  /** Whether puts are refused because a member has exceeded its quota. */
  public boolean isOverQuota() {
    return !monitor.admission().overQuota().isEmpty();
  }

  /** Null until the cluster has formed. */
  public @Nullable String clusterId() {
    return monitor.summary().clusterId();
  }

  /** A fenced node serves nothing, so its foreign ID must not make clients give up their locks. */
  public Optional<String> servedCluster() {
    NodeSummary view = monitor.summary();
    return view.membership().kind().isIsolated()
        ? Optional.empty()
        : Optional.ofNullable(view.clusterId());
  }

  public Members members() {
    return monitor.members();
  }

  public PublishedMembers published() {
    return PublishedMembers.read(node);
  }

  /** The name of the latest leader that this node knows. */
  public String leader() {
    return monitor.summary().leader().proposer();
  }

  public boolean hearsLeader() {
    return monitor.summary().leadership().isHeard();
  }

  /** The higher of the leader's ballot and this node's promise, which survives a restart. */
  public Ballot highestBallot() {
    NodeSummary view = monitor.summary();
    return view.leader().compareTo(view.promised()) > 0 ? view.leader() : view.promised();
  }

  public boolean hasCluster() {
    return monitor.summary().membership().kind().hasCluster();
  }

  public boolean isStopping() {
    return monitor.summary().stopping();
  }

  /** Whether the replica has stopped permanently. */
  public boolean hasFailed() {
    return monitor.summary().hasFailed(Role.LEARNER);
  }

  /** Empty if the node is ready by its local state. */
  public Optional<String> whyNotReady() {
    return NotReadyReasons.reason(monitor.summary());
  }

  /** Whether this node serves clients, but has users that the cluster may have changed. */
  public boolean hasOutdatedUsers() {
    return servesClients() && monitor.access().isOutdated();
  }

  public boolean servesClients() {
    return config.has(Role.GATEWAY);
  }

  /** Returns the error for a client whose request this node cannot serve or cannot authorize. */
  public String refusal() {
    String refusal =
        node.requests().whyNotServing().orElseGet(() -> NotReadyReasons.refusal(monitor.summary()));
    return hasOutdatedUsers()
        ? refusal
            + (monitor.access().hasMissedChange()
                ? ". This node has missed a change of the users"
                : ". This node cannot confirm its users without a quorum")
            + ", so ask another member, or present a token from this node's"
            + " synod.security.tokens-file or operator-tokens-file (docs/operate/security.md)"
        : refusal;
  }
}
