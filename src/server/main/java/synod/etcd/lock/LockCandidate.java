package synod.etcd.lock;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import synod.etcd.kv.Conversion;
import synod.etcd.kv.KvService;
import synod.etcd.messages.Compare;
import synod.etcd.messages.DeleteRangeRequest;
import synod.etcd.messages.KeyValue;
import synod.etcd.messages.PutRequest;
import synod.etcd.messages.RangeRequest;
import synod.etcd.messages.RequestOp;
import synod.etcd.messages.ResponseHeader;
import synod.etcd.messages.TxnRequest;
import synod.etcd.messages.TxnResponse;
import synod.etcd.messages.WatchCreateRequest;
import synod.etcd.messages.WatchCreateRequest.FilterType;
import synod.etcd.messages.WatchRequest;
import synod.etcd.messages.WatchResponse;
import synod.etcd.rpc.Answers;
import synod.etcd.rpc.EtcdError;
import synod.etcd.rpc.Method.Answer;
import synod.etcd.watch.WatchCall;
import synod.model.KeyRange;
import synod.model.Principal;
import synod.server.MemoryBudget;

/**
 * One client in the queue for a lock or an election. The queue consists of the keys under a name,
 * in creation order; the owner of the first key holds the lock or leads. Client libraries also
 * implement this queue themselves, so the keys have the format that they expect. Confined to the
 * event loop.
 */
public final class LockCandidate {
  private final KvService keys;
  private final Watching watching;
  private final Answers<?> call;
  private ByteString name;
  private ByteString key;
  private long lease;

  /** The revision that created the key; 0 until the key exists. */
  private long revision;

  /**
   * Whether this call should delete the key if the client disconnects. False while an earlier call
   * might hold the lock with the same key.
   */
  private boolean isWaiting;

  private ResponseHeader header;
  private boolean isGone;

  /** Completes when the predecessor's key is deleted; null before the first wait. */
  private CompletableFuture<Void> awaited;

  /** Creates an internal watch call, whose responses go to the given receiver. */
  public interface Watching {
    WatchCall begin(Answers<WatchResponse> answers);
  }

  /**
   * @param call the call of the waiting client
   */
  LockCandidate(KvService keys, Watching watching, Answers<?> call) {
    this.keys = keys;
    this.watching = watching;
    this.call = call;
  }

  /** The range of all keys in the queue with this name. */
  static KeyRange queue(ByteString name) {
    return KeyRange.withPrefix(name.concat(ByteString.copyFromUtf8("/")).toByteArray());
  }

  ByteString key() {
    return key;
  }

  long revision() {
    return revision;
  }

  /** A header with a revision at which this candidate was first. Clients use it for fencing. */
  ResponseHeader header() {
    return header;
  }

  /**
   * Joins the queue, or keeps the position that the lease already has in it, and waits until this
   * candidate is first.
   *
   * @param lease the lease of the key; the candidate leaves the queue when the lease ends
   * @param value the key's value; null to keep the value of an existing key
   * @param expired the error to report if the key is deleted during the wait
   */
  CompletionStage<LockCandidate> enter(
      ByteString name, long lease, ByteString value, EtcdError expired) {
    this.name = name;
    this.lease = lease;
    key = name.concat(ByteString.copyFrom("/" + Long.toHexString(lease), US_ASCII));
    TxnRequest enter =
        TxnRequest.newBuilder()
            .addCompare(created(key, 0))
            .addSuccess(put(key, value == null ? ByteString.EMPTY : value, lease))
            .addFailure(
                RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)))
            .build();
    return keys.transact(enter, call)
        .thenApply(LockCandidate::read)
        .thenCompose(
            entered -> {
              if (entered.getSucceeded()) {
                revision = entered.getHeader().getRevision();
                isWaiting = true;
                return CompletableFuture.completedFuture(null);
              }
              KeyValue present = entered.getResponses(0).getResponseRange().getKvs(0);
              revision = present.getCreateRevision();
              return value == null || present.getValue().equals(value)
                  ? CompletableFuture.completedFuture(null)
                  : keys.transact(change(put(key, value, lease)), call)
                      .thenApply(LockCandidate::read);
            })
        .thenCompose(
            there -> {
              leaveIfGone();
              return awaitFirst(expired);
            });
  }

  /** A transaction that runs the operation only if this candidate is still in the queue. */
  private TxnRequest change(RequestOp operation) {
    return ifCreated(key, revision, operation);
  }

  static TxnRequest ifCreated(ByteString key, long revision, RequestOp operation) {
    return TxnRequest.newBuilder().addCompare(created(key, revision)).addSuccess(operation).build();
  }

  static RequestOp put(ByteString key, ByteString value, long lease) {
    return RequestOp.newBuilder()
        .setRequestPut(PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease))
        .build();
  }

  public static RequestOp delete(ByteString key) {
    return RequestOp.newBuilder()
        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key))
        .build();
  }

  private static Compare created(ByteString key, long revision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(Compare.CompareTarget.CREATE)
        .setResult(Compare.CompareResult.EQUAL)
        .setCreateRevision(revision)
        .build();
  }

  private static TxnResponse read(Answer<TxnResponse> answer) {
    ElectionService.release(answer);
    return answer.message();
  }

  private CompletionStage<LockCandidate> awaitFirst(EtcdError expired) {
    KeyRange queue = queue(name);
    RangeRequest before =
        RangeRequest.newBuilder()
            .setKey(Conversion.shared(queue.key()))
            .setRangeEnd(Conversion.shared(queue.end()))
            .setMaxCreateRevision(revision - 1)
            .setSortTarget(RangeRequest.SortTarget.CREATE)
            .setSortOrder(RangeRequest.SortOrder.DESCEND)
            .setLimit(1)
            .build();
    TxnRequest look =
        TxnRequest.newBuilder()
            .addCompare(created(key, revision))
            .addSuccess(RequestOp.newBuilder().setRequestRange(before))
            .build();
    return keys.transact(look, call)
        .thenApply(LockCandidate::read)
        .thenCompose(
            seen -> {
              if (!seen.getSucceeded()) {
                throw expired;
              }
              if (seen.getResponses(0).getResponseRange().getKvsCount() == 0) {
                isWaiting = false;
                header = seen.getHeader();
                return CompletableFuture.completedFuture(this);
              }
              isWaiting = true;
              leaveIfGone();
              ByteString other = seen.getResponses(0).getResponseRange().getKvs(0).getKey();
              return awaitDelete(other, seen.getHeader().getRevision() + 1)
                  .thenCompose(gone -> awaitFirst(expired));
            });
  }

  /** Waits until a key is deleted. Also completes if the watch ends, so the caller must recheck. */
  private CompletionStage<Void> awaitDelete(ByteString other, long from) {
    CompletableFuture<Void> deleted = new CompletableFuture<>();
    if (isGone) {
      return CompletableFuture.failedFuture(EtcdError.STOPPED);
    }
    awaited = deleted;
    WatchCall watch = watching.begin(new Deletion(deleted, call));
    watch
        .take(
            WatchRequest.newBuilder()
                .setCreateRequest(
                    WatchCreateRequest.newBuilder()
                        .setKey(other)
                        .setStartRevision(from)
                        .addFilters(FilterType.NOPUT))
                .build())
        .whenComplete(
            (begun, failure) -> {
              if (failure != null) {
                deleted.completeExceptionally(failure);
              }
            });
    return deleted.whenComplete((done, failure) -> watch.close());
  }

  /** Leaves the queue if the client disconnected before it became first. */
  void close() {
    isGone = true;
    if (awaited != null) {
      awaited.completeExceptionally(EtcdError.STOPPED);
    }
    leaveIfGone();
  }

  private void leaveIfGone() {
    if (isGone && isWaiting) {
      isWaiting = false;
      keys.transactAlone(change(delete(key)));
    }
  }

  /** Receives the responses of a watch, and completes on the first event or when the watch ends. */
  private record Deletion(CompletableFuture<Void> deleted, Answers<?> call)
      implements Answers<WatchResponse> {
    @Override
    public CompletionStage<Void> send(WatchResponse answer, MemoryBudget.Reservation memory) {
      if (memory != null) {
        memory.release();
      }
      if (answer.getCancelReason().equals(EtcdError.TOO_MANY_REQUESTS.getMessage())) {
        deleted.completeExceptionally(EtcdError.TOO_MANY_REQUESTS);
      } else if (answer.getEventsCount() > 0 || answer.getCanceled()) {
        deleted.complete(null);
      }
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public void end(WatchResponse last, MemoryBudget.Reservation memory) {
      send(last, memory);
    }

    @Override
    public void end() {
      deleted.complete(null);
    }

    @Override
    public void fail(Throwable failure) {
      deleted.completeExceptionally(failure);
    }

    @Override
    public boolean isOver() {
      return deleted.isDone() || call.isOver();
    }

    @Override
    public Duration timeout() {
      return call.timeout();
    }

    @Override
    public Principal principal() {
      return call.principal();
    }

    @Override
    public String client() {
      return call.client();
    }
  }
}
