package synod.torture.etcd;

import com.google.protobuf.Message;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts put, delete and range requests to transactions, so that one set of rules covers all four
 * request types.
 */
final class Transactions {
  private Transactions() {}

  /** Returns the equivalent transaction, or null if the request does not access keys. */
  static @Nullable TxnRequest request(Message request) {
    RequestOp.Builder only = RequestOp.newBuilder();
    if (request instanceof RangeRequest range) {
      only.setRequestRange(range);
    } else if (request instanceof PutRequest put) {
      only.setRequestPut(put);
    } else if (request instanceof DeleteRangeRequest delete) {
      only.setRequestDeleteRange(delete);
    } else {
      return request instanceof TxnRequest transaction ? transaction : null;
    }
    return TxnRequest.newBuilder().addSuccess(only).build();
  }

  /**
   * Converts a response to the equivalent transaction response, whose top-level header is empty.
   */
  static TxnResponse response(Message response) {
    ResponseHeader header = header(Observation.revision(response));
    ResponseOp.Builder only = ResponseOp.newBuilder();
    if (response instanceof RangeResponse range) {
      only.setResponseRange(range.toBuilder().setHeader(header));
    } else if (response instanceof PutResponse put) {
      only.setResponsePut(put.toBuilder().setHeader(header));
    } else if (response instanceof DeleteRangeResponse delete) {
      only.setResponseDeleteRange(delete.toBuilder().setHeader(header));
    } else {
      return ((TxnResponse) response).toBuilder().setHeader(header(0)).build();
    }
    return TxnResponse.newBuilder()
        .setHeader(header(0))
        .setSucceeded(true)
        .addResponses(only)
        .build();
  }

  static ResponseHeader header(long revision) {
    return ResponseHeader.newBuilder().setRevision(revision).build();
  }

  /**
   * Returns the operations of a transaction's success and failure branches, including the
   * operations of nested transactions.
   */
  static Stream<RequestOp> operations(TxnRequest request) {
    return Stream.concat(request.getSuccessList().stream(), request.getFailureList().stream())
        .flatMap(op -> op.hasRequestTxn() ? operations(op.getRequestTxn()) : Stream.of(op));
  }

  /** Returns whether the response shows that a key was changed. */
  static boolean changed(TxnResponse response) {
    return response.getResponsesList().stream()
        .anyMatch(
            op ->
                op.hasResponsePut()
                    || op.getResponseDeleteRange().getDeleted() > 0
                    || (op.hasResponseTxn() && changed(op.getResponseTxn())));
  }
}
