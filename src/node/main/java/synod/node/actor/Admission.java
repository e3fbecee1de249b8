package synod.node.actor;

import java.util.Optional;
import java.util.stream.Stream;
import synod.model.Reason;
import synod.model.Transaction;
import synod.model.internal.Command;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.config.HeapBudget;
import synod.node.runtime.NodeContext;
import synod.node.status.MemberHeaps;
import synod.store.ReadView;
import synod.store.mvcc.KeySpace;

/**
 * Rejects writes that exceed this node's configured limits or would not fit in the smallest
 * member's heap. The checks run before a write enters the log, because their result may differ
 * between nodes. They do not block.
 */
final class Admission {
  private final NodeContext node;
  private final MemberHeaps heaps;

  Admission(NodeContext node) {
    this.node = node;
    heaps = node.status().load().heaps();
  }

  /** Returns the outcome that rejects an operation, or empty if the operation is admitted. */
  Optional<Outcome> refusal(Operation operation) {
    if (!(operation instanceof Operation.Write write)) {
      return Optional.empty();
    }
    MemberHeaps.Heap smallest = heaps.smallest();
    Command command = write.command().bare();
    // Opening a session may use the reserved part of the memory budget, because a client needs a
    // session to delete keys.
    if (command instanceof Command.OpenSession
        ? heaps.indexBytes() >= HeapBudget.KEY_INDEX.of(smallest.bytes())
        : heaps.isIndexFull() && growsIndex(command)) {
      return Optional.of(
          new Outcome.Refused(
              Reason.QUOTA_EXCEEDED,
              "the key index fills its share of the heap of "
                  + smallest.member()
                  + ": new keys, leases and sessions are refused until keys are deleted and compacted, or"
                  + " that node has a larger heap"));
    }
    return node.config()
        .admission()
        .requests()
        .within(HeapBudget.largestRequest(smallest.bytes()))
        .checkSize(write.command())
        .map(problem -> new Outcome.Refused(Reason.INVALID, problem));
  }

  private boolean growsIndex(Command command) {
    Stream<byte[]> keys = Stream.empty();
    if (command instanceof Command.Put put) {
      keys = Stream.of(put.key());
    } else if (command instanceof Command.Transact transact) {
      keys = putKeys(transact.transaction());
    }
    try (ReadView view = node.views().pin()) {
      KeySpace present = view == null ? null : view.keys();
      return command instanceof Command.GrantLease
          || keys.anyMatch(key -> present == null || present.get(key) == null);
    }
  }

  /** Returns the keys written by puts in any branch of the transaction. */
  private static Stream<byte[]> putKeys(Transaction transaction) {
    return Stream.concat(transaction.success().stream(), transaction.failure().stream())
        .flatMap(
            step -> {
              if (step instanceof Transaction.NestedTransaction nested) {
                return putKeys(nested.transaction());
              }
              return step instanceof Transaction.Put put ? Stream.of(put.key()) : Stream.empty();
            });
  }
}
