package synod.api.etcd.kv;

import com.google.protobuf.Message;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import synod.access.serving.SharedResources;
import synod.api.etcd.kv.Renewals.Urgency;
import synod.api.etcd.rpc.CallHandler;
import synod.api.etcd.rpc.EtcdError;
import synod.api.etcd.rpc.Method.ReservedResponse;
import synod.api.etcd.rpc.RpcResponder;
import synod.api.etcd.stream.StreamedMessage;
import synod.etcd.messages.LeaseGrantRequest;
import synod.etcd.messages.LeaseGrantResponse;
import synod.etcd.messages.LeaseKeepAliveRequest;
import synod.etcd.messages.LeaseKeepAliveResponse;
import synod.etcd.messages.LeaseLeasesRequest;
import synod.etcd.messages.LeaseLeasesResponse;
import synod.etcd.messages.LeaseRevokeRequest;
import synod.etcd.messages.LeaseRevokeResponse;
import synod.etcd.messages.LeaseTimeToLiveRequest;
import synod.etcd.messages.LeaseTimeToLiveResponse;
import synod.model.internal.Command;
import synod.model.internal.KvLimits;
import synod.model.internal.Principal;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.request.Operation;

/** The Lease service. A lease's keys are deleted when it expires. Confined to the event loop. */
public final class LeaseService {
  private static final long MAX_TTL_SECONDS = KvLimits.MAX_LEASE_TTL_MILLIS / 1_000;

  /**
   * When more than this many renewals are pending, each call is limited to one renewal at a time.
   */
  private static final int MAX_WAITING_RENEWALS = 9 * KvLimits.MAX_RENEWALS;

  private final SharedResources resources;
  private final KvService keys;
  private final ViewResponses views;
  private final MemberIds ids;
  private final Renewals renewals;

  /** Number of pending renewals across all calls. */
  private final AtomicInteger waitingInAll = new AtomicInteger();

  public LeaseService(
      SharedResources resources, KvService keys, ViewResponses views, MemberIds ids) {
    this.views = views;
    this.keys = keys;
    this.resources = resources;
    this.ids = ids;
    Duration timeout = resources.node().requestTimeout();
    renewals =
        new Renewals(
            (command, client) -> keys.write(command, client, timeout),
            this::after,
            System::nanoTime);
    resources.trackRenewals(waitingInAll::get, MAX_WAITING_RENEWALS);
  }

  private void after(Duration delay, Runnable task) {
    if (delay.isZero()) {
      resources.loop().next(task);
    } else {
      resources.loop().after(delay, task);
    }
  }

  public CompletionStage<LeaseGrantResponse> grant(
      LeaseGrantRequest request, RpcResponder<?> call) {
    if (request.getTTL() > MAX_TTL_SECONDS) {
      return CompletableFuture.failedFuture(EtcdError.TTL_TOO_LARGE);
    }
    long ttlMillis = 1_000 * Math.max(1, request.getTTL());
    return obtain(request.getID(), ttlMillis, call)
        .thenApply(
            granted ->
                LeaseGrantResponse.newBuilder()
                    .setHeader(ids.header())
                    .setID(granted.id())
                    .setTTL(seconds(granted.ttlMillis()))
                    .build());
  }

  /**
   * Grants a lease.
   *
   * @param id the lease ID, or 0 to let the store choose one
   * @param call the call whose client receives the lease
   */
  public CompletionStage<Result.LeaseGranted> obtain(
      long id, long ttlMillis, RpcResponder<?> call) {
    return keys.write(new Command.GrantLease(id, ttlMillis), call, Result.LeaseGranted.class);
  }

  public CompletionStage<LeaseRevokeResponse> revoke(
      LeaseRevokeRequest request, RpcResponder<?> call) {
    return keys.write(new Command.RevokeLease(request.getID()), call, Result.LeaseRevoked.class)
        .thenApply(
            revoked ->
                LeaseRevokeResponse.newBuilder().setHeader(ids.header(revoked.revision())).build());
  }

  /**
   * Handles a keep-alive stream, on which a client renews all its leases. Responses are sent in
   * request order.
   */
  public CallHandler<LeaseKeepAliveRequest> renew(RpcResponder<LeaseKeepAliveResponse> answers) {
    return new CallHandler<>() {
      private CompletionStage<Void> last = DONE;
      private int waiting;
      private final RenewalPace pace = new RenewalPace();

      @Override
      public CompletionStage<Void> accept(LeaseKeepAliveRequest request) {
        long revision = resources.node().revision();
        Urgency urgency = pace.next(System.nanoTime(), resources.surge().isActive());
        Principal client = answers.principal();
        Principal checked = resources.store().isUnrestricted(client) ? Principal.NODE : client;
        CompletionStage<Long> renewal = renewals.renew(request.getID(), checked, urgency);
        waiting++;
        waitingInAll.incrementAndGet();
        // This chain of responses needs no limit: the call already limits its unread responses.
        last =
            last.thenAcceptBoth(
                    renewal,
                    (before, ttlMillis) ->
                        answers.send(renewed(request, revision, ttlMillis), null))
                .whenComplete(
                    (sent, failure) -> {
                      waiting--;
                      waitingInAll.decrementAndGet();
                      pace.answered();
                      if (failure != null) {
                        answers.fail(failure);
                      }
                    });
        // A call may use only a fraction of the remaining capacity, to avoid starving others.
        return waiting < (MAX_WAITING_RENEWALS - waitingInAll.get()) / 8 ? DONE : last;
      }

      @Override
      public boolean renewsLeases() {
        return true;
      }

      @Override
      public CompletionStage<?> background() {
        return last;
      }

      @Override
      public void end() {
        last.thenRun(answers::end);
      }
    };
  }

  private LeaseKeepAliveResponse renewed(
      LeaseKeepAliveRequest request, long revision, long ttlMillis) {
    return LeaseKeepAliveResponse.newBuilder()
        .setHeader(ids.header(revision))
        .setID(request.getID())
        .setTTL(seconds(ttlMillis))
        .build();
  }

  public CompletionStage<ReservedResponse<LeaseTimeToLiveResponse>> timeToLive(
      LeaseTimeToLiveRequest request, RpcResponder<?> call) {
    Query query =
        new Query.GetLease(request.getID(), LeaseResponses.FIRST, request.getKeys() ? 1 : 0);
    return send(
        query,
        call,
        leases ->
            leases.timeToLive(
                request.getID(), request.getKeys(), resources.node().idleMillis(leases.view())));
  }

  public CompletionStage<ReservedResponse<LeaseLeasesResponse>> list(
      LeaseLeasesRequest request, RpcResponder<?> call) {
    return send(new Query.ListLeases(0, 1), call, LeaseResponses::leases);
  }

  private <A extends Message> CompletionStage<ReservedResponse<A>> send(
      Query query, RpcResponder<?> call, Function<LeaseResponses, StreamedMessage> message) {
    Principal client = call.principal();
    return views.send(
        new Operation.LinearizableRead(query),
        call,
        view -> message.apply(new LeaseResponses(view, client, ids.header(view.revision()))));
  }

  /** Rounds up, so that a live lease never appears expired to a client. */
  static long seconds(long millis) {
    return (millis + 999) / 1_000;
  }
}
