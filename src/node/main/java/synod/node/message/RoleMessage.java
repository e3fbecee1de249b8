package synod.node.message;

import akka.actor.typed.ActorRef;
import java.time.Duration;
import java.util.List;
import synod.gateway.Gateway;
import synod.model.Command;
import synod.model.Query;
import synod.paxos.Message;
import synod.paxos.Snapshot;
import synod.store.log.AppliedCommand;

/** A message to the actor of a role. */
public interface RoleMessage {
  /** A message of the protocol from a role of this node. */
  record FromHere(Message message) implements RoleMessage {}

  /** A message of the protocol that came over the channel from the named node. */
  record FromPeer(String peer, Message message) implements RoleMessage {}

  /** Chaos: fail now, and stay down for this long. */
  record Stop(Duration downtime) implements RoleMessage {}

  /**
   * This node is stopping: hand leadership over if this proposer leads, and answer when another has
   * taken it or nobody does.
   */
  record HandOver(ActorRef<Done> replyTo) implements RoleMessage {}

  /** This node is stopping: refuse new requests, and answer when those in flight are done. */
  record Drain(ActorRef<Done> replyTo) implements RoleMessage {}

  /** The answer to {@link HandOver} and {@link Drain}. */
  record Done() {}

  /** The disk is nearly full, or has room again. */
  record SpaceChanged(boolean low) implements RoleMessage {}

  /** Stable storage failed: nothing that waits for a write will ever be released. */
  record StorageLost(RuntimeException cause) implements RoleMessage {}

  /**
   * It is known now, or has changed, which part this node takes in its cluster: see {@link
   * synod.node.runtime.NodeContext#standing()} and {@link
   * synod.node.runtime.NodeContext#members()}.
   */
  record Settled() implements RoleMessage {}

  /** The gateway asks the learner to answer queries. */
  record ReadHere(Gateway.LocalRead read) implements RoleMessage {}

  /** The learner answers them. */
  record ReadAnswers(long incarnation, long id, List<Query.Answer> answers, long appliedSlot)
      implements RoleMessage {}

  /** The learner will never be able to answer them. */
  record ReadRefused(long incarnation, long id, String reason) implements RoleMessage {}

  /** Results of commands that came from this node's gateway, in the log's order. */
  record ResultsHere(List<AppliedCommand> results) implements RoleMessage {}

  /**
   * The learner has restarted: results that it hadn't sent to the gateway yet, and queries to it,
   * are lost.
   */
  record LearnerResumed() implements RoleMessage {}

  /**
   * The learner has restarted without its latest commits. The proposer relies on their slots: it
   * takes them for known to this node, which may be the only one that could still tell that they
   * are chosen.
   */
  record LearnerWentBack() implements RoleMessage {}

  /**
   * The learner installed a snapshot instead of applying entries: it won't send the results of the
   * commands in them.
   */
  record ResultsLost() implements RoleMessage {}

  /**
   * Makes the learner take a snapshot now.
   *
   * @param replyTo may be told on any thread
   */
  record TakeSnapshot(ActorRef<SnapshotReply> replyTo) implements RoleMessage {}

  /**
   * @param snapshot null if none could be taken
   * @param problem the reason, else null
   */
  record SnapshotReply(Snapshot snapshot, String problem) {}

  /**
   * A quota is used up: the learner takes a snapshot, so that the log can be trimmed.
   *
   * @param merges whether it also merges its tables, to free the space of deleted data
   */
  record ReclaimSpace(boolean merges) implements RoleMessage {}

  /** A snapshot that this node took is durable. */
  record SnapshotTaken(Snapshot snapshot) implements RoleMessage {}

  /** The snapshot being fetched is durable up to this byte. */
  record SnapshotKept(Snapshot snapshot, long upTo) implements RoleMessage {}

  /** The fetched snapshot was verified, and may be installed. */
  record SnapshotVerified(Snapshot snapshot) implements RoleMessage {}

  /** The fetched snapshot can't be used, and nothing of it is left. */
  record SnapshotUnusable(Snapshot snapshot, String reason) implements RoleMessage {}

  /**
   * Makes the learner continue its scrub of the stored records.
   *
   * @param steps at most so many; other messages are handled between them
   */
  record Scrub(int steps) implements RoleMessage {}

  /** Asks the learner for its report to the other replicas. */
  record ReportQuery(ActorRef<Report> replyTo) implements RoleMessage {}

  /**
   * @param revision the store's
   */
  record Report(Command.ReportState report, long revision) {}

  /** Asks the learner for the digest of the replicated state. */
  record DigestQuery(ActorRef<StateDigest> replyTo) implements RoleMessage {}

  /**
   * The replicated state's digest.
   *
   * @param slot the last slot applied in it
   * @param sha256 equal on all replicas that have applied the same slots
   */
  record StateDigest(long slot, long revision, byte[] sha256) {}
}
