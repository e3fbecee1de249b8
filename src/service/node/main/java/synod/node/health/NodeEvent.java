package synod.node.health;

import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import synod.membership.MemberState;
import synod.membership.Members;
import synod.model.Reason;
import synod.paxos.ProtocolEvent;
import synod.paxos.Role;

/** An event on a node. */
public sealed interface NodeEvent {
  /** The node's name. */
  String node();

  /** A step of the protocol. */
  record Protocol(String node, Role role, ProtocolEvent event) implements NodeEvent {}

  /** The node's replica has entered a new epoch. */
  record EpochBegan(String node, Members members) implements NodeEvent {}

  /** An event that is only counted, not logged or shown individually. */
  sealed interface Tally extends NodeEvent {}

  /** The gateway sent a new batch of requests to the leader. Retransmissions are not counted. */
  record BatchSent(String node, boolean writes, int requests) implements Tally {}

  /**
   * The gateway failed requests instead of serving them.
   *
   * @param refused the number of requests that definitely had no effect, by reason
   * @param unknown the number of writes whose outcome is unknown
   */
  record RequestsUnserved(String node, Map<Reason, Integer> refused, int unknown)
      implements Tally {}

  /**
   * A message was refused: its sender isn't a node of this cluster, or has a different
   * configuration.
   */
  record MessageRefused(String node, String from) implements Tally {}

  /**
   * A role dropped a message, because too many messages were waiting for its storage work.
   *
   * @param isFirst whether the role has dropped no other message since it started
   */
  record MessageDropped(String node, Role role, boolean isFirst) implements Tally {}

  /**
   * One iteration of an event loop took 100 ms or more, because the loop was overloaded or the
   * process was paused.
   *
   * @param isClients whether the loop serves the clients instead of the roles
   */
  record EventLoopStall(String node, boolean isClients, long nanos) implements Tally {}

  /** A role has stopped, failed or resumed. */
  sealed interface RoleChange extends NodeEvent {
    Role role();
  }

  /** The chaos scheduler stopped a role. */
  record RoleStopped(String node, Role role, Duration downtime) implements RoleChange {}

  /** A role failed unexpectedly; its supervisor restarts it. */
  record RoleFailed(String node, Role role, String reason) implements RoleChange {}

  /** A role violated an invariant or lost its storage, and has stopped permanently. */
  record RoleFailedPermanently(String node, Role role, String reason) implements RoleChange {}

  /**
   * A role has recovered from its durable state, or has started for the first time (generation 1).
   */
  record RoleResumed(String node, Role role, long generation) implements RoleChange {}

  /** The cluster has formed, or this node has discovered the existing cluster. */
  record Formed(String node, String clusterId, MemberState.Kind state) implements NodeEvent {}

  /** The ways in which a node gets a vote after its cluster has formed. */
  enum Repair {
    DISK_REPLACED,
    MEMBER_ADDED;

    /** The name in events and metrics. */
    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** This node has got the vote that it lacked. */
  record Repaired(String node, Repair kind) implements NodeEvent {}

  /** The set of members that answer this node, or of members that do not, has changed. */
  record MembershipChanged(String node, Set<String> members, Set<String> unreachable)
      implements NodeEvent {}

  /**
   * The acceptor's log was synced to disk.
   *
   * @param records the number of records that this sync made durable
   * @param nanos the duration of the write and the sync
   */
  record LogFlushed(String node, int records, long nanos) implements Tally {}

  /** The cluster's feature level was raised. Later entries may contain new kinds of commands. */
  record VersionRaised(String node, int version) implements NodeEvent {}

  /**
   * This replica's state differs from the state of the nodes in {@code from} at the same slot. An
   * empty set means that the states agree again.
   */
  record StateDiffers(String node, Set<String> from) implements NodeEvent {}

  /**
   * The learner applied these entries. Published only on request: see {@link
   * NodeEvents#entriesWanted}.
   *
   * @param from the slot of the first entry; the entries are consecutive
   * @param entries encoded by {@link synod.store.log.EntryCodec}; shared, so they must not be
   *     modified
   */
  record EntriesApplied(String node, long from, List<byte[]> entries) implements NodeEvent {}

  /**
   * The nodes in {@code at} exceed their quota or have full disks, so puts are refused. An empty
   * set means that puts are accepted again.
   *
   * @param reason the limit and how to raise it; empty if puts are accepted
   */
  record QuotaExceeded(String node, Set<String> at, String reason) implements NodeEvent {}

  /**
   * The disk became nearly full, so accept requests are refused, or has enough free space again.
   */
  record SpaceChanged(String node, boolean low) implements NodeEvent {}

  /** The learner failed to take a snapshot. Earlier snapshots are unaffected. */
  record SnapshotFailed(String node, String reason) implements NodeEvent {}
}
