package synod.node.replica;

import synod.model.bytes.CodecException;
import synod.node.config.HeapBudget;
import synod.node.runtime.NodeContext;
import synod.storage.file.ClusterId;
import synod.storage.file.StorageFailure;
import synod.store.DamageMark;
import synod.store.KvStateMachine;
import synod.store.Renumbering;
import synod.store.mvcc.IndexTooLargeException;

/** Opens the replica on the disk, unless it has been marked as damaged. Its methods block. */
final class StoredReplica {
  private final NodeContext node;
  private final LearnerFacts facts;

  StoredReplica(NodeContext node, LearnerFacts facts) {
    this.node = node;
    this.facts = facts;
  }

  /**
   * Loads the state machine from the node's storage.
   *
   * @throws StorageFailure if the state is damaged or cannot be read, or the key index does not fit
   */
  KvStateMachine open() {
    DamageMark.read(node.storage().state())
        .ifPresent(
            reason -> {
              facts.damaged(reason);
              throw new StorageFailure(
                  "this replica must not serve: " + reason + " (found before the last start)",
                  null);
            });
    try {
      Renumbering.applyIfPending(
          node.storage().state(),
          ClusterId.formedAtMillis(node.membership().get().durable().clusterId()));
      return loadIndex();
    } catch (CodecException e) {
      throw new StorageFailure("the stored state cannot be read: " + e.getMessage(), e);
    }
  }

  private KvStateMachine loadIndex() {
    long heap = node.config().admission().heap();
    // Allow the index to use both of its budgets, so that a node with a slightly undersized heap
    // can still delete keys.
    long room = HeapBudget.loadableIndex(node.config().admission().heapForStoredKeys());
    try {
      return new KvStateMachine(
          node.storage().state(),
          node.featureLevel(),
          node.views(),
          room,
          HeapBudget.RECENT_VALUES.of(heap));
    } catch (IndexTooLargeException e) {
      String advice = HeapBudget.adviceForIndex(heap, e.bytes());
      throw new StorageFailure("the stored keys don't fit into memory: " + advice, e);
    }
  }

  /**
   * Stops this replica, even across process restarts, until its state is fetched from another node.
   *
   * @return the failure that the learner must throw
   */
  StorageFailure markDamaged(String reason, long slot) {
    node.views().close();
    DamageMark.write(node.storage().state(), reason);
    facts.damaged(reason);
    return new StorageFailure(
        "this replica must not serve: " + reason + " (slot " + slot + ")", null);
  }
}
