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
 * One client in the line for a lock or an election. A line is the keys under a name in the order in
 * which they were created, and the first one has it. Clients form such lines by themselves too, so
 * the keys have the form that they all expect. Belongs to the event loop.
 */
public final class LockCandidate {
  private final KvService keys;
  private final Watching watching;
  private final Answers<?> call;
  private ByteString name;
  private ByteString key;
  private long lease;

  /** The revision that created the key; 0 before that. */
  private long revision;

  /** Whether the key is this call's to delete: an earlier one may have the lock by it. */
  private boolean isWaiting;

  private ResponseHeader header;
  private boolean isGone;

  /** Completes when the predecessor's key is deleted; null before the first wait. */
  private CompletableFuture<Void> awaited;

  /** Makes a call for watches that gives its answers to this node. */
  public interface Watching {
    WatchCall begin(Answers<WatchResponse> answers);
  }

  /**
   * @param call of the client that waits
   */
  LockCandidate(KvService keys, Watching watching, Answers<?> call) {
    this.keys = keys;
    this.watching = watching;
    this.call = call;
  }

  /** All keys in the line of a name. */
  static KeyRange line(ByteString name) {
    return KeyRange.withPrefix(name.concat(ByteString.copyFromUtf8("/")).toByteArray());
  }

  ByteString key() {
    return key;
  }

  long revision() {
    return revision;
  }

  /** Names a revision at which this contender was the first. Clients use it as a fencing token. */
  ResponseHeader header() {
    return header;
  }

  /**
   * Takes the last place of a line, or keeps the one that the lease has in it, and waits until it
   * is the first.
   *
   * @param lease its end gives the place up
   * @param value null to keep the value of a key that exists
   * @param expired what to tell the client if that happens while it waits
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

  /** A transaction with one operation that takes place only while this key is in the line. */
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
    KeyRange line = line(name);
    RangeRequest before =
        RangeRequest.newBuilder()
            .setKey(Conversion.shared(line.key()))
            .setRangeEnd(Conversion.shared(line.end()))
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

  /** Waits until a key is deleted, or maybe was. */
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

  /** Gives the place up if the client has left before it was the first. */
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

  /** Takes the answers to a watch, and waits for the first one with an event or its end. */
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
