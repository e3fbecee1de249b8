package synod.node.runtime;

import akka.Done;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import synod.model.FormatVersion;
import synod.node.config.Members;
import synod.node.config.NodeConfig;
import synod.node.message.RoleMessage;
import synod.node.status.LogTime;
import synod.node.status.NodeEvent;
import synod.node.status.NodeEvents;
import synod.node.status.NodeStatus;
import synod.paxos.PaxosSettings;
import synod.paxos.Role;
import synod.paxos.acceptor.Formation;
import synod.paxos.acceptor.Formation.Standing;
import synod.storage.NodeStorage;
import synod.store.Epoch;

/**
 * State that the actors of one node share, and that survives their restarts. Time and randomness
 * come from here, so that a whole node can run on virtual time. May be used by any thread.
 */
public final class NodeContext {
  private final NodeConfig config;
  private final NodeStorage storage;
  private final LongSupplier nanoTime;
  private final LongSupplier wallMillis;
  private final RandomGenerator random;
  private final PaxosSettings paxos;
  private final int formatVersion;
  private final NodeStatus status;
  private final NodeEvents events = new NodeEvents();

  /** The incarnation in every ballot of this process's proposer. */
  private final long incarnation;

  private final LocalRoles roles = new LocalRoles();
  private final Map<Role, RoleLifecycle> lifecycles = new EnumMap<>(Role.class);
  private volatile Formation.Report standing;
  private volatile LogTime logTime = new LogTime(0, Long.MAX_VALUE, 0);
  private volatile Peers peers;

  /** Invariant: never goes back; what was chosen before that epoch is applied here, and durable. */
  private volatile Members members;

  private final CompletableFuture<Done> rolesEnded = new CompletableFuture<>();

  /** The reason why this node refuses to take part; null if it takes part. */
  private volatile String diskLost;

  /** Whether enough other acceptors know this one's disk, and none of them knows a later state. */
  private volatile boolean diskConfirmed;

  /**
   * @param random thread-safe, or confined to one thread with all of the node's actors
   */
  public NodeContext(
      NodeConfig config,
      NodeStorage storage,
      LongSupplier nanoTime,
      LongSupplier wallMillis,
      RandomGenerator random) {
    this(config, storage, nanoTime, wallMillis, random, FormatVersion.LATEST);
  }

  /**
   * @param formatVersion the highest version that this node supports; tests pass one above {@link
   *     FormatVersion#LATEST} to act as a newer program
   */
  public NodeContext(
      NodeConfig config,
      NodeStorage storage,
      LongSupplier nanoTime,
      LongSupplier wallMillis,
      RandomGenerator random,
      int formatVersion) {
    this.config = config;
    this.formatVersion = formatVersion;
    this.storage = storage;
    this.nanoTime = nanoTime;
    this.wallMillis = wallMillis;
    this.random = random;
    this.paxos =
        new PaxosSettings(
            config.timing().heartbeatInterval(),
            config.timing().electionTimeoutMin(),
            config.timing().electionTimeoutMax(),
            config.timing().retransmitInterval(),
            config.limits().pipelineDepth(),
            config.limits().maxBatchBytes(),
            config.limits().partBytes());
    this.status = new NodeStatus(config.self().name(), config.self().roles());
    this.incarnation = randomPositive();
    this.standing = storage.standing();
    this.members = Members.of(Epoch.load(storage.state()), config, clusterId());
    if (members.epoch() > 0) {

      storage.state().flush();
    }
    for (Role role : Role.values()) {
      lifecycles.put(role, new RoleLifecycle(this, role));
    }
  }

  public NodeConfig config() {
    return config;
  }

  public String name() {
    return config.self().name();
  }

  public NodeStorage storage() {
    return storage;
  }

  public PaxosSettings paxos() {
    return paxos;
  }

  /** The highest {@link FormatVersion} that this node supports. */
  public int formatVersion() {
    return formatVersion;
  }

  public NodeStatus status() {
    return status;
  }

  public NodeEvents events() {
    return events;
  }

  public long incarnation() {
    return incarnation;
  }

  /** Nanoseconds of a monotonic clock. */
  public long now() {
    return nanoTime.getAsLong();
  }

  /** The log's time, as of the last entry that this node's replica has applied. */
  public LogTime logTime() {
    return logTime;
  }

  public void logTime(LogTime time) {
    logTime = time;
  }

  /** Only for display: no replicated state and no deadline may depend on it. */
  public long wallMillis() {
    return wallMillis.getAsLong();
  }

  public RandomGenerator random() {
    return random;
  }

  public long randomPositive() {
    return random.nextLong(Long.MAX_VALUE - 1) + 1;
  }

  public Peers peers() {
    return peers;
  }

  public void peers(Peers way) {
    peers = way;
  }

  public LocalRoles roles() {
    return roles;
  }

  public RoleLifecycle lifecycle(Role role) {
    return lifecycles.get(role);
  }

  /**
   * Completes when all roles have ended for good, with the work that they had begun on other
   * threads: from then on none of them uses the storage.
   */
  public CompletableFuture<Done> rolesEnded() {
    return rolesEnded;
  }

  // Stable storage

  /** Stable storage has failed: the roles that write there must stop for good. */
  public void storageLost(RuntimeException cause) {
    lifecycle(Role.ACCEPTOR).storageLost(cause);
    lifecycle(Role.PROPOSER).storageLost(cause);
  }

  /**
   * The acceptor and the proposer have to wait, as for a stalled disk.
   *
   * @param reason empty when the delay is over
   */
  public void votingDelayed(String reason) {
    lifecycle(Role.ACCEPTOR).delayed(reason);
    lifecycle(Role.PROPOSER).delayed(reason);
  }

  // Membership in the cluster

  /** Who takes part in the epoch that this node has come to. */
  public Members members() {
    return members;
  }

  /**
   * This node's replica has come to another epoch: all that was chosen before it is applied, and
   * durable. Blocks.
   */
  public void enter(Epoch epoch) {
    Members next = Members.of(epoch, config, clusterId());

    members = next;
    showMembership();
    peers.membersChanged();
    events.publish(new NodeEvent.EpochBegan(name(), next));
    roles.tellAll(new RoleMessage.Settled());
  }

  /**
   * Whether the present epoch names another disk for this node's acceptor. Then another node of
   * this name may be running, and this one mustn't speak for it.
   */
  public boolean isNamesake() {
    return !members.disks().getOrDefault(name(), storage.disk()).equals(storage.disk());
  }

  /**
   * Whether this node's acceptor has a vote in the present epoch, with the disk that the node has.
   * Before it uses it, the disk must be {@linkplain #isDiskConfirmed confirmed}.
   */
  public boolean isVoter() {
    return members.admits(name(), storage.disk(), standing.standing() == Standing.MEMBER);
  }

  public Formation.Report standing() {
    return standing;
  }

  public String clusterId() {
    return standing.clusterId();
  }

  public void standing(Formation.Report report) {
    standing = report;
    NodeStatus.Membership membership = showMembership();
    if (report.standing().isSettled()) {
      events.publish(new NodeEvent.Formed(name(), report.clusterId(), membership));
    }
  }

  private NodeStatus.Membership showMembership() {
    NodeStatus.Membership membership =
        switch (standing.standing()) {
          case UNFORMED, FORMING, JOINED -> NodeStatus.Membership.FORMING;
          case MEMBER, LEARNER ->
              members.node(name()).isPresent()
                  ? NodeStatus.Membership.MEMBER
                  : NodeStatus.Membership.REMOVED;
          case FORGOTTEN -> NodeStatus.Membership.FORGOTTEN;
        };
    status.update(view -> view.withMembership(membership, clusterId()));
    return membership;
  }

  /**
   * Whether this node's acceptor may vote in this process. Its proposer waits for that too.
   *
   * @see synod.paxos.acceptor.DiskMarks
   */
  public boolean isDiskConfirmed() {
    return diskConfirmed;
  }

  public void diskConfirmed() {
    diskConfirmed = true;
  }

  /** Whether this node refuses to take part, since it has lost its disk. */
  public boolean isDiskLost() {
    return diskLost != null;
  }

  /** This node has lost its disk and refuses to take part, even if its roles restart. */
  public void diskLost(String reason) {
    if (diskLost == null) {
      diskLost = reason;
      config.self().roles().forEach(role -> lifecycle(role).bar(reason));
    }
  }
}
