package synod.node.actor;

import akka.actor.typed.ActorRef;
import java.util.function.Consumer;
import synod.node.message.LearnerMessage;
import synod.node.runtime.NodeContext;
import synod.node.runtime.RoleRef;
import synod.node.status.NodeEvent;
import synod.paxos.Effect;
import synod.paxos.Snapshot;
import synod.storage.snapshot.SnapshotStore;

/**
 * Takes the learner's snapshots, and stores and verifies the snapshots that it fetches. The work
 * runs on another thread, which notifies the learner's actor when it is done.
 */
final class LearnerSnapshots {
  private final NodeContext node;
  private final RoleRef<LearnerMessage> learner;
  private final SnapshotStore store;

  LearnerSnapshots(NodeContext node, RoleRef<LearnerMessage> learner) {
    this.node = node;
    this.learner = learner;
    this.store = node.storage().snapshots();
  }

  /**
   * Whether a snapshot is due.
   *
   * @param bytes the number of log bytes applied since the last call
   */
  boolean isDue(long bytes) {
    return store.isDue(bytes);
  }

  /**
   * Takes a snapshot. Blocks until the state is durable.
   *
   * @param asker receives the result; may be null
   */
  void take(ActorRef<LearnerMessage.SnapshotReply> asker) {
    Consumer<LearnerMessage.SnapshotReply> answer = asker == null ? reply -> {} : asker::tell;
    store.take(
        snapshot -> {
          learner.tell(new LearnerMessage.SnapshotTaken(snapshot));
          answer.accept(new LearnerMessage.SnapshotReply(snapshot, null));
        },
        problem -> {
          node.events().publish(new NodeEvent.SnapshotFailed(node.name(), problem));
          answer.accept(new LearnerMessage.SnapshotReply(null, problem));
        });
  }

  /**
   * Takes a snapshot, so that the log can be trimmed. Blocks until the state is durable.
   *
   * @param merges whether the space of deleted data is freed too
   */
  void reclaimSpace(boolean merges) {
    if (merges) {
      store.dropDeleted();
    }
    if (!store.isTaking()) {
      take(null);
    }
  }

  /** Stores bytes of the snapshot that is being fetched. */
  void keep(Effect.KeepSnapshotPart part) {
    Snapshot snapshot = part.snapshot();
    store.keep(
        snapshot,
        part.offset(),
        part.bytes(),
        upTo -> learner.tell(new LearnerMessage.SnapshotKept(snapshot, upTo)),
        unusable(snapshot));
  }

  /** Verifies the snapshot that was fetched. */
  void verify(Snapshot snapshot) {
    store.verify(
        snapshot,
        () -> learner.tell(new LearnerMessage.SnapshotVerified(snapshot)),
        unusable(snapshot));
  }

  private Consumer<String> unusable(Snapshot snapshot) {
    return reason -> learner.tell(new LearnerMessage.SnapshotUnusable(snapshot, reason));
  }
}
