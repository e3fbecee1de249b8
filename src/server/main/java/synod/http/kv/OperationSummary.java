package synod.http.kv;

import java.util.Optional;
import java.util.stream.Stream;
import synod.model.KeyRange;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.internal.Transaction;
import synod.model.request.Operation;
import synod.server.SlowRequests;

/** Describes an operation of a batch for the log by its kind and its keys. */
final class OperationSummary {
  private OperationSummary() {}

  static String of(Operation operation) {
    Object content =
        operation instanceof Operation.Write write
            ? write.command()
            : ((Operation.Read) operation).query();
    return content.getClass().getSimpleName()
        + keys(content).map(keys -> " of " + SlowRequests.keys(keys)).orElse("");
  }

  /** The keys of a command, a query or a step. For a transaction, those of its first step. */
  private static Optional<KeyRange> keys(Object content) {
    if (content instanceof Command.Put put) {
      return Optional.of(KeyRange.of(put.key()));
    } else if (content instanceof Command.Delete delete) {
      return Optional.of(KeyRange.of(delete.key()));
    } else if (content instanceof Query.Get get) {
      return Optional.of(KeyRange.of(get.key()));
    } else if (content instanceof Query.Range range) {
      return Optional.of(range.selection().range());
    } else if (content instanceof Transaction.Put put) {
      return Optional.of(KeyRange.of(put.key()));
    } else if (content instanceof Transaction.Delete delete) {
      return Optional.of(delete.range());
    } else if (content instanceof Transaction.Read read) {
      return Optional.of(read.selection().range());
    } else if (content instanceof Command.Transact transact) {
      Transaction transaction = transact.transaction();
      return Stream.concat(transaction.success().stream(), transaction.failure().stream())
          .findFirst()
          .flatMap(OperationSummary::keys);
    }
    return Optional.empty();
  }
}
