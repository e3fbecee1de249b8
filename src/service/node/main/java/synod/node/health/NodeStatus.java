package synod.node.health;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.membership.Address;
import synod.membership.Member;
import synod.membership.Members;
import synod.membership.MembershipView;
import synod.membership.PeerReport;
import synod.node.message.NodeCondition;
import synod.node.state.MembershipFacts;
import synod.node.state.NodeFacts;
import synod.node.state.NodeState;
import synod.node.state.ReplicaView;
import synod.node.state.SpaceFacts;
import synod.storage.file.DiskUse;

/**
 * A node's status, for status pages, health checks and metrics. It shows parts of the {@link
 * NodeState}, and holds the values that are only displayed. Neither the roles nor admission read
 * it. Thread-safe.
 */
public final class NodeStatus {
  private final NodeState state;
  private volatile ClusterHealth.@Nullable Finding fileNotice;
  private final NodeLoad load = new NodeLoad();
  private final LimitUse limits = new LimitUse(System::nanoTime);
  private volatile @Nullable AkkaStatus akka;

  private volatile @Nullable Instant lastBackup;
  private volatile @Nullable String backupProblem;
  private volatile Map<Address, String> refusals = Map.of();
  private volatile Supplier<String> whyStuck = () -> "";
  private volatile Supplier<List<String>> hangingFiles = List::of;

  public NodeStatus(NodeState state) {
    this.state = state;
  }

  public NodeFacts.View view() {
    return state.facts().view();
  }

  /**
   * Says which of the node's threads is stuck; empty if none is. The {@link #view} is not updated
   * while the roles' thread is stuck, so it cannot show this.
   */
  public String whyStuck() {
    return whyStuck.get();
  }

  /** Sets the thread-safe source of {@link #whyStuck()}. */
  public void whyStuck(Supplier<String> source) {
    whyStuck = source;
  }

  /** The files outside the data directory that do not answer this process. */
  public List<String> hangingFiles() {
    return hangingFiles.get();
  }

  /** Sets the thread-safe source of {@link #hangingFiles()}. */
  public void hangingFiles(Supplier<List<String>> source) {
    hangingFiles = source;
  }

  /** Returns why only a restart can make the node serve; empty if the node is live. */
  public String whyNotLive() {
    String stuck = whyStuck();
    return stuck.isEmpty() ? NotReady.failure(view()) : stuck;
  }

  /** See {@link MembershipFacts#members}. */
  public Members members() {
    return state.membership().members();
  }

  public ReplicaView replica() {
    return state.replica().view();
  }

  /** See {@link SpaceFacts#diskUse()}. */
  public DiskUse diskUse() {
    return state.space().diskUse();
  }

  /**
   * The size in bytes to which the data can grow.
   *
   * @param quotaBytes the configured quota; 0 if only the disk limits the data
   */
  public long effectiveQuota(long quotaBytes) {
    return quotaBytes > 0 ? quotaBytes : replica().dataBytes() + diskUse().freeBytes();
  }

  /** See {@link SpaceFacts#overQuota()}. */
  public SortedSet<String> overQuota() {
    return state.space().overQuota();
  }

  public Reachability reachability() {
    return Reachability.of(state.membership().view());
  }

  /** The node's place in the Akka cluster; empty with the transport {@code direct}. */
  public Optional<AkkaStatus> akka() {
    return Optional.ofNullable(akka);
  }

  /** Sets {@link #akka()}, and announces any change to the peers and to waiting callers. */
  public void akka(AkkaStatus now) {
    AkkaStatus before = akka;
    akka = now;
    if (before == null || !before.condition().equals(now.condition())) {
      state.facts().changed();
    }
    if (!now.equals(before)) {
      state.facts().waiters().wake();
    }
  }

  /** How small Paxos messages reach each of the other members, by name. */
  public SortedMap<String, AkkaStatus.Route> routes() {
    SortedMap<String, AkkaStatus.Route> routes = new TreeMap<>();
    Optional<AkkaStatus> known = akka();
    Set<String> answering = reachability().up();
    for (Member member : members().nodes()) {
      String name = member.name();
      String reason =
          known.isEmpty()
              ? view().node() + " has the transport direct"
              : name
                  + (answering.contains(name)
                      ? " offers no route through Akka"
                      : " does not answer");
      routes.put(
          name, known.map(now -> now.routes().get(name)).orElse(AkkaStatus.Route.channel(reason)));
    }
    routes.remove(view().node());
    return routes;
  }

  /** The highest format version that each answering member supports, by name. */
  public Map<String, Integer> announcedVersions() {
    Map<String, Integer> versions = new TreeMap<>();
    state
        .membership()
        .view()
        .reports()
        .forEach(
            (name, report) -> versions.put(name, NodeCondition.of(report).software().format()));
    return versions;
  }

  /** The cluster's health according to the latest reports; empty while this node has no cluster. */
  public Optional<ClusterHealth> health() {
    MembershipView view = state.membership().view();
    return Optional.ofNullable(view.members()).map(members -> health(members, view.reports()));
  }

  /** The cluster's health according to these reports, which are keyed by name. */
  public ClusterHealth health(Members members, Map<String, PeerReport> reports) {
    ClusterHealth health = ClusterHealth.of(members, reports, refusals);
    ClusterHealth.Finding notice = fileNotice;
    return notice == null ? health : health.withNotice(notice);
  }

  /** Sets how the cluster file disagrees with the stored members; null if it agrees. */
  public void fileNotice(ClusterHealth.@Nullable Finding notice) {
    fileNotice = notice;
  }

  /** Sets the thread-safe view of why the nodes at some addresses refuse this node. */
  public void refusals(Map<Address, String> view) {
    refusals = view;
  }

  /**
   * The time of this node's last successful scheduled backup, which may be from before a restart;
   * empty if there is none.
   */
  public Optional<Instant> lastBackup() {
    return Optional.ofNullable(lastBackup);
  }

  /** Why the latest scheduled backup failed; empty if it succeeded or none has been attempted. */
  public Optional<String> backupProblem() {
    return Optional.ofNullable(backupProblem);
  }

  public void backupSucceeded(Instant time) {
    lastBackup = time;
    backupProblem = null;
  }

  public void backupFailed(String reason) {
    backupProblem = reason;
  }

  public NodeLoad load() {
    return load;
  }

  public LimitUse limits() {
    return limits;
  }
}
