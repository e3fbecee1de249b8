package synod.etcd.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.util.Optional;
import java.util.stream.Stream;
import synod.etcd.messages.DeleteRangeRequest;
import synod.etcd.messages.PutRequest;
import synod.etcd.messages.RangeRequest;
import synod.etcd.messages.RequestOp;
import synod.etcd.messages.TxnRequest;
import synod.model.KeyRange;
import synod.server.SlowRequests;

/** Describes a request for the log by its kind and its keys. No other field is shown. */
final class RequestSummary {
  private RequestSummary() {}

  static String of(Message request) {
    // The class name, because loading a message's descriptor is slow.
    String kind = request.getClass().getSimpleName().replaceFirst("Request$", "");
    if (request instanceof RangeRequest range) {
      return kind + keys(range.getKey(), range.getRangeEnd());
    } else if (request instanceof PutRequest put) {
      return kind + keys(put.getKey(), ByteString.EMPTY);
    } else if (request instanceof DeleteRangeRequest delete) {
      return kind + keys(delete.getKey(), delete.getRangeEnd());
    } else if (request instanceof TxnRequest txn) {
      return kind
          + " of "
          + (txn.getCompareCount() + txn.getSuccessCount() + txn.getFailureCount())
          + " comparisons and operations"
          + first(txn).map(first -> ", first " + first).orElse("");
    }
    return kind;
  }

  /** Describes the first operation of a transaction, or else its first comparison. */
  private static Optional<String> first(TxnRequest txn) {
    return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
        .findFirst()
        .flatMap(RequestSummary::operation)
        .or(
            () ->
                txn.getCompareList().stream()
                    .findFirst()
                    .map(compare -> "Compare" + keys(compare.getKey(), compare.getRangeEnd())));
  }

  private static Optional<String> operation(RequestOp operation) {
    return switch (operation.getRequestCase()) {
      case REQUEST_RANGE -> Optional.of(of(operation.getRequestRange()));
      case REQUEST_PUT -> Optional.of(of(operation.getRequestPut()));
      case REQUEST_DELETE_RANGE -> Optional.of(of(operation.getRequestDeleteRange()));
      case REQUEST_TXN -> first(operation.getRequestTxn());
      case REQUEST_NOT_SET -> Optional.empty();
    };
  }

  private static String keys(ByteString key, ByteString end) {
    return " of " + SlowRequests.keys(new KeyRange(key.toByteArray(), end.toByteArray()));
  }
}
