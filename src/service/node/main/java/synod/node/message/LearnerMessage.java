package synod.node.message;

import akka.actor.typed.ActorRef;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import synod.model.internal.Command;
import synod.node.admin.ReplicaDigest;
import synod.paxos.Message;
import synod.paxos.Snapshot;

/** The protocol of the learner actor. */
public sealed interface LearnerMessage extends RoleProtocol
    permits RoleMessage,
        LearnerMessage.Paxos,
        LearnerMessage.ReclaimSpace,
        LearnerMessage.SnapshotTaken,
        LearnerMessage.SnapshotPartWritten,
        LearnerMessage.SnapshotVerified,
        LearnerMessage.SnapshotUnusable,
        LearnerMessage.Maintain,
        LearnerMessage.ReportQuery,
        LearnerMessage.DigestQuery {
  /**
   * The leader's {@link Message.Chosen}, an acceptor's {@link Message.AcceptedEntries}, or another
   * message for a learner, such as a peer's {@link Message.FetchChosen}.
   */
  record Paxos(String from, Message.ForLearner message) implements LearnerMessage, PaxosEnvelope {}

  /**
   * Asks the learner to take a snapshot so that the log can be trimmed, because a quota is
   * exhausted.
   *
   * @param merged if not null, the learner also merges its tables to free the space of deleted
   *     data, and this future receives the outcome
   */
  record ReclaimSpace(@Nullable CompletableFuture<Void> merged) implements LearnerMessage {}

  /** A snapshot that this node took is durable. */
  record SnapshotTaken(Snapshot snapshot) implements LearnerMessage {}

  /** Reports that the snapshot being fetched is written up to the offset {@code upTo}. */
  record SnapshotPartWritten(Snapshot snapshot, long upTo) implements LearnerMessage {}

  /** The fetched snapshot was verified and may be installed. */
  record SnapshotVerified(Snapshot snapshot) implements LearnerMessage {}

  /** The fetched snapshot is unusable and has been deleted. */
  record SnapshotUnusable(Snapshot snapshot, String reason) implements LearnerMessage {}

  /**
   * The learner's periodic timer. The learner discards an obsolete download, writes an idle state,
   * retries failed storage tasks, and continues the scrub, which verifies its stored records.
   *
   * @param scrubSteps the maximum number of scrub steps; other messages are handled between steps
   */
  record Maintain(int scrubSteps) implements LearnerMessage {}

  /** Asks for the report that the other replicas compare with their own state. */
  record ReportQuery(ActorRef<ReplicaReport> replyTo) implements LearnerMessage {}

  /** The replica's report and the store's current revision. */
  record ReplicaReport(Command.ReportState report, long revision) {}

  /** Asks for the digest of the replicated state. */
  record DigestQuery(ActorRef<ReplicaDigest> replyTo) implements LearnerMessage {}
}
