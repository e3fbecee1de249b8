package synod.server.contract;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.node.TestCluster.await;
import static synod.server.contract.WebClient.base64;

import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.access.LocalWorker;
import synod.client.SynodClient;
import synod.client.access.InternalClient;
import synod.client.config.ClientSettings;
import synod.model.Reason;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.Synod;
import synod.node.TestCluster;
import synod.paxos.Role;
import synod.server.ClientEndpoint;
import synod.server.OneNode;

/**
 * Clients of every interface leave a member whose replica has stalled. All of them share one stall,
 * because its detection takes seconds.
 */
@Timeout(90)
class StalledReplicaIT {
  private static final String STALLED = "makes no progress";
  private static final String WATCH = "{'create_request':{'key':'%s'}}".formatted(base64("key"));

  /** More than the node cleans up at a time while it gets the results. */
  private static final int WAITERS = 140;

  @Test
  void clientsLeaveAStalledMemberAndItsWaitersLeaveTheirQueues(@TempDir Path directory)
      throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "synod.chaos.http = on")) {
      List<Synod> nodes =
          Stream.of("n1", "n2", "n3")
              .map(name -> cluster.startSynod(name, new ClientEndpoint()))
              .toList();
      nodes.forEach(node -> assertThat(node.awaitReady()).isTrue());
      // The Java client prefers the leader.
      await(() -> nodes.stream().anyMatch(StalledReplicaIT::leads), "a leader");
      Synod stalling = nodes.stream().filter(StalledReplicaIT::leads).findAny().orElseThrow();
      Synod healthy = nodes.get((nodes.indexOf(stalling) + 1) % nodes.size());
      try (GrpcDoor grpc = new GrpcDoor(port(stalling), "");
          GrpcDoor other = new GrpcDoor(port(healthy), "");
          SynodClient java = SynodClient.connect(ClientSettings.of("127.0.0.1:" + port(stalling)));
          SynodClient embedded = InternalClient.create(new LocalWorker(stalling))) {
        check(stalling, grpc, other, java, embedded);
      }
    }
  }

  private static void check(
      Synod node, GrpcDoor grpc, GrpcDoor other, SynodClient java, SynodClient embedded)
      throws Exception {
    other.put("queue/holder", "");
    List<CompletableFuture<HttpResponse<String>>> ended = new ArrayList<>();
    for (int i = 0; i < WAITERS; i++) {
      String request = "{'name':'%s'}".formatted(base64("queue"));
      ended.add(post(node, i % 2 == 0 ? "lock/lock" : "election/campaign", request));
    }
    await(() -> other.count("queue/") == WAITERS + 1, "all calls wait");
    ended.add(post(node, "watch", WATCH));
    ended.add(post(node, "election/observe", "{'name':'%s'}".formatted(base64("queue"))));
    ended.add(send(at(node, "/v1/kv/key?consistency=stale&min-revision=9999&timeout=60s")));
    Iterator<String> grpcWatch = grpc.watch("key");
    Iterator<String> healthyWatch = other.watch("key");
    Iterator<String> javaWatch = new JavaDoor(java, null).watch("key");
    Iterator<String> embeddedWatch = new JavaDoor(embedded, null).watch("key");

    node.api().admin().stop(Role.LEARNER, Duration.ofMinutes(2)).toCompletableFuture().get();
    await(() -> !node.api().monitor().summary().isUp(Role.LEARNER), "the learner stops");
    other.put("key", "new");

    assertThatThrownBy(grpcWatch::next).hasMessageContainingAll("UNAVAILABLE", STALLED);
    for (CompletableFuture<HttpResponse<String>> call : ended) {
      assertThat(call.get(20, SECONDS).body()).contains(STALLED);
    }
    await(() -> other.count("queue/") == 1, "the waiters leave the queue");
    assertThat(javaWatch.next()).isEqualTo("new");
    assertThat(healthyWatch.next()).isEqualTo("new");
    assertThatThrownBy(() -> grpc.watch("key")).hasMessageContaining(STALLED);
    assertThat(post(node, "lock/lock", "{'name':'YQ=='}").get().body()).contains(STALLED);
    Operation poll = new Operation.StaleRead(new Query.Revisions(), 9999);
    assertThat(node.api().requests().submitAsNode(poll, null, Duration.ofMinutes(1)))
        .isCompletedWithValue(
            new Outcome.Refused(
                Reason.UNAVAILABLE, node.api().monitor().whyStalled().orElseThrow()));

    node.api().admin().restart(Role.LEARNER).toCompletableFuture().get();

    // An embedded client has no other member, so its watch waits for the replica.
    assertThat(embeddedWatch.next()).isEqualTo("new");
    await(() -> node.api().monitor().whyStalled().isEmpty(), "the stall ends");
    Iterator<String> later = grpc.watch("key");
    other.put("key", "later");
    assertThat(later.next()).isEqualTo("later");
  }

  private static boolean leads(Synod node) {
    return node.api().monitor().summary().leading();
  }

  private static int port(Synod node) {
    return node.api().config().self().clientPort();
  }

  private static HttpRequest.Builder at(Synod node, String target) {
    return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port(node) + target));
  }

  private static CompletableFuture<HttpResponse<String>> post(
      Synod node, String method, String json) {
    HttpRequest.Builder request =
        at(node, "/v3/" + method)
            .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')));
    return send(request);
  }

  private static CompletableFuture<HttpResponse<String>> send(HttpRequest.Builder request) {
    return OneNode.CLIENT.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
  }
}
