package synod.server.etcd;

import static com.google.protobuf.ByteString.copyFromUtf8;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Message;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import synod.etcd.messages.Compare;
import synod.etcd.messages.DeleteRangeRequest;
import synod.etcd.messages.LeaseGrantRequest;
import synod.etcd.messages.LeaseRevokeRequest;
import synod.etcd.messages.LeaseTimeToLiveRequest;
import synod.etcd.messages.PutRequest;
import synod.etcd.messages.RangeRequest;
import synod.etcd.messages.RequestOp;
import synod.etcd.messages.TxnRequest;
import synod.etcd.messages.WatchCreateRequest;
import synod.etcd.messages.WatchProgressRequest;
import synod.etcd.messages.WatchRequest;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.internal.RequestLimits;
import synod.model.request.ClientCodec;
import synod.model.request.Operation;
import synod.model.request.Request;
import synod.server.OneNode;
import synod.testsupport.Allocation;
import synod.testsupport.Await;

/**
 * The work of the thread that runs Paxos is linear in each dimension that a client controls. Work
 * is counted in allocated bytes, which do not depend on the load of the machine.
 */
@Timeout(120)
class ClientWorkIT {
  /** Doubling the size doubles linear work, and quadruples quadratic work. */
  private static final double MAX_GROWTH = 2.7;

  /** An allowance for the node's own timers. */
  private static final long IDLE_BYTES = 256 << 10;

  private static OneNode node;
  private static ManagedChannel channel;
  private static long lastLease;

  private interface Load {
    void run(int size) throws Exception;
  }

  /** A dimension that only the heap limits is taken to thousands. */
  static Stream<Arguments> dimensions() {
    int operations = RequestLimits.DEFAULT_OPERATIONS;
    return Stream.of(
        dimension("path segments", 16_000, size -> get("/a".repeat(size), 0, 404)),
        dimension("headers", 96, size -> get("/version", size, 200)),
        dimension("streams", 1_000, ClientWorkIT::streams),
        dimension("overlapping watches and their events", 4_000, ClientWorkIT::watchesAndEvents),
        dimension("watches and progress requests", 1_000, ClientWorkIT::watchesAndProgress),
        dimension("ranges and comparisons", operations, ClientWorkIT::ranges),
        dimension("keys of a sorted range", 8_000, ClientWorkIT::sorted),
        dimension("operations", operations, size -> put("o", size, 0)),
        dimension("nested operations", 40, ClientWorkIT::nested),
        dimension("requests in a batch", ClientCodec.MAX_REQUESTS, ClientWorkIT::batch),
        dimension("keys per lease", 4_000, ClientWorkIT::leasedKeys));
  }

  private static Arguments dimension(String name, int limit, Load load) {
    return Arguments.of(name, limit, load);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("dimensions")
  void twiceTheSizeTakesAboutTwiceTheWork(String name, int limit, Load load) throws Exception {
    load.run(limit / 8); // Loading classes allocates too.
    long half = work(load, limit / 2);
    long full = work(load, limit);

    assertThat(full).isLessThan((long) (MAX_GROWTH * half) + IDLE_BYTES);
  }

  private static long work(Load load, int size) throws Exception {
    long before = allocatedByTheLoop();
    load.run(size);
    return allocatedByTheLoop() - before;
  }

  private static long allocatedByTheLoop() {
    return CompletableFuture.supplyAsync(Allocation::soFar, node.resources().loop()).join();
  }

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    node = new OneNode(directory);
    channel =
        NettyChannelBuilder.forAddress("127.0.0.1", node.uri("").getPort())
            .usePlaintext()
            .flowControlWindow(64 << 10)
            .build();
  }

  @AfterAll
  static void stop() throws Exception {
    channel.shutdownNow();
    node.close();
  }

  // The loads

  private static void get(String path, int headers, int status) throws Exception {
    String lines =
        IntStream.range(0, headers)
            .mapToObj(i -> "x" + i + ": y\r\n")
            .collect(Collectors.joining());
    String request =
        "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n" + lines + "\r\n";
    try (Socket socket = new Socket("127.0.0.1", node.uri("").getPort())) {
      socket.getOutputStream().write(request.getBytes(US_ASCII));
      assertThat(new String(socket.getInputStream().readAllBytes(), US_ASCII))
          .startsWith("HTTP/1.1 " + status);
    }
  }

  private static void streams(int size) throws Exception {
    List<Future<Empty>> calls = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      calls.add(start("KV/Range", RangeRequest.newBuilder().setKey(key("s", i))));
    }
    for (Future<Empty> call : calls) {
      call.get();
    }
  }

  /** The client reads no events, so that the work of sending them does not count. */
  private static void watchesAndEvents(int size) throws Exception {
    put("w", size / 2, 0);
    try (WatchStream stalled = new WatchStream();
        WatchStream bystander = new WatchStream()) {
      stalled.exchange(overlapping(size));
      bystander.exchange(List.of(watch(copyFromUtf8("y"), "")));
      start(
              "KV/DeleteRange",
              DeleteRangeRequest.newBuilder()
                  .setKey(copyFromUtf8("w"))
                  .setRangeEnd(copyFromUtf8("x")))
          .get();
      start("KV/Put", PutRequest.newBuilder().setKey(copyFromUtf8("y"))).get();
      bystander.receive(1);
    }
    awaitNoWatches();
  }

  private static void watchesAndProgress(int size) throws Exception {
    WatchRequest progress =
        WatchRequest.newBuilder()
            .setProgressRequest(WatchProgressRequest.getDefaultInstance())
            .build();
    try (WatchStream stream = new WatchStream()) {
      stream.exchange(overlapping(size));
      stream.exchange(Stream.generate(() -> progress).limit(size).toList());
    }
    awaitNoWatches();
  }

  private static void ranges(int size) throws Exception {
    put("r", size, 0);
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < size; i++) {
      ByteString end = copyFromUtf8("s");
      txn.addCompare(
          Compare.newBuilder()
              .setKey(key("r", i))
              .setRangeEnd(end)
              .setResult(Compare.CompareResult.GREATER));
      txn.addSuccess(
          RequestOp.newBuilder()
              .setRequestRange(
                  RangeRequest.newBuilder()
                      .setKey(key("r", i))
                      .setRangeEnd(end)
                      .setSortTarget(RangeRequest.SortTarget.MOD)
                      .setLimit(1)));
    }
    start("KV/Txn", txn).get();
  }

  private static void sorted(int size) throws Exception {
    put("t", size, 0);
    start(
            "KV/Range",
            RangeRequest.newBuilder()
                .setKey(copyFromUtf8("t"))
                .setRangeEnd(copyFromUtf8("u"))
                .setSortTarget(RangeRequest.SortTarget.MOD))
        .get();
  }

  /** Both the depth and the number of operations at the bottom grow with the size. */
  private static void nested(int size) throws Exception {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = 0; i < size; i++) {
      txn.addSuccess(RequestOp.newBuilder().setRequestTxn(puts("n" + i + "/", 0, 20, 0)));
    }
    for (int depth = 0; depth < size; depth++) {
      txn = TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(txn));
    }
    start("KV/Txn", txn).get();
  }

  private static void batch(int size) throws Exception {
    List<Request> requests = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      byte[] key = key("b", i).toByteArray();
      Operation operation =
          i % 2 == 0
              ? new Operation.Write(new Command.Put(key, key, Command.Condition.NONE, false))
              : new Operation.LinearizableRead(new Query.Get(key));
      requests.add(new Request(i, operation, null, 60_000));
    }
    HttpRequest post =
        HttpRequest.newBuilder(node.uri("/v1/batch"))
            .POST(BodyPublishers.ofByteArray(ClientCodec.encodeRequests(requests)))
            .build();
    assertThat(OneNode.CLIENT.send(post, BodyHandlers.discarding()).statusCode()).isEqualTo(200);
  }

  private static void leasedKeys(int size) throws Exception {
    long lease = ++lastLease;
    start("Lease/LeaseGrant", LeaseGrantRequest.newBuilder().setID(lease).setTTL(600)).get();
    put("l", size, lease);
    start("Lease/LeaseTimeToLive", LeaseTimeToLiveRequest.newBuilder().setID(lease).setKeys(true))
        .get();
    start("Lease/LeaseRevoke", LeaseRevokeRequest.newBuilder().setID(lease)).get();
  }

  // Requests

  private static ByteString key(String prefix, int number) {
    return copyFromUtf8(prefix + number);
  }

  private static void put(String prefix, int keys, long lease) throws Exception {
    for (int from = 0; from < keys; from += RequestLimits.DEFAULT_OPERATIONS) {
      start(
              "KV/Txn",
              puts(prefix, from, Math.min(keys, from + RequestLimits.DEFAULT_OPERATIONS), lease))
          .get();
    }
  }

  private static TxnRequest.Builder puts(String prefix, int from, int to, long lease) {
    TxnRequest.Builder txn = TxnRequest.newBuilder();
    for (int i = from; i < to; i++) {
      txn.addSuccess(
          RequestOp.newBuilder()
              .setRequestPut(PutRequest.newBuilder().setKey(key(prefix, i)).setLease(lease)));
    }
    return txn;
  }

  private static List<WatchRequest> overlapping(int watches) {
    return IntStream.range(0, watches).mapToObj(i -> watch(key("v", i), "x")).toList();
  }

  private static WatchRequest watch(ByteString key, String end) {
    return WatchRequest.newBuilder()
        .setCreateRequest(
            WatchCreateRequest.newBuilder().setKey(key).setRangeEnd(copyFromUtf8(end)))
        .build();
  }

  private static void awaitNoWatches() {
    Await.until(() -> node.resources().traffic().watches().get() == 0);
  }

  private static Future<Empty> start(String method, Message.Builder request) {
    return ClientCalls.futureUnaryCall(
        call(method, MethodDescriptor.MethodType.UNARY), request.build());
  }

  private static ClientCall<Message, Empty> call(String method, MethodDescriptor.MethodType type) {
    return channel.newCall(
        MethodDescriptor.<Message, Empty>newBuilder()
            .setType(type)
            .setFullMethodName("etcdserverpb." + method)
            .setRequestMarshaller(ProtoUtils.<Message>marshaller(Empty.getDefaultInstance()))
            .setResponseMarshaller(ProtoUtils.marshaller(Empty.getDefaultInstance()))
            .build(),
        CallOptions.DEFAULT);
  }

  /** A watch stream that reads only the responses that it is asked to receive. */
  private static final class WatchStream extends ClientCall.Listener<Empty>
      implements AutoCloseable {
    private final ClientCall<Message, Empty> call =
        call("Watch/Watch", MethodDescriptor.MethodType.BIDI_STREAMING);
    private final Semaphore responses = new Semaphore(0);

    WatchStream() {
      call.start(this, new Metadata());
    }

    void exchange(List<WatchRequest> requests) throws InterruptedException {
      requests.forEach(call::sendMessage);
      receive(requests.size());
    }

    void receive(int count) throws InterruptedException {
      call.request(count);
      responses.acquire(count);
    }

    @Override
    public void onMessage(Empty response) {
      responses.release();
    }

    @Override
    public void close() {
      call.cancel("the test is done", null);
    }
  }
}
