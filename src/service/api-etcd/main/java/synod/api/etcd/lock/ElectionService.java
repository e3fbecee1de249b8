package synod.api.etcd.lock;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import synod.api.etcd.kv.KvService;
import synod.api.etcd.rpc.CallHandler;
import synod.api.etcd.rpc.EtcdError;
import synod.api.etcd.rpc.Method.ReservedResponse;
import synod.api.etcd.rpc.RpcResponder;
import synod.etcd.messages.CampaignRequest;
import synod.etcd.messages.CampaignResponse;
import synod.etcd.messages.LeaderKey;
import synod.etcd.messages.LeaderRequest;
import synod.etcd.messages.LeaderResponse;
import synod.etcd.messages.ProclaimRequest;
import synod.etcd.messages.ProclaimResponse;
import synod.etcd.messages.RangeResponse;
import synod.etcd.messages.ResignRequest;
import synod.etcd.messages.ResignResponse;
import synod.etcd.messages.TxnResponse;

/**
 * The Election service. The first candidate in the queue is the leader; see {@link LockCandidate}.
 */
public final class ElectionService {
  private static final EtcdError NOT_LEADER =
      new EtcdError(EtcdError.Code.UNKNOWN, "election: not leader");
  private static final EtcdError NO_LEADER =
      new EtcdError(EtcdError.Code.UNKNOWN, "election: no leader");
  private static final EtcdError NO_LEADER_GIVEN =
      new EtcdError(EtcdError.Code.UNKNOWN, "\"leader\" field must be provided");

  private final LockService locks;
  private final KvService keys;

  public ElectionService(LockService locks) {
    this.locks = locks;
    keys = locks.keys();
  }

  /** Waits until the client is elected or cancels the call. */
  public CallHandler<CampaignRequest> campaign(RpcResponder<CampaignResponse> answers) {
    LockCandidate candidate = new LockCandidate(locks, answers, NOT_LEADER);
    return candidate.handling(
        request ->
            candidate
                .enter(request.getName(), request.getLease(), request.getValue())
                .thenApply(
                    header ->
                        CampaignResponse.newBuilder()
                            .setHeader(header)
                            .setLeader(candidate.asLeader()))
                .thenAccept(elected -> answers.end(elected.build(), null)));
  }

  public CompletionStage<ProclaimResponse> proclaim(ProclaimRequest request, RpcResponder<?> call) {
    if (!request.hasLeader()) {
      return CompletableFuture.failedFuture(NO_LEADER_GIVEN);
    }
    LeaderKey leader = request.getLeader();
    // Without a lease the key would never expire.
    return locks
        .leaseOf(leader.getLease(), call)
        .thenApply(lease -> LockCandidate.put(leader.getKey(), request.getValue(), lease))
        .thenCompose(
            put ->
                keys.transactWhole(
                    LockCandidate.ifCreated(leader.getKey(), leader.getRev(), put), call))
        .thenApply(
            answer -> {
              TxnResponse done = answer.message();
              if (!done.getSucceeded()) {
                throw NOT_LEADER;
              }
              return ProclaimResponse.newBuilder().setHeader(done.getHeader()).build();
            });
  }

  public CompletionStage<ResignResponse> resign(ResignRequest request, RpcResponder<?> call) {
    if (!request.hasLeader()) {
      return CompletableFuture.failedFuture(NO_LEADER_GIVEN);
    }
    LeaderKey leader = request.getLeader();
    return keys.transactWhole(LockCandidate.deleteIfCreated(leader.getKey(), leader.getRev()), call)
        .thenApply(
            done -> ResignResponse.newBuilder().setHeader(done.message().getHeader()).build());
  }

  public CompletionStage<ReservedResponse<LeaderResponse>> leader(
      LeaderRequest request, RpcResponder<?> call) {
    return keys.rangeWhole(LockCandidate.firstOf(request.getName()).build(), call)
        .thenApply(
            found -> {
              if (found.message().getKvsCount() == 0) {
                found.release();
                throw NO_LEADER;
              }
              return response(found);
            });
  }

  /** Builds the response. The leader's value may be large, so the memory reservation is kept. */
  private static ReservedResponse<LeaderResponse> response(ReservedResponse<RangeResponse> found) {
    RangeResponse range = found.message();
    return new ReservedResponse<>(
        LeaderResponse.newBuilder().setHeader(range.getHeader()).setKv(range.getKvs(0)).build(),
        found.memory());
  }

  /** Streams the current leader, and then every proclamation and change of leader. */
  public CallHandler<LeaderRequest> observe(RpcResponder<LeaderResponse> answers) {
    return new Observer(locks, answers);
  }
}
