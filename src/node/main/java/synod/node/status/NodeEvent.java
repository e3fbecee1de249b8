package synod.node.status;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import synod.model.request.Outcome;
import synod.node.config.Members;
import synod.paxos.ProtocolEvent;
import synod.paxos.Role;

/** An event on a node. */
public sealed interface NodeEvent {
  /** The node's name. */
  String node();

  /** A step of the protocol. */
  record Protocol(String node, Role role, ProtocolEvent event) implements NodeEvent {}

  /** The node's replica has come to an epoch with other members. */
  record EpochBegan(String node, Members members) implements NodeEvent {}

  /** An event that is only counted, not logged or shown one by one. */
  sealed interface Tally extends NodeEvent {}

  /** The gateway sent a batch of this many requests to the leader for the first time. */
  record BatchSent(String node, boolean writes, int requests) implements Tally {}

  /**
   * The gateway answered requests without having served them.
   *
   * @param refused the number of requests that certainly have no effect, by reason
   * @param unknown the number of writes that may or may not have one
   */
  record RequestsUnserved(String node, Map<Outcome.Reason, Integer> refused, int unknown)
      implements Tally {}

  /**
   * A message was refused: its sender isn't a node of this cluster, or has a different
   * configuration.
   */
  record MessageRefused(String node, String from) implements Tally {}

  /**
   * The roles kept the node's thread for so long that heartbeats were late: they had too much to
   * do, or the whole process stood still meanwhile.
   */
  record LongTurn(String node, long nanos) implements Tally {}

  /** Chaos stopped a role. */
  record RoleStopped(String node, Role role, Duration downtime) implements NodeEvent {}

  /** A role failed unexpectedly; its supervisor restarts it. */
  record RoleFailed(String node, Role role, String reason) implements NodeEvent {}

  /** A role violated an invariant or lost its storage, and has stopped for good. */
  record RoleFailedForGood(String node, Role role, String reason) implements NodeEvent {}

  /**
   * A role has recovered from its durable state, or started for the first time, as incarnation 1.
   */
  record RoleResumed(String node, Role role, long incarnation) implements NodeEvent {}

  /** This node's cluster has formed, or the node has found it. */
  record Formed(String node, String clusterId, NodeStatus.Membership membership)
      implements NodeEvent {}

  /** The Akka cluster's members, or those that it can't reach, have changed. */
  record MembershipChanged(String node, Set<String> members, Set<String> unreachable)
      implements NodeEvent {}

  /**
   * The acceptor's log was synced to disk.
   *
   * @param records made durable by it, together
   * @param nanos the time that the write and its sync took
   */
  record LogFlushed(String node, int records, long nanos) implements Tally {}

  /** The log raised the cluster's format version, and may hold new kinds of commands from here. */
  record VersionRaised(String node, int version) implements NodeEvent {}

  /**
   * This replica's state differs from that of these nodes' replicas at the same slot; none if it
   * doesn't any more.
   */
  record StateDiffers(String node, Set<String> from) implements NodeEvent {}

  /**
   * The learner applied these entries. Published only on request: see {@link
   * NodeEvents#wantEntries}.
   *
   * @param from the first one's slot; the others follow
   * @param entries as made by {@link synod.store.log.EntryCodec}; shared, never written to
   */
  record EntriesApplied(String node, long from, List<byte[]> entries) implements NodeEvent {}

  /**
   * The disk quota of these nodes is used up, so that puts are refused; none if there is room
   * again.
   */
  record QuotaExceeded(String node, Set<String> at) implements NodeEvent {}

  /** The disk is nearly full (accepts are refused), or has room again. */
  record SpaceChanged(String node, boolean low) implements NodeEvent {}

  /** The learner couldn't take a snapshot; earlier ones are unaffected. */
  record SnapshotFailed(String node, String reason) implements NodeEvent {}
}
