package synod.node.actor;

import java.util.function.Consumer;
import synod.node.message.LearnerMessage;
import synod.node.runtime.NodeContext;
import synod.node.runtime.RoleRef;
import synod.node.status.NodeEvent;
import synod.paxos.Effect;
import synod.paxos.Snapshot;
import synod.storage.snapshot.SnapshotStore;
import synod.store.KvStateMachine;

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

  /** Takes a snapshot. Blocks until the state is durable. */
  void take() {
    take(reply -> {});
  }

  /** Like {@link #take()}, and reports the result. */
  void take(Consumer<LearnerMessage.SnapshotReply> answer) {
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
      take();
    }
  }

  /**
   * Takes a snapshot if the log since the last one is trimmed. Other nodes may need state that only
   * this node holds, in the worst case to reach its epoch, and no further entry may arrive to
   * trigger a snapshot.
   */
  void makeStateAvailable(KvStateMachine machine) {
    long newest = store.newest().map(Snapshot::slot).orElse(0L);
    if (machine.applied() > newest && machine.log(newest + 1, 1).isEmpty()) {
      take();
    }
  }

  /**
   * If the log is trimmed, a new node starts from a snapshot. A fresh snapshot spares it the
   * entries since the previous one, which take longer to apply than a snapshot takes to copy.
   */
  void prepareForNewNode(KvStateMachine machine) {
    if (machine.log(1, 1).isEmpty() && !store.isTaking()) {
      take();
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
