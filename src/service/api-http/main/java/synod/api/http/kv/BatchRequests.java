package synod.api.http.kv;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import synod.api.http.io.Bodies;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.internal.Transaction;
import synod.model.internal.TransactionAnalysis;
import synod.model.request.ClientCodec;
import synod.model.request.Operation;
import synod.model.request.Request;

/** Says what kind of work the requests of a batch are, and how much memory they need. */
final class BatchRequests {

  /** Approximate memory for a request in progress and its small reply. */
  private static final int REQUEST_MEMORY = 1024;

  private BatchRequests() {}

  static boolean areRenewals(List<Request> requests) {
    return requests.stream()
        .allMatch(
            each ->
                each.operation() instanceof Operation.Write write
                    && write.command() instanceof Command.RenewLeases);
  }

  static boolean isWrite(Request each) {
    return each.operation() instanceof Operation.Write && readOnly(each) == null;
  }

  /**
   * Returns the request's transaction if it is served as a read; otherwise null. A client takes an
   * answer in its session as proof that the session was renewed, which only the log can do.
   */
  static Command.@Nullable Transact readOnly(Request each) {
    return each.session() == null
            && each.operation() instanceof Operation.Write write
            && write.command() instanceof Command.Transact transact
            && TransactionAnalysis.isReadOnly(transact.transaction())
        ? transact
        : null;
  }

  /** The client's watches are stale reads that wait for the next revision. */
  static boolean isWatch(Operation operation) {
    return operation instanceof Operation.StaleRead stale && stale.minRevision() > 0;
  }

  /** The memory of a batch's watches, or of its other requests. */
  static long memory(List<Request> requests, boolean ofWatches) {
    return requests.stream()
        .filter(each -> isWatch(each.operation()) == ofWatches)
        .mapToLong(
            each ->
                REQUEST_MEMORY
                    + ClientCodec.parts(each.operation()) * Bodies.STEP_MEMORY
                    + (reading(each) == null ? 0 : BatchTransactions.SMALL_BYTES))
        .sum();
  }

  /** Returns the request's transaction if its reply may contain keys; otherwise null. */
  static @Nullable Transaction reading(Request each) {
    return each.operation() instanceof Operation.Write write
            && write.command() instanceof Command.Transact transact
            && TransactionAnalysis.mayRead(transact.transaction())
        ? transact.transaction()
        : null;
  }

  static boolean isShort(@Nullable Query query) {
    return query instanceof Query.Get
        || query instanceof Query.Revisions
        || query instanceof Query.Range range && range.selection().range().isOneKey();
  }

  static @Nullable Query query(Operation operation) {
    return operation instanceof Operation.Read read ? read.query() : null;
  }

  static Duration timeout(Request request, Duration maximum) {
    return Duration.ofMillis(Math.max(1, Math.min(request.timeoutMillis(), maximum.toMillis())));
  }
}
