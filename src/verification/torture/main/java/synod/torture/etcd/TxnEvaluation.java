package synod.torture.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.DeleteRangeResponse;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.PutResponse;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RangeResponse;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.ResponseOp;
import io.etcd.jetcd.api.TxnRequest;
import io.etcd.jetcd.api.TxnResponse;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/**
 * Computes the response and the events that etcd produces for a transaction at a given revision.
 * Supports the options that {@link RandomRequests} uses, and does not modify the model.
 */
final class TxnEvaluation {
  private final RevisionModel model;
  private final long base;
  private final List<Event> events = new ArrayList<>();
  private final TxnResponse response;

  /** Evaluates a transaction that starts when the store is at revision {@code base}. */
  TxnEvaluation(RevisionModel model, long base, TxnRequest request) {
    this.model = model;
    this.base = base;
    response = transact(request);
  }

  TxnResponse response() {
    return response;
  }

  List<Event> events() {
    return events;
  }

  private TxnResponse transact(TxnRequest request) {
    boolean holds = request.getCompareList().stream().allMatch(this::holds);
    TxnResponse.Builder answer =
        TxnResponse.newBuilder().setHeader(Transactions.header(0)).setSucceeded(holds);
    for (RequestOp op : holds ? request.getSuccessList() : request.getFailureList()) {
      ResponseOp.Builder result = ResponseOp.newBuilder();
      answer.addResponses(
          switch (op.getRequestCase()) {
            case REQUEST_RANGE -> result.setResponseRange(range(op.getRequestRange()));
            case REQUEST_PUT -> result.setResponsePut(put(op.getRequestPut()));
            case REQUEST_DELETE_RANGE ->
                result.setResponseDeleteRange(delete(op.getRequestDeleteRange()));
            default -> result.setResponseTxn(transact(op.getRequestTxn()));
          });
    }
    return answer.build();
  }

  /**
   * Evaluates a comparison. All comparisons, including those in nested transactions, see the state
   * before the outermost transaction.
   */
  private boolean holds(Compare guard) {
    Collection<KeyValue> found = model.range(guard.getKey(), guard.getRangeEnd(), base).values();
    return found.isEmpty()
        ? guard.getTarget() != Compare.CompareTarget.VALUE
            && holds(guard, KeyValue.getDefaultInstance())
        : found.stream().allMatch(kv -> holds(guard, kv));
  }

  private static boolean holds(Compare guard, KeyValue kv) {
    int order =
        switch (guard.getTarget()) {
          case VERSION -> Long.compare(kv.getVersion(), guard.getVersion());
          case CREATE -> Long.compare(kv.getCreateRevision(), guard.getCreateRevision());
          case MOD -> Long.compare(kv.getModRevision(), guard.getModRevision());
          default -> RevisionModel.KEY_ORDER.compare(kv.getValue(), guard.getValue());
        };
    return switch (guard.getResult()) {
      case EQUAL -> order == 0;
      case GREATER -> order > 0;
      case LESS -> order < 0;
      default -> order != 0;
    };
  }

  private RangeResponse.Builder range(RangeRequest request) {
    Collection<KeyValue> found =
        request.getRevision() > 0
            ? model.range(request.getKey(), request.getRangeEnd(), request.getRevision()).values()
            : current(request.getKey(), request.getRangeEnd());
    RangeResponse.Builder answer =
        RangeResponse.newBuilder().setHeader(header()).setCount(found.size());
    if (!request.getCountOnly()) {
      long limit = request.getLimit() > 0 ? request.getLimit() : Long.MAX_VALUE;
      answer.setMore(found.size() > limit);
      found.stream()
          .limit(limit)
          .forEach(
              kv ->
                  answer.addKvs(request.getKeysOnly() ? kv.toBuilder().clearValue().build() : kv));
    }
    return answer;
  }

  private PutResponse.Builder put(PutRequest request) {
    PutResponse.Builder answer = PutResponse.newBuilder();
    KeyValue.Builder kv =
        KeyValue.newBuilder()
            .setKey(request.getKey())
            .setValue(request.getValue())
            .setLease(request.getLease())
            .setModRevision(base + 1)
            .setCreateRevision(base + 1)
            .setVersion(1);
    for (KeyValue previous : current(request.getKey(), ByteString.EMPTY)) {
      kv.setCreateRevision(previous.getCreateRevision()).setVersion(previous.getVersion() + 1);
      if (request.getPrevKv()) {
        answer.setPrevKv(previous);
      }
    }
    events.add(Event.newBuilder().setKv(kv).build());
    return answer.setHeader(header());
  }

  private DeleteRangeResponse.Builder delete(DeleteRangeRequest request) {
    Collection<KeyValue> found = current(request.getKey(), request.getRangeEnd());
    found.forEach(kv -> events.add(RevisionModel.deletion(kv.getKey(), base + 1)));
    return DeleteRangeResponse.newBuilder()
        .setHeader(header())
        .setDeleted(found.size())
        .addAllPrevKvs(request.getPrevKv() ? found : List.of());
  }

  /**
   * Returns the key-value pairs in a range, including the changes that the transaction has made so
   * far.
   */
  private Collection<KeyValue> current(ByteString key, ByteString end) {
    Map<ByteString, KeyValue> found = model.range(key, end, base);
    for (Event event : events) {
      KeyValue kv = event.getKv();
      if (event.getType() == Event.EventType.DELETE) {
        found.remove(kv.getKey());
      } else if (RevisionModel.contains(key, end, kv.getKey())) {
        found.put(kv.getKey(), kv);
      }
    }
    return found.values();
  }

  private ResponseHeader header() {
    return Transactions.header(events.isEmpty() ? base : base + 1);
  }
}
