package synod.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.access.memory.MemoryBudget;
import synod.access.serving.SharedResources;
import synod.api.etcd.rpc.GrpcFormat;
import synod.etcd.messages.AuthenticateRequest;
import synod.etcd.messages.Compare;
import synod.etcd.messages.LeaderRequest;
import synod.etcd.messages.LeaseKeepAliveRequest;
import synod.etcd.messages.PutRequest;
import synod.etcd.messages.RangeRequest;
import synod.etcd.messages.TxnRequest;
import synod.etcd.messages.WatchCreateRequest;
import synod.etcd.messages.WatchProgressRequest;
import synod.etcd.messages.WatchRequest;
import synod.model.internal.RequestLimits;
import synod.node.config.HeapBudget;
import synod.node.health.Limit;
import synod.server.FullMemory;
import synod.server.OneNode;
import synod.store.ReadView;
import synod.testsupport.RawHttp2;

/** No client of the etcd port can exhaust the node's memory or evict authenticated clients. */
class HostileClientsIT {
  private static final String TOKEN = "token-0123456789abcdef";
  private static final String OK = "0 ";
  private static final int WINDOW = 65_535;
  private static final ByteString KEY = ByteString.copyFromUtf8("k");

  @TempDir private static Path directory;

  private static OneNode node;
  private static SharedResources resources;

  private final List<RawHttp2> connections = new ArrayList<>();

  @BeforeAll
  static void start() throws IOException {

    Path tokens = Files.writeString(directory.resolve("tokens"), "write " + TOKEN + "\n");
    Files.setPosixFilePermissions(tokens, PosixFilePermissions.fromString("rw-------"));
    node =
        new OneNode(
            directory,
            "synod { security.tokens-file = \"%s\", limits.heap = %d }"
                .formatted(tokens, HeapBudget.MINIMUM_HEAP));
    resources = node.resources();
  }

  @AfterEach
  void disconnect() throws IOException {
    for (RawHttp2 connection : connections) {
      connection.close();
    }
    // Memory that is released later would be available to a test that has taken all of it.
    EtcdServerIT.await(() -> heldBytes() == 0);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private RawHttp2 connect(int window) throws IOException {
    Socket socket = new Socket("127.0.0.1", node.port());
    socket.setSoTimeout(20_000);
    connections.add(new RawHttp2(socket, window));
    return connections.get(connections.size() - 1);
  }

  private String call(String method, String token, Message request) throws Exception {
    RawHttp2 client = connect(WINDOW);
    int stream = client.call(method, token);
    client.send(stream, request, true);
    return client.ending(stream);
  }

  private String read() throws Exception {
    return call("KV/Range", TOKEN, RangeRequest.newBuilder().setKey(KEY).build());
  }

  private static int watch(RawHttp2 client) throws Exception {
    int stream = client.call("Watch/Watch", TOKEN);
    WatchCreateRequest.Builder create = WatchCreateRequest.newBuilder().setKey(KEY);
    client.send(stream, WatchRequest.newBuilder().setCreateRequest(create).build(), false);
    return stream;
  }

  @Test
  void anUnauthenticatedClientIsRefusedBeforeItSendsABody() throws Exception {
    RawHttp2 stranger = connect(WINDOW);
    assertThat(stranger.ending(stranger.call("KV/Txn", "guessed")))
        .isEqualTo("16 etcdserver: invalid auth token");
  }

  @Test
  void aLoginIsSmall() throws Exception {
    Message large = AuthenticateRequest.newBuilder().setName("x".repeat(5_000)).build();
    assertThat(call("Auth/Authenticate", "", large))
        .isEqualTo("3 etcdserver: request is too large");
  }

  @ParameterizedTest
  @ValueSource(strings = {"/version", "/health", "/v3/none", "/v3/kv/range", "/v1/kv/k", "/"})
  void unauthenticatedStreamsCountOnEveryPathAndEvictNoClient(String path) throws Exception {
    RawHttp2 watcher = connect(WINDOW);
    watch(watcher);
    RawHttp2 stranger = connect(0);
    for (int i = 0; i < 200; i++) {
      stranger.open("GET", path);
    }

    assertThat(stranger.endings().values()).hasSize(100).containsOnly("reset 0");
    assertThat(call("Auth/Authenticate", "", AuthenticateRequest.getDefaultInstance()))
        .isEqualTo("9 etcdserver: authentication is not enabled");
    assertThat(read()).isEqualTo(OK);
    assertThat(watcher.endings()).isEmpty();
  }

  @Test
  void streamsCountWithTheirHeaders() throws Exception {
    RawHttp2 stranger = connect(0);
    for (int i = 0; i < 100; i++) {
      stranger.open("GET", "/version", "padding", "x".repeat(10_000));
    }
    assertThat(stranger.endings()).isEmpty();

    assertThat(resources.pools().limits().gauges().get(Limit.STRANGERS).used().getAsLong())
        .isGreaterThan(100 * 10_000);
  }

  @Test
  void aFullNodeRefusesNewWatchesAndClientsButServesTheCallsOfThoseThatItHas() throws Exception {
    RawHttp2 greedy = connect(WINDOW);
    int first = watch(greedy);
    while (greedy.endings().isEmpty()) {
      for (int i = 0; i < 100; i++) {
        greedy.call("Watch/Watch", TOKEN);
      }
    }
    assertThat(greedy.endings().values())
        .containsOnly("14 etcdserver: the node is overloaded; try again");

    assertThat(read()).startsWith("14 this node has reached its limit \"open\"");
    int put = greedy.call("KV/Put", TOKEN);
    greedy.send(put, PutRequest.newBuilder().setKey(KEY).build(), true);
    assertThat(greedy.ending(put)).isEqualTo(OK);
    int renewal = greedy.call("Lease/LeaseKeepAlive", TOKEN);
    greedy.send(renewal, LeaseKeepAliveRequest.newBuilder().setID(7).build(), true);
    assertThat(greedy.ending(renewal)).isEqualTo(OK);
    assertThat(greedy.endings()).doesNotContainKey(first);
  }

  /** gRPC retries a refused call automatically, which would apply the write twice. */
  @Test
  void aWriteThatWasAppliedIsNeverResetAsRefused() throws Exception {
    PutRequest.Builder put = PutRequest.newBuilder().setKey(KEY).setPrevKv(true);
    assertThat(call("KV/Put", TOKEN, put.setValue(ByteString.copyFrom(new byte[12_000])).build()))
        .isEqualTo(OK);
    RawHttp2 paused = connect(1);
    int stream = paused.call("KV/Put", TOKEN);
    paused.send(stream, put.build(), true);
    paused.awaitHeaders();

    resources
        .answers()
        .reserve("a", resources.answers().size())
        .get(20, TimeUnit.SECONDS)
        .release();

    assertThat(paused.ending(stream)).isEqualTo(RawHttp2.OUTCOME_UNKNOWN);
  }

  private static TxnRequest smallButExpensive() {
    TxnRequest.Builder many = TxnRequest.newBuilder();
    for (int i = 0; i < 128; i++) {
      many.addCompare(Compare.newBuilder().setKey(KEY));
    }
    assertThat(many.build().getSerializedSize()).isLessThan(1_000);
    return many.build();
  }

  /** Begins a transaction with the shortest deadline, which is a millisecond. */
  private static int hurried(RawHttp2 client) throws Exception {
    return client.open(
        "POST",
        "/etcdserverpb.KV/Txn",
        "content-type",
        "application/grpc",
        "token",
        TOKEN,
        "grpc-timeout",
        "1n");
  }

  @Test
  void aRequestThatIsLargeWhenParsedWaitsUnlessItsDeadlineIsNear() throws Exception {
    RawHttp2 client = connect(WINDOW);
    int patient = client.call("KV/Txn", TOKEN);
    int hurried = hurried(client);
    FullMemory full = FullMemory.ofExecutions(resources);
    try {
      client.send(patient, smallButExpensive(), true);
      client.send(hurried, smallButExpensive(), true);
      assertThat(client.ending(hurried)).isEqualTo("8 etcdserver: too many requests");
      long sent = System.nanoTime();
      assertThat(read()).isEqualTo(OK);
      EtcdServerIT.await(() -> System.nanoTime() - sent > 1_000_000);
      assertThat(client.endings()).doesNotContainKey(patient);
      int latecomer = hurried(client);
      client.send(latecomer, GrpcFormat.prefix(50_000), false);
      assertThat(client.ending(latecomer)).isEqualTo("8 etcdserver: too many requests");
    } finally {
      full.release();
    }

    assertThat(client.ending(patient)).isEqualTo(OK);
  }

  @Test
  void anUnfinishedUploadLosesItsMemoryToOneThatWaits() throws Exception {
    FullMemory full = FullMemory.ofExecutions(resources);
    try {
      RawHttp2 stalled = connect(WINDOW);
      int stream = stalled.call("KV/Put", TOKEN);
      stalled.send(stream, GrpcFormat.prefix(1_500_000), false);
      int next = stalled.call("KV/Put", TOKEN);
      stalled.send(next, GrpcFormat.prefix(1_500_000), false);

      assertThat(stalled.ending(stream)).isEqualTo(RawHttp2.REFUSED);
      assertThat(stalled.endings()).doesNotContainKey(next);
      assertThat(stalled.granted(next)).isPositive();
    } finally {
      full.release();
    }
  }

  @Test
  void aPausedWatcherWhoseMemoryIsNeededCanResume() throws Exception {
    RawHttp2 paused = connect(1_000);
    int stream = watch(paused);
    paused.awaitHeaders();
    ByteString large = ByteString.copyFrom(new byte[12_000]);
    assertThat(call("KV/Put", TOKEN, PutRequest.newBuilder().setKey(KEY).setValue(large).build()))
        .isEqualTo(OK);

    MemoryBudget answers = resources.answers();
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(20);
    while (paused.endings().isEmpty() && System.nanoTime() - deadline < 0) {
      answers.reserve("a", answers.size()).get(20, TimeUnit.SECONDS).release();
    }
    assertThat(paused.endings()).containsExactly(Map.entry(stream, RawHttp2.REFUSED));
  }

  @Test
  void aClientMayCancelThousandsOfCalls() throws Exception {
    RawHttp2 client = connect(WINDOW);
    for (int i = 0; i < 11_000; i++) {
      client.cancel(client.call("Watch/Watch", TOKEN));
    }
    assertThat(client.endings()).isEmpty();
  }

  @Test
  void aStreamWhoseRequestsWaitGetsNoMoreWindow() throws Exception {
    RawHttp2 client = connect(0);
    int stream = client.call("Watch/Watch", TOKEN);
    WatchRequest progress =
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build();
    WatchCreateRequest.Builder create = WatchCreateRequest.newBuilder().setKey(KEY);
    client.send(stream, WatchRequest.newBuilder().setCreateRequest(create).build(), false);
    byte[] one = new GrpcFormat(RequestLimits.DEFAULT).write(progress, true);
    ByteBuffer many = ByteBuffer.allocate(2_000 * one.length);
    while (many.hasRemaining()) {
      many.put(one);
    }

    int sent = 0;
    while (sent < 1 << 20 && sent + many.capacity() < 65_000 + client.granted(stream)) {
      client.send(stream, many.array(), false);
      sent += many.capacity();
      assertThat(client.endings()).isEmpty();
    }
    assertThat(sent).isBetween(256 << 10, 512 << 10);
  }

  @Test
  void aWatchThatGetsNoMemoryCanResume() throws Exception {
    FullMemory full = FullMemory.ofBuffers(resources);
    try {
      RawHttp2 client = connect(WINDOW);
      assertThat(client.ending(watch(client))).startsWith("14 ");
    } finally {
      full.release();
    }
  }

  @Test
  void leasesAreRenewedWhenOtherRequestsHaveTakenAllMemory() throws Exception {
    LeaseKeepAliveRequest renewal = LeaseKeepAliveRequest.newBuilder().setID(7).build();
    FullMemory full = FullMemory.ofBuffers(resources);
    try {
      assertThat(read()).isEqualTo("8 etcdserver: too many requests");
      assertThat(call("Lease/LeaseKeepAlive", TOKEN, renewal)).isEqualTo(OK);
    } finally {
      full.release();
    }
  }

  @ParameterizedTest
  @CsvSource({"CONNECT,", "POST, ?query", "POST, *"})
  void aCallWithoutAPathIsUnknown(String method, String path) throws Exception {
    RawHttp2 client = connect(WINDOW);
    assertThat(client.ending(client.open(method, path, "content-type", "application/grpc")))
        .startsWith("12 unknown method");
  }

  @Test
  void anErrorQuotesOnlyTheBeginningOfALongUnknownMethod() throws Exception {
    RawHttp2 client = connect(WINDOW);
    String path = "/" + "m".repeat(2_000);
    assertThat(client.ending(client.open("POST", path, "content-type", "application/grpc")))
        .isEqualTo("12 unknown method " + "m".repeat(100) + "...");
  }

  @Test
  void anEmptyRequestNeedsRoomToo() throws Exception {
    HttpRequest empty =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.port() + "/v3/lease/leases"))
            .version(HttpClient.Version.HTTP_1_1)
            .header("Authorization", TOKEN)
            .POST(BodyPublishers.noBody())
            .build();
    FullMemory full = FullMemory.ofBuffers(resources);
    try {
      assertThat(HttpClient.newHttpClient().send(empty, BodyHandlers.ofString()).body())
          .contains("too many requests");
    } finally {
      full.release();
    }
  }

  @Test
  void aCancelledObserverCountsUntilItsReadIsDone() throws Exception {
    ByteString name = ByteString.copyFromUtf8("election");
    PutRequest.Builder leader =
        PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("election/1"));
    assertThat(
            call("KV/Put", TOKEN, leader.setValue(ByteString.copyFrom(new byte[12_000])).build()))
        .isEqualTo(OK);
    MemoryBudget answers = resources.answers();
    MemoryBudget.Reservation all = answers.reserve("a", answers.size()).get(20, TimeUnit.SECONDS);
    try {
      RawHttp2 client = connect(WINDOW);
      int stream =
          client.open(
              "POST",
              "/v3electionpb.Election/Observe",
              "content-type",
              "application/grpc",
              "token",
              TOKEN);
      client.send(stream, LeaderRequest.newBuilder().setName(name).build(), true);
      client.endings();
      EtcdServerIT.await(
          () ->
              CompletableFuture.supplyAsync(() -> answers.tryReserve(0), resources.loop()).join()
                  == null);
      client.cancel(stream);
      client.endings();
      assertThat(heldBytes()).isPositive();
    } finally {
      all.release();
    }
    EtcdServerIT.await(() -> heldBytes() == 0);
  }

  private static long heldBytes() {
    return CompletableFuture.supplyAsync(resources.pools().requests()::used, resources.loop())
        .join();
  }

  @Test
  void aLargeRequestWaitsForTheParserAndDelaysNoSmallRequest() throws Exception {
    CompletableFuture<Void> parsed = new CompletableFuture<>();
    CompletableFuture.runAsync(
            () -> resources.parsers().<Void>add("a", () -> parsed::join, (result, failure) -> {}),
            resources.loop())
        .join();
    PutRequest small = PutRequest.newBuilder().setKey(ByteString.copyFromUtf8("parsed")).build();
    RawHttp2 client = connect(WINDOW);
    int first = client.call("KV/Put", TOKEN);
    try {
      client.send(
          first, small.toBuilder().setValue(ByteString.copyFrom(new byte[100_000])).build(), true);
      int second = client.call("KV/Put", TOKEN);
      client.send(second, small, true);
      assertThat(client.ending(second)).isEqualTo(OK);
    } finally {
      parsed.complete(null);
    }

    assertThat(client.ending(first)).isEqualTo(OK);
    try (ReadView view = node.api().views().pin()) {
      assertThat(view.keys().get(small.getKey().toByteArray()).valueBytes()).isEqualTo(100_000);
    }
  }
}
