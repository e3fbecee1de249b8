package synod.api.etcd.kv;

import java.util.List;
import java.util.stream.Stream;
import synod.api.etcd.rpc.EtcdError;
import synod.etcd.messages.Compare;
import synod.etcd.messages.DeleteRangeRequest;
import synod.etcd.messages.PutRequest;
import synod.etcd.messages.RangeRequest;
import synod.etcd.messages.RequestOp;
import synod.etcd.messages.TxnRequest;
import synod.model.KeyRange;
import synod.model.internal.RequestLimits;
import synod.model.internal.Result;
import synod.model.internal.Transaction;
import synod.model.internal.Transaction.CompareTarget;
import synod.model.internal.Transaction.NestedTransaction;
import synod.model.internal.TransactionAnalysis;

/**
 * An etcd transaction request together with the equivalent store transaction. Each operation
 * becomes one step, in the same order, so that the outcome can be converted to etcd's response.
 */
final class TransactionRequest {
  private static final byte[] NO_VALUE = {};

  private final TxnRequest request;
  private final Transaction transaction;

  /**
   * @throws EtcdError if the request is invalid regardless of the store's contents
   */
  TransactionRequest(TxnRequest request, RequestLimits limits) {
    this.request = request;
    transaction = transaction(request, limits.maxOperations());
    if (transaction.size() > limits.maxSteps()) {
      throw EtcdError.TOO_MANY_OPERATIONS;
    }
    if (TransactionAnalysis.changesKeyTwice(transaction)) {
      throw EtcdError.DUPLICATE_KEY;
    }
  }

  Transaction transaction() {
    return transaction;
  }

  /** Whether the transaction has operations, and all of them are serializable range reads. */
  boolean isSerializable() {
    return operations().findAny().isPresent()
        && operations().allMatch(operation -> operation.getRequestRange().getSerializable());
  }

  private Stream<RequestOp> operations() {
    return Stream.concat(request.getSuccessList().stream(), request.getFailureList().stream());
  }

  /**
   * @param max maximum number of comparisons, and of operations in each branch
   */
  private static Transaction transaction(TxnRequest request, int max) {
    int most =
        Math.max(
            request.getCompareCount(),
            Math.max(request.getSuccessCount(), request.getFailureCount()));
    if (most > max) {
      throw EtcdError.TOO_MANY_OPERATIONS;
    }
    return new Transaction(
        request.getCompareList().stream().map(TransactionRequest::comparison).toList(),
        steps(request.getSuccessList(), max - most),
        steps(request.getFailureList(), max - most));
  }

  // Comparisons

  private static Transaction.Comparison comparison(Compare compare) {
    KeyRange range = Conversion.range(compare.getKey(), compare.getRangeEnd());
    Transaction.Relation relation = relation(compare.getResult());
    return switch (compare.getTarget()) {
      case VERSION -> number(range, CompareTarget.VERSION, relation, compare.getVersion());
      case CREATE ->
          number(range, CompareTarget.CREATE_REVISION, relation, compare.getCreateRevision());
      case MOD -> number(range, CompareTarget.MOD_REVISION, relation, compare.getModRevision());
      case VALUE ->
          new Transaction.Comparison(
              range, CompareTarget.VALUE, relation, 0, compare.getValue().toByteArray());
      case LEASE -> number(range, CompareTarget.LEASE, relation, compare.getLease());
      case UNRECOGNIZED -> throw unknown("target");
    };
  }

  private static Transaction.Comparison number(
      KeyRange range, CompareTarget target, Transaction.Relation relation, long number) {
    return new Transaction.Comparison(range, target, relation, number, NO_VALUE);
  }

  private static Transaction.Relation relation(Compare.CompareResult result) {
    return switch (result) {
      case EQUAL -> Transaction.Relation.EQUAL;
      case GREATER -> Transaction.Relation.GREATER;
      case LESS -> Transaction.Relation.LESS;
      case NOT_EQUAL -> Transaction.Relation.NOT_EQUAL;
      case UNRECOGNIZED -> throw unknown("result");
    };
  }

  private static EtcdError unknown(String what) {
    return EtcdError.of(EtcdError.Code.INVALID_ARGUMENT, "unknown " + what + " of a comparison");
  }

  // Operations

  private static List<Transaction.Step> steps(List<RequestOp> operations, int maxNested) {
    return operations.stream().map(operation -> step(operation, maxNested)).toList();
  }

  private static Transaction.Step step(RequestOp operation, int maxNested) {
    return switch (operation.getRequestCase()) {
      case REQUEST_RANGE -> {
        RangeRequest range = operation.getRequestRange();
        yield new Transaction.Read(Conversion.selection(range), Math.max(0, range.getRevision()));
      }
      case REQUEST_PUT -> put(operation.getRequestPut());
      case REQUEST_DELETE_RANGE -> {
        DeleteRangeRequest delete = operation.getRequestDeleteRange();
        yield new Transaction.Delete(
            Conversion.range(delete.getKey(), delete.getRangeEnd()), delete.getPrevKv());
      }
      case REQUEST_TXN -> new NestedTransaction(transaction(operation.getRequestTxn(), maxNested));
      case REQUEST_NOT_SET -> throw EtcdError.KEY_NOT_FOUND;
    };
  }

  /**
   * @throws EtcdError if the request is invalid regardless of the store's contents
   */
  static Transaction.Put put(PutRequest put) {
    if (put.getKey().isEmpty()) {
      throw EtcdError.KEY_MISSING;
    }
    if (put.getIgnoreValue() && !put.getValue().isEmpty()) {
      throw EtcdError.VALUE_GIVEN;
    }
    if (put.getIgnoreLease() && put.getLease() != 0) {
      throw EtcdError.LEASE_GIVEN;
    }
    if (put.getLease() < 0) {
      throw EtcdError.LEASE_NOT_FOUND;
    }
    return new Transaction.Put(
        put.getKey().toByteArray(),
        put.getValue().toByteArray(),
        put.getIgnoreValue(),
        put.getIgnoreLease() ? Transaction.Put.KEEP_LEASE : put.getLease(),
        put.getPrevKv());
  }

  // Responses

  /**
   * Returns the result of an executed transaction.
   *
   * @throws EtcdError if the transaction was not executed
   */
  Result.Transacted outcome(Result result) {
    if (result instanceof Result.Transacted outcome) {
      return outcome;
    }
    if (result instanceof Result.Unreadable unreadable) {
      throw unreadable.requested() > unreadable.revision() ? EtcdError.FUTURE : EtcdError.COMPACTED;
    }
    throw result instanceof Result.NotFound
        ? EtcdError.KEY_NOT_FOUND
        : EtcdErrorMapper.error(result);
  }
}
