package synod.node.actor;

import synod.bytes.CodecException;
import synod.node.config.ClusterId;
import synod.node.config.HeapBudget;
import synod.node.runtime.NodeContext;
import synod.node.runtime.Participation;
import synod.paxos.InvariantViolation;
import synod.storage.file.StorageFailure;
import synod.store.DamageMark;
import synod.store.KvStateMachine;
import synod.store.Renumbering;
import synod.store.mvcc.IndexTooLargeException;

/** Loads a node's state machine from its storage, unless the heap is too small for it. */
final class StateLoader {
  private StateLoader() {}

  /**
   * @throws InvariantViolation if the state is damaged or can't be read
   * @throws StorageFailure if the key index does not fit
   */
  static KvStateMachine open(NodeContext node, Participation participation) {
    DamageMark.read(node.storage().state())
        .ifPresent(
            reason -> {
              node.status().reportDamage();
              throw new InvariantViolation(
                  "this replica must not serve: " + reason + " (found before the last start)");
            });
    try {
      Renumbering.carryOut(
          node.storage().state(), ClusterId.formedAtMillis(participation.clusterId()));
      return load(node);
    } catch (CodecException e) {
      throw new InvariantViolation("the stored state can't be read: " + e.getMessage());
    }
  }

  private static KvStateMachine load(NodeContext node) {
    long heap = node.config().admission().heap();
    // Allow the index to use both of its budgets, so that a node with a slightly undersized heap
    // can still delete keys.
    long room = HeapBudget.KEY_INDEX.of(heap) + HeapBudget.KEY_INDEX_COPY.of(heap);
    try {
      return new KvStateMachine(
          node.storage().state(),
          node.formatVersion(),
          node.views(),
          room,
          HeapBudget.RECENT_VALUES.of(heap));
    } catch (IndexTooLargeException e) {
      String advice = HeapBudget.advice(heap, size -> HeapBudget.KEY_INDEX.of(size) >= e.bytes());
      throw new StorageFailure("the stored keys don't fit into memory: " + advice, e);
    }
  }
}
