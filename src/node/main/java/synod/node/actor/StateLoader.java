package synod.node.actor;

import synod.bytes.CodecException;
import synod.node.config.HeapBudget;
import synod.node.runtime.NodeContext;
import synod.storage.file.StorageFailure;
import synod.store.KvStateMachine;
import synod.store.mvcc.IndexTooLargeException;

/** Loads a node's state machine from its storage, unless the heap is too small for it. */
final class StateLoader {
  private StateLoader() {}

  /**
   * @throws StorageFailure if the key index does not fit
   * @throws CodecException if the state can't be read
   */
  static KvStateMachine load(NodeContext node) {
    long heap = node.config().admission().heap();
    // A node that is a little too small may use both budgets, so that keys can still be deleted.
    long room = HeapBudget.KEY_INDEX.of(heap) + HeapBudget.KEY_INDEX_COPY.of(heap);
    try {
      return new KvStateMachine(node.storage().state(), node.formatVersion(), node.views(), room);
    } catch (IndexTooLargeException e) {
      String advice = HeapBudget.advice(heap, size -> HeapBudget.KEY_INDEX.of(size) >= e.bytes());
      throw new StorageFailure("the stored keys don't fit into memory: " + advice, e);
    }
  }
}
