package synod.api.etcd.rpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import synod.etcd.messages.DeleteRangeRequest;
import synod.etcd.messages.HealthCheckRequest;
import synod.etcd.messages.LeaseKeepAliveRequest;
import synod.etcd.messages.LockRequest;
import synod.etcd.messages.PutRequest;
import synod.etcd.messages.RangeRequest;
import synod.etcd.messages.RequestOp;
import synod.etcd.messages.TxnRequest;
import synod.etcd.messages.WatchRequest;
import synod.model.KeyRange;
import synod.store.log.Descriptions;

/**
 * Passes the keys and sizes of etcd's requests to {@link Descriptions}. No other field is shown.
 */
final class RequestSummary {
  private RequestSummary() {}

  /** Whether clients send such a request by themselves, even while they are idle. */
  static boolean isHeartbeat(Message request) {
    return request instanceof LeaseKeepAliveRequest
        || request instanceof HealthCheckRequest
        || (request instanceof WatchRequest watch && !watch.hasCreateRequest());
  }

  static String of(Message request) {
    if (request instanceof RangeRequest range) {
      return "GET " + keys(range.getKey(), range.getRangeEnd());
    } else if (request instanceof PutRequest put) {
      return Descriptions.put(put.getKey().toByteArray(), put.getValue().size());
    } else if (request instanceof DeleteRangeRequest delete) {
      return "DELETE " + keys(delete.getKey(), delete.getRangeEnd());
    } else if (request instanceof TxnRequest txn) {
      return Descriptions.transaction(
          txn.getSuccessList(), txn.getFailureList(), RequestSummary::step);
    } else if (request instanceof WatchRequest watch) {
      return "WATCH "
          + keys(watch.getCreateRequest().getKey(), watch.getCreateRequest().getRangeEnd());
    } else if (request instanceof LockRequest lock) {
      return "LOCK " + keys(lock.getName(), ByteString.EMPTY);
    }
    return Descriptions.kind(request);
  }

  private static String step(RequestOp operation) {
    return switch (operation.getRequestCase()) {
      case REQUEST_RANGE -> of(operation.getRequestRange());
      case REQUEST_PUT -> of(operation.getRequestPut());
      case REQUEST_DELETE_RANGE -> of(operation.getRequestDeleteRange());
      case REQUEST_TXN -> "TXN";
      case REQUEST_NOT_SET -> "nothing";
    };
  }

  private static String keys(ByteString key, ByteString end) {
    return Descriptions.keys(new KeyRange(key.toByteArray(), end.toByteArray()));
  }
}
