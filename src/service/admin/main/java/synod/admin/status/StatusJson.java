package synod.admin.status;

import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.membership.Member;
import synod.membership.MemberState;
import synod.membership.Members;
import synod.node.NodeApi;
import synod.node.config.NodeConfig;
import synod.node.health.AkkaStatus;
import synod.node.health.NodeHealthCollector;
import synod.node.health.NodeMonitor;
import synod.node.health.NotReadyReasons;
import synod.node.maintenance.CredentialRenewal;
import synod.node.state.NodeHealth;
import synod.node.state.NodeSummary;
import synod.node.state.ReplicaStats;
import synod.node.state.RoleState;
import synod.node.state.RoleStatus;
import synod.paxos.Ballot;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.storage.file.DiskUse;

/**
 * A snapshot of a node's status and configuration, in JSON.
 *
 * @param notReady why linearizable requests cannot be served now; null if they can
 * @param outage whether that reason is that the node hears no leader with a quorum
 * @param leader the last known leader; null if none
 * @param promised the local acceptor's promise; null if none
 * @param differing nodes whose replica differed from this node's at the last comparison
 * @param overQuota nodes that have exceeded their disk quota, so that puts are refused
 * @param elections how many times this node became leader
 * @param certificate null without TLS
 * @param health the cluster's health by the members' latest reports; null without a cluster
 * @param recentSlots the last slots that this node's proposer saw chosen, oldest first
 */
public record StatusJson(
    String node,
    Cluster cluster,
    boolean live,
    boolean ready,
    @Nullable String notReady,
    boolean outage,
    @Nullable BallotJson leader,
    boolean leading,
    @Nullable BallotJson promised,
    Slots slots,
    long revision,
    History history,
    Version version,
    SortedSet<String> differing,
    long elections,
    boolean lowSpace,
    SortedSet<String> overQuota,
    Disk disk,
    @Nullable Certificate certificate,
    @Nullable HealthJson health,
    List<RecentSlots.SlotJson> recentSlots,
    Map<String, RoleJson> roles,
    SortedSet<String> members,
    SortedSet<String> unreachable,
    Transport transport,
    Config config) {

  /**
   * @param id null while the cluster has not formed
   * @param membership a {@link MemberState.Kind#label}
   */
  public record Cluster(String name, @Nullable String id, String membership) {
    public boolean is(MemberState.Kind... kinds) {
      return Arrays.stream(kinds).anyMatch(kind -> kind.label().equals(membership));
    }
  }

  /**
   * @param incarnation a string, because the value may have more digits than JSON numbers preserve
   */
  public record BallotJson(long epoch, long round, String proposer, String incarnation) {
    public static @Nullable BallotJson of(Ballot ballot) {
      return ballot.equals(Ballot.NONE)
          ? null
          : new BallotJson(
              ballot.epoch(),
              ballot.round(),
              ballot.proposer(),
              Long.toUnsignedString(ballot.incarnation(), 16));
    }
  }

  /**
   * @param compacted changes up to this revision can no longer be watched
   * @param bytes size of the stored changes, including changes that are about to be deleted
   */
  public record History(long compacted, long bytes) {}

  /**
   * The software's release and the feature levels.
   *
   * @param release such as 3.0.0; null if the classes are not in a jar
   * @param program the highest version that this node's software supports
   * @param cluster the version that the cluster uses
   * @param announced the version that each node supports, by node name. Omits the members that do
   *     not answer
   */
  public record Version(
      @Nullable String release, int program, int cluster, SortedMap<String, Integer> announced) {
    public static Version of(NodeHealth.Software own, Map<String, Integer> announced) {
      String release = own.release().isEmpty() ? null : own.release();
      return new Version(release, own.level(), own.clusterLevel(), new TreeMap<>(announced));
    }
  }

  /**
   * Disk usage of the data directory; all zeros before the first measurement.
   *
   * @param used the bytes used by each part of the directory
   * @param free bytes that can still be written to the disk
   * @param data the size of the keys, values and history
   * @param quota the maximum size of the data; null for no limit
   */
  public record Disk(SortedMap<String, Long> used, long free, long data, @Nullable Long quota) {
    static Disk of(DiskUse use, long data, long quota) {
      return new Disk(use.usedBytes(), use.freeBytes(), data, quota == 0 ? null : (Long) quota);
    }
  }

  /**
   * The node's certificate.
   *
   * @param expires in ISO 8601
   * @param expiresSoon whether it should be renewed
   */
  public record Certificate(String expires, boolean expiresSoon) {
    public static Certificate of(Instant expiry, long nowMillis) {
      return new Certificate(
          expiry.toString(), CredentialRenewal.isDue(expiry, Instant.ofEpochMilli(nowMillis)));
    }
  }

  /**
   * How this node's Paxos messages travel.
   *
   * @param name {@code akka} or {@code direct}
   * @param address the address of the node's actor system; null with {@code direct}
   * @param joinedThrough see {@link AkkaStatus#joinedThrough}
   */
  public record Transport(
      String name,
      @Nullable String address,
      List<String> joinedThrough,
      SortedMap<String, AkkaStatus.Route> routes) {
    public static Transport of(NodeMonitor monitor) {
      return monitor
          .akka()
          .map(
              akka -> new Transport("akka", akka.address(), akka.joinedThrough(), monitor.routes()))
          .orElseGet(() -> new Transport("direct", null, List.of(), monitor.routes()));
    }
  }

  public record Slots(long accepted, long chosen, long applied) {
    public static Slots of(NodeSummary view) {
      return new Slots(
          view.progress().acceptedSlot(), view.progress().chosenSlot(), view.appliedSlot());
    }
  }

  /**
   * @param backAt the time at which a stopped role restarts, in ISO 8601; null if the role is not
   *     stopped
   * @param backInMillis the time until the restart; null if the role is not stopped
   */
  public record RoleJson(
      String state,
      @Nullable String backAt,
      @Nullable Long backInMillis,
      long stops,
      long failures,
      String detail) {
    public boolean is(RoleState wanted) {
      return state.equals(wanted.label());
    }

    public static RoleJson of(RoleStatus role, long nowMillis) {
      boolean away = role.downUntilMillis() > 0;
      return new RoleJson(
          role.state().label(),
          away ? Instant.ofEpochMilli(role.downUntilMillis()).toString() : null,
          away ? Math.max(0, role.downUntilMillis() - nowMillis) : null,
          role.stops(),
          role.failures(),
          role.detail());
    }
  }

  /**
   * The current members.
   *
   * @param epoch rises with each membership change
   * @param acceptors the members over which quorums are counted
   */
  public record Config(
      long epoch,
      List<NodeJson> nodes,
      SortedSet<String> acceptors,
      QuorumsJson quorums,
      List<String> seeds) {}

  public record NodeJson(
      String name, String host, int peerPort, int clientPort, String kind, List<String> roles) {
    public static NodeJson of(Member node) {
      return new NodeJson(
          node.name(),
          node.host(),
          node.peerPort(),
          node.clientPort(),
          node.kind().label(),
          node.roles().stream().sorted().map(Role::label).toList());
    }
  }

  public record QuorumsJson(int phase1, int phase2) {}

  /** Whether the node has the role with this label, and the role is up. */
  public boolean isUp(String role) {
    RoleJson found = roles.get(role);
    return found != null && found.is(RoleState.UP);
  }

  /** The ballot of the last known leader without its incarnation, or {@link Ballot#NONE}. */
  public Ballot leaderBallot() {
    return leader == null
        ? Ballot.NONE
        : new Ballot(leader.epoch(), leader.round(), leader.proposer(), 0);
  }

  public static StatusJson of(NodeApi nodeApi, List<RecentSlots.SlotJson> recentSlots) {
    NodeMonitor monitor = nodeApi.monitor();
    NodeConfig config = nodeApi.config();
    long nowMillis = System.currentTimeMillis();
    NodeSummary view = monitor.summary();
    ReplicaStats replica = monitor.replica();
    Map<String, RoleJson> roles = new LinkedHashMap<>();
    for (Role role : Role.values()) {
      if (view.roles().containsKey(role)) {
        roles.put(role.label(), RoleJson.of(view.roles().get(role), nowMillis));
      }
    }
    return new StatusJson(
        view.node(),
        new Cluster(config.clusterName(), view.clusterId(), view.membership().kind().label()),
        view.live(),
        view.ready(),
        NotReadyReasons.reason(view).orElse(null),
        NotReadyReasons.isOutage(view),
        BallotJson.of(view.leader()),
        view.leading(),
        BallotJson.of(view.promised()),
        Slots.of(view),
        view.revision(),
        new History(replica.compacted(), replica.historyBytes()),
        Version.of(NodeHealthCollector.software(replica), monitor.announcedVersions()),
        new TreeSet<>(replica.differing()),
        view.leadership().elections(),
        view.lowSpace(),
        monitor.admission().overQuota(),
        Disk.of(monitor.disk().use(), replica.dataBytes(), config.limits().quotaBytes()),
        config
            .security()
            .certificateExpiry()
            .map(end -> Certificate.of(end, nowMillis))
            .orElse(null),
        monitor.health().map(health -> HealthJson.of(nodeApi, health)).orElse(null),
        recentSlots,
        roles,
        monitor.reachability().up(),
        monitor.reachability().unreachable(),
        Transport.of(monitor),
        configuration(config, nodeApi.monitor().members()));
  }

  private static Config configuration(NodeConfig config, Members members) {
    Quorums quorums = members.quorums();
    return new Config(
        members.epoch(),
        members.nodes().stream().map(NodeJson::of).toList(),
        quorums.acceptors(),
        new QuorumsJson(quorums.phase1(), quorums.phase2()),
        config.seedNodes());
  }
}
