package synod.api.etcd.lock;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import synod.api.etcd.kv.KvService;
import synod.api.etcd.kv.LeaseService;
import synod.api.etcd.rpc.CallHandler;
import synod.api.etcd.rpc.EtcdError;
import synod.api.etcd.rpc.RpcResponder;
import synod.etcd.messages.DeleteRangeRequest;
import synod.etcd.messages.LockRequest;
import synod.etcd.messages.LockResponse;
import synod.etcd.messages.UnlockRequest;
import synod.etcd.messages.UnlockResponse;
import synod.etcd.messages.WatchRequest;
import synod.etcd.messages.WatchResponse;

/**
 * The Lock service. The first candidate in the queue holds the lock; see {@link LockCandidate}.
 *
 * @param watching creates a watch call whose responses go to the given receiver
 */
public record LockService(
    KvService keys,
    LeaseService leases,
    Function<RpcResponder<WatchResponse>, CallHandler<WatchRequest>> watching) {
  /** TTL of the lease that is granted when a client supplies no lease. It is never renewed. */
  private static final long DEFAULT_TTL_MILLIS = 60_000;

  private static final EtcdError EXPIRED =
      new EtcdError(EtcdError.Code.UNKNOWN, "mutex: session is expired");

  /** Waits until the client holds the lock or cancels the call. */
  public CallHandler<LockRequest> lock(RpcResponder<LockResponse> answers) {
    LockCandidate candidate = new LockCandidate(this, answers, EXPIRED);
    return candidate.handling(
        request ->
            candidate
                .enter(request.getName(), request.getLease(), null)
                .thenAccept(
                    header ->
                        answers.end(
                            LockResponse.newBuilder()
                                .setHeader(header)
                                .setKey(candidate.key())
                                .build(),
                            null)));
  }

  public CompletionStage<UnlockResponse> unlock(UnlockRequest request, RpcResponder<?> call) {
    return keys.delete(DeleteRangeRequest.newBuilder().setKey(request.getKey()).build(), call)
        .thenApply(
            deleted ->
                UnlockResponse.newBuilder().setHeader(deleted.message().getHeader()).build());
  }

  /** Returns the given lease ID, or grants a lease if the ID is 0. */
  CompletionStage<Long> leaseOf(long given, RpcResponder<?> call) {
    return given == 0
        ? leases.obtain(0, DEFAULT_TTL_MILLIS, call).thenApply(granted -> granted.id())
        : CompletableFuture.completedFuture(given);
  }
}
