package synod.api.etcd.kv;

import java.util.List;
import synod.model.internal.Result;
import synod.model.internal.Transaction;

/**
 * The refusal of a writing transaction that reads the current revision after its compaction. etcd
 * allows that read. The log's rule cannot change within a feature level, so the transaction is
 * submitted once more without the revision. That changes no write, because a read's keys come from
 * a view afterwards, for which the original transaction still names the revision.
 */
final class CompactedPresent extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final long revision;

  private CompactedPresent(long revision) {
    super(null, null, false, false);
    this.revision = revision;
  }

  /** Throws if the result is this refusal, and otherwise returns the result. */
  static Result check(Result result) {
    if (result instanceof Result.Unreadable(long requested, long current) && requested == current) {
      throw new CompactedPresent(current);
    }
    return result;
  }

  /** Returns the transaction, in which no read names the refused revision. */
  Transaction withoutRevision(Transaction transaction) {
    return new Transaction(
        transaction.comparisons(),
        withoutRevision(transaction.success()),
        withoutRevision(transaction.failure()));
  }

  private List<Transaction.Step> withoutRevision(List<Transaction.Step> steps) {
    return steps.stream().map(this::withoutRevision).toList();
  }

  private Transaction.Step withoutRevision(Transaction.Step step) {
    return switch (step) {
      case Transaction.Read read when read.revision() == revision ->
          new Transaction.Read(read.selection(), 0);
      case Transaction.NestedTransaction nested ->
          new Transaction.NestedTransaction(withoutRevision(nested.transaction()));
      default -> step;
    };
  }
}
