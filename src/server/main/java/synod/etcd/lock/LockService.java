package synod.etcd.lock;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import synod.etcd.kv.KvService;
import synod.etcd.kv.LeaseService;
import synod.etcd.messages.DeleteRangeRequest;
import synod.etcd.messages.LockRequest;
import synod.etcd.messages.LockResponse;
import synod.etcd.messages.UnlockRequest;
import synod.etcd.messages.UnlockResponse;
import synod.etcd.rpc.Answers;
import synod.etcd.rpc.EtcdError;
import synod.etcd.rpc.Method.Answer;
import synod.etcd.rpc.Requests;

/** The Lock service. The first candidate in the queue holds the lock; see {@link LockCandidate}. */
public final class LockService {
  /** TTL of the lease granted to a client that supplies none. That lease is never renewed. */
  static final long DEFAULT_TTL_MILLIS = 60_000;

  private static final EtcdError EXPIRED =
      new EtcdError(EtcdError.Code.UNKNOWN, "mutex: session is expired");

  private final KvService keys;
  private final LeaseService leases;
  private final LockCandidate.Watching watching;

  public LockService(KvService keys, LeaseService leases, LockCandidate.Watching watching) {
    this.keys = keys;
    this.leases = leases;
    this.watching = watching;
  }

  /** Waits until the client holds the lock or cancels the call. */
  public Requests<LockRequest> lock(Answers<LockResponse> answers) {
    LockCandidate candidate = new LockCandidate(keys, watching, answers);
    return new Requests<>() {
      @Override
      public CompletionStage<Void> take(LockRequest request) {
        return leaseOf(request.getLease(), leases, answers)
            .thenCompose(lease -> candidate.enter(request.getName(), lease, null, EXPIRED))
            .thenAccept(
                first ->
                    answers.end(
                        LockResponse.newBuilder()
                            .setHeader(first.header())
                            .setKey(first.key())
                            .build(),
                        null));
      }

      @Override
      public void end() {}

      @Override
      public void close() {
        candidate.close();
      }
    };
  }

  static CompletionStage<Long> leaseOf(long given, LeaseService leases, Answers<?> call) {
    return given == 0
        ? leases.obtain(0, DEFAULT_TTL_MILLIS, call).thenApply(granted -> granted.id())
        : CompletableFuture.completedFuture(given);
  }

  public CompletionStage<Answer<UnlockResponse>> unlock(UnlockRequest request, Answers<?> call) {
    return keys.delete(DeleteRangeRequest.newBuilder().setKey(request.getKey()).build(), call)
        .thenApply(
            deleted ->
                new Answer<>(
                    UnlockResponse.newBuilder().setHeader(deleted.message().getHeader()).build()));
  }
}
