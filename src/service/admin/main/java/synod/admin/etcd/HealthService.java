package synod.admin.etcd;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import synod.access.loop.Ticker;
import synod.access.serving.SharedResources;
import synod.api.etcd.rpc.CallHandler;
import synod.api.etcd.rpc.RpcResponder;
import synod.etcd.messages.HealthCheckRequest;
import synod.etcd.messages.HealthCheckResponse;
import synod.etcd.messages.HealthCheckResponse.ServingStatus;

/**
 * gRPC's Health service. Clients use it to choose their endpoints, so a node is healthy only while
 * it can serve reads and writes, and never without a gateway. Confined to the event loop.
 */
final class HealthService {
  /** One poll serves all watchers, and keeps their number from affecting the roles' thread. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final SharedResources resources;
  private final Set<RpcResponder<HealthCheckResponse>> watchers = new LinkedHashSet<>();
  private final Ticker ticker;

  /** The last response that every watcher has been sent. */
  private HealthCheckResponse reported = HealthCheckResponse.getDefaultInstance();

  HealthService(SharedResources resources) {
    this.resources = resources;
    ticker = new Ticker(resources.loop(), POLL_INTERVAL, () -> !watchers.isEmpty(), this::poll);
  }

  CompletionStage<HealthCheckResponse> check(HealthCheckRequest request, RpcResponder<?> call) {
    return CompletableFuture.completedFuture(current());
  }

  /** Sends the status at once, and again after each change. */
  CallHandler<HealthCheckRequest> watch(RpcResponder<HealthCheckResponse> call) {
    return new CallHandler<>() {
      @Override
      public CompletionStage<Void> accept(HealthCheckRequest request) {
        poll();
        watchers.add(call);
        ticker.start();
        return call.send(reported, null);
      }

      /** The call needs no permission, and must go on while the node serves no data. */
      @Override
      public boolean isOpenEnded() {
        return false;
      }

      @Override
      public void close() {
        watchers.remove(call);
      }
    };
  }

  private void poll() {
    HealthCheckResponse now = current();
    if (!now.equals(reported)) {
      reported = now;
      List.copyOf(watchers).forEach(watcher -> watcher.send(now, null));
    }
  }

  private HealthCheckResponse current() {
    boolean isServing =
        resources.nodeApi().monitor().summary().ready()
            && resources.readiness().whyNoLeader().isEmpty()
            && resources.store().whyNotServing().isEmpty()
            && resources.store().whyStalled().isEmpty();
    return HealthCheckResponse.newBuilder()
        .setStatus(isServing ? ServingStatus.SERVING : ServingStatus.NOT_SERVING)
        .build();
  }
}
