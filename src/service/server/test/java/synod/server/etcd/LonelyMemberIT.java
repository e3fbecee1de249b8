package synod.server.etcd;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import synod.etcd.messages.HealthCheckRequest;
import synod.etcd.messages.HealthCheckResponse;
import synod.etcd.messages.HealthCheckResponse.ServingStatus;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.node.TestViews;
import synod.node.request.RequestQueue;
import synod.paxos.Ballot;
import synod.server.ServerFixture;
import synod.server.ServerFixture.Answer;
import synod.testsupport.Await;

/** A member without a quorum lets its clients go to another member. */
@Timeout(60)
class LonelyMemberIT {
  private static final String KEY = "{\"key\":\"YQ==\",\"name\":\"YQ==\"}";

  private final ServerFixture server = new ServerFixture();

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void aLongDeadlineAppliesOnlyWhileTheNodeHearsALeader() {
    assertThat(timeoutMillis("kv/range", "35S")).isEqualTo(35_000);
    assertThat(timeoutMillis("kv/put", "35S")).isEqualTo(35_000);

    server.facts.loseLeader();

    for (String method :
        new String[] {"kv/range", "kv/put", "kv/txn", "lock/lock", "auth/authenticate"}) {
      assertThat(timeoutMillis(method, "35S")).as(method).isEqualTo(5_000);
    }
    assertThat(timeoutMillis("kv/range", "2S")).isEqualTo(2_000);
  }

  @Test
  void aWriteWaitsForTheFirstLeaderOfAStartingNode() {
    server.facts.update(view -> TestViews.serving(view, Ballot.NONE));

    assertThat(timeoutMillis("kv/put", "35S")).isEqualTo(35_000);
    assertThat(timeoutMillis("kv/range", "35S")).isEqualTo(5_000);
    assertThat(timeoutMillis("auth/authenticate", "35S")).isEqualTo(5_000);
  }

  @Test
  void aCallThatBeganBeforeTheQuorumWasLostEndsTooUnlessItNeedsNone() throws Exception {
    server.put("/v1/kv/a", "");
    // A stale read waits only while the replica has no view. The next write publishes one.
    server.facts.views.close();
    Request write = new Request(0, new Operation.Write(new Command.Tick()), null, 1_000);
    CompletableFuture<Void> staleArrived = new CompletableFuture<>();
    CompletableFuture<Void> released = new CompletableFuture<>();
    server.gateway.answer =
        request -> {
          if (request.operation() instanceof Operation.StaleRead) {
            staleArrived.complete(null);
            released.join();
            server.gateway.serve(write);
          }
          return server.gateway.serve(request);
        };
    try {
      CompletableFuture<Answer> stale = later("{\"key\":\"YQ==\",\"serializable\":true}");
      staleArrived.get();
      CompletableFuture<Answer> read = later(KEY);
      List<RequestQueue.Call> waiting = new ArrayList<>();
      Await.until(() -> waiting.addAll(server.facts.queue.take()));
      released.thenRun(() -> waiting.getFirst().caller().accept(new Outcome.Unknown("lost")));
      server.facts.loseLeader();

      assertThat(read.get(30, SECONDS).status()).isEqualTo(503);
      assertThat(read.get().text()).contains("etcdserver: request timed out");
      released.complete(null);
      assertThat(stale.get().status()).isEqualTo(200);
    } finally {
      released.complete(null);
    }
  }

  @Test
  void aJsonCallMayRequireALeader() {
    server.facts.loseLeader();

    Answer answer = server.send("POST", "/v3/kv/range", KEY, "Grpc-Metadata-Hasleader", "true");

    assertThat(answer.text()).contains("etcdserver: no leader");
  }

  @Test
  void aStalledMemberHasNoLeaderForAWatchThatRequiresOne() {
    server.facts.stall();

    Answer answer = server.send("POST", "/v3/watch", "{}", "Grpc-Metadata-Hasleader", "true");

    assertThat(answer.text()).contains("etcdserver: no leader");
  }

  @Test
  void aHealthWatchReportsEachChange() {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress("127.0.0.1", server.port).usePlaintext().build();
    try {
      Iterator<HealthCheckResponse> first = watchHealth(channel);
      assertThat(first.next().getStatus()).isEqualTo(ServingStatus.SERVING);

      server.facts.loseLeader();
      Iterator<HealthCheckResponse> second = watchHealth(channel);
      assertThat(first.next().getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
      assertThat(second.next().getStatus()).isEqualTo(ServingStatus.NOT_SERVING);

      server.facts.learned(true, 10, 10, 9);
      assertThat(first.next().getStatus()).isEqualTo(ServingStatus.SERVING);
      assertThat(second.next().getStatus()).isEqualTo(ServingStatus.SERVING);

      server.facts.stall();
      assertThat(first.next().getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
      server.facts.learned(true, 11, 11, 9);
      assertThat(first.next().getStatus()).isEqualTo(ServingStatus.SERVING);
      server.facts.beginToStop();
      assertThat(first.next().getStatus()).isEqualTo(ServingStatus.NOT_SERVING);
    } finally {
      channel.shutdownNow();
    }
  }

  private static Iterator<HealthCheckResponse> watchHealth(ManagedChannel channel) {
    return ClientCalls.blockingServerStreamingCall(
        channel,
        MethodDescriptor.newBuilder(
                ProtoUtils.marshaller(HealthCheckRequest.getDefaultInstance()),
                ProtoUtils.marshaller(HealthCheckResponse.getDefaultInstance()))
            .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
            .setFullMethodName("grpc.health.v1.Health/Watch")
            .build(),
        CallOptions.DEFAULT,
        HealthCheckRequest.getDefaultInstance());
  }

  private CompletableFuture<Answer> later(String range) {
    return CompletableFuture.supplyAsync(
        () -> server.send("POST", "/v3/kv/range", range, "Grpc-Timeout", "60S"),
        Thread::startVirtualThread);
  }

  /** Returns the timeout with which a call reaches the gateway. */
  private long timeoutMillis(String method, String deadline) {
    AtomicLong millis = new AtomicLong();
    server.gateway.answer =
        request -> {
          millis.set(request.timeoutMillis());
          return new Outcome.Refused(Reason.UNAVAILABLE, "no quorum");
        };
    assertThat(server.send("POST", "/v3/" + method, KEY, "Grpc-Timeout", deadline).status())
        .isEqualTo(503);
    return millis.get();
  }
}
