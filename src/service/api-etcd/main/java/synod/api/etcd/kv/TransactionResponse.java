package synod.api.etcd.kv;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import synod.api.etcd.stream.StreamedMessage;
import synod.etcd.messages.DeleteRangeRequest;
import synod.etcd.messages.DeleteRangeResponse;
import synod.etcd.messages.PutRequest;
import synod.etcd.messages.PutResponse;
import synod.etcd.messages.RequestOp;
import synod.etcd.messages.ResponseHeader;
import synod.etcd.messages.ResponseOp;
import synod.etcd.messages.TxnRequest;
import synod.etcd.messages.TxnResponse;
import synod.model.internal.Result;

/**
 * Builds the response to a transaction by following the branches that the transaction took. An
 * instance can be used only once.
 */
final class TransactionResponse {
  private final ResponseHeader header;
  private final ResponseHeader afterChanges;
  private final boolean hasSucceeded;
  private final Iterator<Boolean> succeeded;
  private final Iterator<Integer> deleted;
  private final Iterator<FoundRange> found;

  /**
   * The response header for the next operation. As in etcd, operations that precede the
   * transaction's first write report the revision at which they were read.
   */
  private ResponseHeader revision;

  /**
   * @param found the results of {@link synod.model.internal.TransactionAnalysis#reads}
   */
  TransactionResponse(Result.Transacted outcome, List<FoundRange> found, ResponseHeader header) {
    this.header = header;
    afterChanges = ResponseHeader.newBuilder().setRevision(outcome.revision()).build();
    long before = outcome.changes() == 0 ? outcome.revision() : outcome.revision() - 1;
    revision = ResponseHeader.newBuilder().setRevision(before).build();
    hasSucceeded = outcome.succeeded().get(0);
    succeeded = outcome.succeeded().iterator();
    deleted = outcome.deleted().iterator();
    this.found = found.iterator();
  }

  /** Whether the comparisons of the outermost transaction held. */
  boolean succeeded() {
    return hasSucceeded;
  }

  /** The response to {@code Txn}. */
  StreamedMessage toTransaction(TxnRequest request) {
    return transaction(request, header);
  }

  /** The response to a {@code Put} that ran as the transaction's only operation. */
  StreamedMessage toPut(TxnRequest request) {
    return put(request.getSuccess(0).getRequestPut(), header);
  }

  /** The response to a {@code DeleteRange} that ran as the transaction's only operation. */
  StreamedMessage toDelete(TxnRequest request) {
    return delete(request.getSuccess(0).getRequestDeleteRange(), deleted.next(), header);
  }

  private StreamedMessage transaction(TxnRequest request, ResponseHeader own) {
    boolean holds = succeeded.next();
    List<StreamedMessage> responses = new ArrayList<>();
    for (RequestOp operation : holds ? request.getSuccessList() : request.getFailureList()) {
      responses.add(operation(operation));
    }
    return StreamedMessage.of(TxnResponse.newBuilder().setHeader(own).setSucceeded(holds).build())
        .with(TxnResponse.RESPONSES_FIELD_NUMBER, responses, Function.identity());
  }

  private StreamedMessage operation(RequestOp operation) {
    StreamedMessage response = StreamedMessage.of(ResponseOp.getDefaultInstance());
    return switch (operation.getRequestCase()) {
      case REQUEST_RANGE ->
          response.with(ResponseOp.RESPONSE_RANGE_FIELD_NUMBER, found.next().response(revision));
      case REQUEST_PUT -> {
        revision = afterChanges;
        yield response.with(
            ResponseOp.RESPONSE_PUT_FIELD_NUMBER, put(operation.getRequestPut(), revision));
      }
      case REQUEST_DELETE_RANGE -> {
        int keys = deleted.next();
        revision = keys > 0 ? afterChanges : revision;
        yield response.with(
            ResponseOp.RESPONSE_DELETE_RANGE_FIELD_NUMBER,
            delete(operation.getRequestDeleteRange(), keys, revision));
      }
      case REQUEST_TXN ->
          response.with(
              ResponseOp.RESPONSE_TXN_FIELD_NUMBER,
              transaction(operation.getRequestTxn(), ResponseHeader.getDefaultInstance()));
      case REQUEST_NOT_SET ->
          throw new IllegalStateException("an empty operation is rejected before it is run");
    };
  }

  private StreamedMessage put(PutRequest request, ResponseHeader own) {
    StreamedMessage response = StreamedMessage.of(PutResponse.newBuilder().setHeader(own).build());
    return request.getPrevKv()
        ? found.next().addTo(response, PutResponse.PREV_KV_FIELD_NUMBER)
        : response;
  }

  private StreamedMessage delete(DeleteRangeRequest request, int keys, ResponseHeader own) {
    StreamedMessage response =
        StreamedMessage.of(
            DeleteRangeResponse.newBuilder().setHeader(own).setDeleted(keys).build());
    return request.getPrevKv()
        ? found.next().addTo(response, DeleteRangeResponse.PREV_KVS_FIELD_NUMBER)
        : response;
  }
}
