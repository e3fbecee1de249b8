package synod.api.etcd.lock;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.ByteString;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.api.etcd.kv.Conversion;
import synod.api.etcd.kv.KvService;
import synod.api.etcd.rpc.CallHandler;
import synod.api.etcd.rpc.EtcdError;
import synod.api.etcd.rpc.Method.ReservedResponse;
import synod.api.etcd.rpc.RpcResponder;
import synod.etcd.messages.Compare;
import synod.etcd.messages.DeleteRangeRequest;
import synod.etcd.messages.LeaderKey;
import synod.etcd.messages.PutRequest;
import synod.etcd.messages.RangeRequest;
import synod.etcd.messages.RequestOp;
import synod.etcd.messages.ResponseHeader;
import synod.etcd.messages.TxnRequest;
import synod.etcd.messages.TxnResponse;
import synod.etcd.messages.WatchCreateRequest;
import synod.etcd.messages.WatchCreateRequest.FilterType;
import synod.model.KeyRange;

/**
 * One client in the queue for a lock or an election. The queue consists of the keys under the
 * lock's name, in creation order. The owner of the first key holds the lock or is the leader.
 * Client libraries also implement this queue themselves, so the keys use the same format as theirs.
 * Confined to the event loop.
 *
 * <p>Calls with the same lease share a key, and the cleanup of an abandoned call may be applied
 * much later. Invariant: a cleanup never deletes a key with which any call has been granted the
 * lock. A cleanup deletes only the version that its own call wrote, and a call succeeds only if its
 * own version was current while the key was first. A call that writes the key after that finds no
 * predecessor, and so never cleans up.
 */
final class LockCandidate {
  private final KvService keys;
  private final LockService locks;
  private final RpcResponder<?> call;
  private final EtcdError expired;
  private ByteString name = ByteString.EMPTY;
  private ByteString key = ByteString.EMPTY;
  private long lease;

  /** The revision that created the key; 0 until the key exists. */
  private long revision;

  /** The revision at which this call last wrote the key. */
  private long ownWrite;

  /** Whether the key has been changed or deleted since this call joined the queue. */
  private boolean isSuperseded;

  /**
   * Whether this call should delete its queue key if the client disconnects. False while an earlier
   * call might hold the lock with the same key.
   */
  private boolean isWaiting;

  private boolean isGone;

  /** Whether the key's deletion has been submitted, so that no read of the queue matters. */
  private boolean hasLeft;

  /** The deletion of the key. The call counts against the memory limits until it completes. */
  private CompletionStage<Void> leaving = CallHandler.DONE;

  /** Completes when the predecessor's key or this key is deleted; null before the first wait. */
  private @Nullable CompletableFuture<Void> awaited;

  /**
   * @param call the call of the waiting client
   * @param expired the error to report if the key is deleted during the wait
   */
  LockCandidate(LockService locks, RpcResponder<?> call, EtcdError expired) {
    this.locks = locks;
    this.keys = locks.keys();
    this.call = call;
    this.expired = expired;
  }

  /**
   * Builds a request for the oldest key in the named queue. The request's range covers the whole
   * queue.
   */
  static RangeRequest.Builder firstOf(ByteString name) {
    KeyRange queue = KeyRange.withPrefix(name.concat(ByteString.copyFromUtf8("/")).toByteArray());
    return RangeRequest.newBuilder()
        .setKey(Conversion.shared(queue.key()))
        .setRangeEnd(Conversion.shared(queue.end()))
        .setSortTarget(RangeRequest.SortTarget.CREATE)
        .setLimit(1);
  }

  ByteString key() {
    return key;
  }

  LeaderKey asLeader() {
    return LeaderKey.newBuilder()
        .setName(name)
        .setKey(key)
        .setRev(revision)
        .setLease(lease)
        .build();
  }

  /**
   * Handles the call's request, and leaves the queue if the call ends while the candidate waits.
   */
  <Q> CallHandler<Q> handling(Function<Q, CompletionStage<Void>> handler) {
    return new CallHandler<>() {
      @Override
      public CompletionStage<Void> accept(Q request) {
        CompletionStage<Void> handled = handler.apply(request);
        return handled
            .exceptionally(failure -> null)
            .thenCompose(over -> leaving)
            .thenCompose(left -> handled);
      }

      @Override
      public boolean awaitsChanges() {
        return true;
      }

      @Override
      public CompletionStage<?> background() {
        return leaving;
      }

      @Override
      public void close() {
        isGone = true;
        if (awaited != null) {
          awaited.completeExceptionally(EtcdError.STOPPED);
        }
        leaveIfGone();
      }
    };
  }

  /**
   * Joins the queue and waits until this candidate is first. If the lease already has a position in
   * the queue, that position is kept.
   *
   * @param givenLease the lease to attach the key to, or 0 for a new lease; the candidate leaves
   *     the queue when the lease ends
   * @param value the key's value; null to keep the value of an existing key
   * @return a header with a revision at which this candidate was first; clients use the revision
   *     for fencing
   */
  CompletionStage<ResponseHeader> enter(
      ByteString name, long givenLease, @Nullable ByteString value) {
    this.name = name;
    return locks
        .leaseOf(givenLease, call)
        .thenCompose(id -> putKey(id, value))
        .thenCompose(
            written -> {
              leaveIfGone();
              CompletableFuture<ResponseHeader> first = new CompletableFuture<>();
              awaitFirst(first, () -> findPredecessorAfter(written.getHeader().getRevision()));
              return first;
            });
  }

  private CompletionStage<TxnResponse> putKey(long lease, @Nullable ByteString value) {
    this.lease = lease;
    key = name.concat(ByteString.copyFrom("/" + Long.toHexString(lease), US_ASCII));
    TxnRequest enter =
        TxnRequest.newBuilder()
            .addCompare(created(key, 0))
            .addSuccess(put(key, value == null ? ByteString.EMPTY : value, lease))
            .addFailure(
                RequestOp.newBuilder().setRequestRange(RangeRequest.newBuilder().setKey(key)))
            .build();
    return transact(enter)
        .thenCompose(
            entered -> {
              if (entered.getSucceeded()) {
                revision = entered.getHeader().getRevision();
                ownWrite = revision;
                isWaiting = true;
                return CompletableFuture.completedFuture(entered);
              }
              revision = entered.getResponses(0).getResponseRange().getKvs(0).getCreateRevision();
              // If an earlier call's cleanup deletes the key first, this call joins the queue
              // again.
              return rewrite(value)
                  .thenCompose(
                      adopted ->
                          adopted.getSucceeded()
                              ? CompletableFuture.completedFuture(adopted)
                              : putKey(lease, value));
            });
  }

  /**
   * Writes the key again if it is still in the queue, so that the pending cleanups of other calls
   * have no effect.
   *
   * @param value null to keep the value
   */
  private CompletionStage<TxnResponse> rewrite(@Nullable ByteString value) {
    if (isGone) {
      // An abandoned call must not take the key over from its own retry.
      return CompletableFuture.failedFuture(EtcdError.STOPPED);
    }
    return transact(ifCreated(key, revision, put(key, value, lease)))
        .thenApply(
            response -> {
              if (response.getSucceeded()) {
                ownWrite = response.getHeader().getRevision();
              }
              return response;
            });
  }

  /** A transaction that runs the operation only if the key is still in the queue. */
  static TxnRequest ifCreated(ByteString key, long revision, RequestOp operation) {
    return TxnRequest.newBuilder().addCompare(created(key, revision)).addSuccess(operation).build();
  }

  /**
   * @param value null to keep the value
   */
  static RequestOp put(ByteString key, @Nullable ByteString value, long lease) {
    PutRequest.Builder put = PutRequest.newBuilder().setKey(key).setLease(lease);
    return RequestOp.newBuilder()
        .setRequestPut(value == null ? put.setIgnoreValue(true) : put.setValue(value))
        .build();
  }

  static TxnRequest deleteIfCreated(ByteString key, long revision) {
    return ifCreated(key, revision, delete(key));
  }

  private static RequestOp delete(ByteString key) {
    return RequestOp.newBuilder()
        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key))
        .build();
  }

  /** A transaction that runs the operation only if the key is still as this call wrote it. */
  private TxnRequest ifUnchanged(RequestOp operation) {
    Compare.Builder unchanged =
        Compare.newBuilder()
            .setKey(key)
            .setTarget(Compare.CompareTarget.MOD)
            .setResult(Compare.CompareResult.EQUAL)
            .setModRevision(ownWrite);
    return TxnRequest.newBuilder().addCompare(unchanged).addSuccess(operation).build();
  }

  private static Compare created(ByteString key, long revision) {
    return Compare.newBuilder()
        .setKey(key)
        .setTarget(Compare.CompareTarget.CREATE)
        .setResult(Compare.CompareResult.EQUAL)
        .setCreateRevision(revision)
        .build();
  }

  private CompletionStage<TxnResponse> transact(TxnRequest request) {
    return keys.transactWhole(request, call).thenApply(ReservedResponse::release);
  }

  /** Does not chain the rounds, because a chain would grow with every predecessor that leaves. */
  private void awaitFirst(
      CompletableFuture<ResponseHeader> first,
      Supplier<CompletionStage<ReservedResponse<TxnResponse>>> find) {
    CallHandler.DONE
        .thenCompose(now -> find.get())
        .thenCompose(found -> awaitPredecessor(found, first))
        .whenComplete(
            (gone, failure) -> {
              if (failure != null) {
                first.completeExceptionally(failure);
              } else if (!first.isDone()) {
                // The lease may have ended during the wait, which a lagging replica would not show.
                awaitFirst(first, () -> findPredecessor(false));
              }
            });
  }

  /**
   * Reads the queue right after this call's write. A quorum has just chosen that write, so a
   * replica that has its revision needs no further confirmation.
   */
  private CompletionStage<ReservedResponse<TxnResponse>> findPredecessorAfter(long written) {
    return findPredecessor(true)
        .thenCompose(
            found -> {
              if (found.message().getHeader().getRevision() >= written) {
                return CompletableFuture.completedFuture(found);
              }
              found.release(); // The replica was reopened, and is catching up.
              return findPredecessor(false);
            });
  }

  private CompletionStage<ReservedResponse<TxnResponse>> findPredecessor(boolean isStale) {
    RangeRequest.Builder before =
        firstOf(name)
            .setSerializable(isStale)
            .setMaxCreateRevision(revision - 1)
            .setSortOrder(RangeRequest.SortOrder.DESCEND);
    RequestOp read = RequestOp.newBuilder().setRequestRange(before).build();
    TxnRequest look = isSuperseded ? ifCreated(key, revision, read) : ifUnchanged(read);
    return keys.transactWhole(look, call, () -> hasLeft);
  }

  /** Waits for the predecessor to leave, or completes {@code first} if there is none. */
  private CompletionStage<Void> awaitPredecessor(
      ReservedResponse<TxnResponse> found, CompletableFuture<ResponseHeader> first) {
    TxnResponse seen = found.message();
    if (!seen.getSucceeded()) {
      found.release();
      if (isSuperseded) {
        throw expired;
      }
      isSuperseded = true; // The next round shows whether the key is still in the queue.
      return CallHandler.DONE;
    }
    if (seen.getResponses(0).getResponseRange().getKvsCount() == 0) {
      isWaiting = false;
      found.release();
      CompletionStage<TxnResponse> owned =
          isSuperseded ? rewrite(null) : CompletableFuture.completedFuture(seen);
      return owned.thenAccept(
          response -> {
            if (!response.getSucceeded()) {
              throw expired;
            }
            first.complete(response.getHeader());
          });
    }
    isWaiting = true;
    leaveIfGone();
    return awaitDelete(found);
  }

  /**
   * Waits until the predecessor's key is deleted, or this candidate's own key, whose lease may end
   * first. The stage also completes if a watch ends, so the caller must check the queue again.
   *
   * @param found has the predecessor's key, which may be long. Its memory is released only when the
   *     limit on watches has counted the key or refused it
   */
  private CompletionStage<Void> awaitDelete(ReservedResponse<TxnResponse> found) {
    ByteString other = found.message().getResponses(0).getResponseRange().getKvs(0).getKey();
    long from = found.message().getHeader().getRevision() + 1;
    CompletableFuture<Void> deleted = new CompletableFuture<>();
    if (isGone) {
      found.release();
      return CompletableFuture.failedFuture(EtcdError.STOPPED);
    }
    awaited = deleted;
    QueueWatch watch =
        new QueueWatch(
            locks,
            call,
            (response, memory) -> {
              QueueWatch.release(memory);
              deleted.complete(null);
              return CallHandler.DONE;
            },
            deleted::completeExceptionally);
    watch
        .start(deletionOf(other, from))
        .thenCompose(begun -> watch.start(deletionOf(key, from)))
        .whenComplete(
            (begun, failure) -> {
              found.release();
              if (failure != null) {
                deleted.completeExceptionally(failure);
              }
            });
    return deleted.whenComplete((done, failure) -> watch.close());
  }

  private static WatchCreateRequest.Builder deletionOf(ByteString key, long from) {
    return WatchCreateRequest.newBuilder()
        .setKey(key)
        .setStartRevision(from)
        .addFilters(FilterType.NOPUT);
  }

  private void leaveIfGone() {
    if (isGone && isWaiting) {
      isWaiting = false;
      hasLeft = true;
      leaving = keys.transactAlone(ifUnchanged(delete(key)));
    }
  }
}
