package synod.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.access.memory.MemoryBudget;
import synod.access.serving.SharedResources;
import synod.client.SynodClient;
import synod.client.config.ClientSettings;
import synod.client.exception.RefusedException;
import synod.etcd.messages.Compare;
import synod.etcd.messages.DeleteRangeRequest;
import synod.etcd.messages.DeleteRangeResponse;
import synod.etcd.messages.Event;
import synod.etcd.messages.KeyValue;
import synod.etcd.messages.Member;
import synod.etcd.messages.MemberAddRequest;
import synod.etcd.messages.MemberAddResponse;
import synod.etcd.messages.MemberListRequest;
import synod.etcd.messages.MemberListResponse;
import synod.etcd.messages.MemberPromoteRequest;
import synod.etcd.messages.MemberPromoteResponse;
import synod.etcd.messages.MemberRemoveRequest;
import synod.etcd.messages.MemberRemoveResponse;
import synod.etcd.messages.MemberUpdateRequest;
import synod.etcd.messages.MemberUpdateResponse;
import synod.etcd.messages.PutRequest;
import synod.etcd.messages.PutResponse;
import synod.etcd.messages.RangeRequest;
import synod.etcd.messages.RangeResponse;
import synod.etcd.messages.RequestOp;
import synod.etcd.messages.ResponseOp;
import synod.etcd.messages.SnapshotRequest;
import synod.etcd.messages.SnapshotResponse;
import synod.etcd.messages.StatusRequest;
import synod.etcd.messages.StatusResponse;
import synod.etcd.messages.TxnRequest;
import synod.etcd.messages.TxnResponse;
import synod.etcd.messages.WatchCreateRequest;
import synod.etcd.messages.WatchRequest;
import synod.etcd.messages.WatchResponse;
import synod.model.Reason;
import synod.platform.concurrent.Poll;
import synod.server.OneNode;
import synod.storage.backup.BackupFile;
import synod.testsupport.Background;
import synod.testsupport.Repository;

/** A node serves etcd clients over both gRPC, which most clients use, and JSON. */
class EtcdServerIT {
  private static final HttpClient WEB = HttpClient.newHttpClient();

  @TempDir private static Path directory;

  private static OneNode node;
  private static SharedResources resources;
  private static ManagedChannel channel;

  private static PutResponse firstWrite;

  /** A connection on which nothing is ever sent. */
  private static Socket silent;

  @BeforeAll
  static void start() throws IOException {
    node = new OneNode(directory);
    resources = node.resources();
    silent = new Socket("127.0.0.1", node.port());
    channel =
        NettyChannelBuilder.forAddress("127.0.0.1", node.port())
            .usePlaintext()
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
    firstWrite = put("first", "1");
  }

  /**
   * A node of a new cluster already accepts requests before the store has created its first
   * revision.
   */
  @Test
  void revisionsStartAtTheSameNumberAsInEtcd() {
    assertThat(firstWrite.getHeader().getRevision()).isEqualTo(2);
  }

  @AfterAll
  static void stop() throws IOException {
    silent.close();
    channel.shutdownNow();
    node.close();
  }

  private static <Q extends Message, A extends Message> MethodDescriptor<Q, A> method(
      String name, MethodDescriptor.MethodType type, Q request, A answer) {
    return MethodDescriptor.<Q, A>newBuilder()
        .setType(type)
        .setFullMethodName("etcdserverpb." + name)
        .setRequestMarshaller(ProtoUtils.marshaller(request))
        .setResponseMarshaller(ProtoUtils.marshaller(answer))
        .build();
  }

  private static <Q extends Message, A extends Message> A call(String name, Q request, A answer) {
    return call(name, request, answer, CallOptions.DEFAULT);
  }

  private static <Q extends Message, A extends Message> A call(
      String name, Q request, A answer, CallOptions options) {
    @SuppressWarnings("unchecked") // the default instance of the request's own class
    Q example = (Q) request.getDefaultInstanceForType();
    return ClientCalls.blockingUnaryCall(
        channel,
        method(name, MethodDescriptor.MethodType.UNARY, example, answer),
        options.withDeadlineAfter(10, TimeUnit.SECONDS),
        request);
  }

  private static PutResponse put(String key, String value) {
    return call("KV/Put", putting(key, value).build(), PutResponse.getDefaultInstance());
  }

  private static PutRequest.Builder putting(String key, String value) {
    return PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value));
  }

  private static RangeResponse range(RangeRequest.Builder request) {
    return call("KV/Range", request.build(), RangeResponse.getDefaultInstance());
  }

  private static RangeRequest.Builder all(String key, String end) {
    return RangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end));
  }

  private static ByteString bytes(String text) {
    return ByteString.copyFromUtf8(text);
  }

  @Test
  void keysAreWrittenAndRead() {
    long revision = put("kv/a", "1").getHeader().getRevision();
    PutResponse second =
        call(
            "KV/Put",
            putting("kv/a", "2").setPrevKv(true).build(),
            PutResponse.getDefaultInstance());
    assertThat(second.getHeader().getRevision()).isEqualTo(revision + 1);
    assertThat(second.getPrevKv().getValue()).isEqualTo(bytes("1"));

    RangeResponse found = range(RangeRequest.newBuilder().setKey(bytes("kv/a")));
    assertThat(found.getKvs(0).getValue()).isEqualTo(bytes("2"));
    assertThat(found.getKvs(0).getVersion()).isEqualTo(2);
    assertThat(found.getHeader().getClusterId()).isNotZero();

    DeleteRangeResponse gone =
        call(
            "KV/DeleteRange",
            DeleteRangeRequest.newBuilder().setKey(bytes("kv/a")).build(),
            DeleteRangeResponse.getDefaultInstance());
    assertThat(gone.getDeleted()).isEqualTo(1);
    assertThat(range(RangeRequest.newBuilder().setKey(bytes("kv/a"))).getCount()).isZero();
  }

  /** The store returns results in pages of 1 MiB. */
  @Test
  void aRangeOfSeveralPagesIsReturnedInFull() {
    String large = "x".repeat(300_000);
    for (int i = 0; i < 9; i++) {
      put("page/" + i, large);
    }
    assertThat(range(all("page/", "page0")).getKvsList())
        .hasSize(9)
        .allSatisfy(found -> assertThat(found.getValue().size()).isEqualTo(large.length()));

    RangeResponse first = range(all("page/", "page0").setLimit(5));
    assertThat(first.getKvsCount()).isEqualTo(5);
    assertThat(first.getMore()).isTrue();
    assertThat(first.getCount()).isEqualTo(9);

    RangeResponse last =
        range(all("page/", "page0").setLimit(1).setSortOrder(RangeRequest.SortOrder.DESCEND));
    assertThat(last.getKvs(0).getKey()).isEqualTo(bytes("page/8"));
    assertListsNameTheRevisionThatTheyShow("page", 20);
  }

  /** The test JVM has a 1 GiB heap, so a 40 MiB range exceeds the memory budget for responses. */
  @Test
  void aRangeThatDoesNotFitInMemoryIsSentInParts() {
    String large = "x".repeat(1 << 20);
    for (int i = 10; i < 50; i++) {
      put("large/" + i, large);
    }
    RangeResponse found = range(all("large/", "large0").setLimit(39));
    assertThat(found.getKvsCount()).isEqualTo(39);
    assertThat(found.getKvs(38).getKey()).isEqualTo(bytes("large/48"));
    assertThat(found.getKvs(38).getValue().size()).isEqualTo(large.length());
    assertThat(found.getMore()).isTrue();
    assertThat(found.getCount()).isEqualTo(40);
    assertListsNameTheRevisionThatTheyShow("large", 2);
  }

  /** Repeats a check while another thread repeats a write. */
  private static void besideWriter(Runnable write, int times, Runnable check) {
    AtomicBoolean isDone = new AtomicBoolean();
    CompletableFuture<Void> writer =
        Background.run(
            () -> {
              while (!isDone.get()) {
                write.run();
              }
            });
    try {
      for (int i = 0; i < times; i++) {
        check.run();
      }
    } finally {
      isDone.set(true);
      writer.join();
    }
  }

  /** The last key is rewritten continuously, so its revision must match the list's revision. */
  private static void assertListsNameTheRevisionThatTheyShow(String prefix, int times) {
    put(prefix + "/last", "");
    besideWriter(
        () -> put(prefix + "/last", ""),
        times,
        () -> {
          RangeResponse list = range(all(prefix + "/", prefix + "0"));
          assertThat(list.getHeader().getRevision())
              .isEqualTo(list.getKvs(list.getKvsCount() - 1).getModRevision());
        });
  }

  @Test
  void aDeleteOfNothingNamesARevisionWithoutTheKey() {
    DeleteRangeRequest delete = DeleteRangeRequest.newBuilder().setKey(bytes("absent")).build();
    besideWriter(
        () -> put("absent", ""),
        200,
        () -> {
          call("KV/DeleteRange", delete, DeleteRangeResponse.getDefaultInstance());
          DeleteRangeResponse done =
              call("KV/DeleteRange", delete, DeleteRangeResponse.getDefaultInstance());
          assertThat(range(all("absent", "").setRevision(done.getHeader().getRevision())))
              .returns(0L, RangeResponse::getCount);
        });
  }

  @Test
  void operationsBeforeTheFirstChangeOfATransactionNameTheOldRevision() {
    long before = put("inner/a", "1").getHeader().getRevision();
    RequestOp read = RequestOp.newBuilder().setRequestRange(all("inner/a", "")).build();
    TxnRequest request =
        TxnRequest.newBuilder()
            .addSuccess(read)
            .addSuccess(deleteOperation(bytes("inner/none")))
            .addSuccess(deleteOperation(bytes("inner/a")))
            .addSuccess(read)
            .build();
    List<ResponseOp> done =
        call("KV/Txn", request, TxnResponse.getDefaultInstance()).getResponsesList();
    assertThat(done)
        .map(
            each ->
                each.hasResponseRange()
                    ? each.getResponseRange().getHeader().getRevision()
                    : each.getResponseDeleteRange().getHeader().getRevision())
        .containsExactly(before, before, before + 1, before + 1);
  }

  @Test
  void aTransactionReturnsWhatItHasReadAndReplaced() {
    put("txn/a", "1");
    TxnResponse answer =
        call(
            "KV/Txn",
            TxnRequest.newBuilder()
                .addCompare(
                    Compare.newBuilder()
                        .setKey(bytes("txn/a"))
                        .setTarget(Compare.CompareTarget.VALUE)
                        .setValue(bytes("1")))
                .addSuccess(
                    RequestOp.newBuilder().setRequestPut(putting("txn/a", "2").setPrevKv(true)))
                .addSuccess(RequestOp.newBuilder().setRequestRange(all("txn/", "txn0")))
                .build(),
            TxnResponse.getDefaultInstance());
    assertThat(answer.getSucceeded()).isTrue();
    assertThat(answer.getResponses(0).getResponsePut().getPrevKv().getValue())
        .isEqualTo(bytes("1"));
    assertThat(answer.getResponses(1).getResponseRange().getKvs(0).getValue())
        .isEqualTo(bytes("2"));
  }

  /** "etcdctl defrag" sends a whole URL as the authority if its endpoint has a scheme. */
  @Test
  void aClientMayNameAWholeUrlAsTheAuthority() {
    StatusResponse status =
        call(
            "Maintenance/Status",
            StatusRequest.getDefaultInstance(),
            StatusResponse.getDefaultInstance(),
            CallOptions.DEFAULT.withAuthority("http://localhost:2379"));
    assertThat(status.getVersion()).isEqualTo("3.5.30");
  }

  @Test
  void membersAreChangedByTheirIds() {
    Member self =
        call(
                "Cluster/MemberList",
                MemberListRequest.getDefaultInstance(),
                MemberListResponse.getDefaultInstance())
            .getMembers(0);
    assertThat(self.getIsLearner()).isFalse();
    assertThat(moved(self, "http://127.0.0.2:25599").getPeerURLsList())
        .containsExactly("http://127.0.0.2:25599");
    assertThat(moved(self, self.getPeerURLs(0))).isEqualTo(self);

    assertThat(refusal(() -> moved(self, "https://127.0.0.2:25599")))
        .contains("INVALID_ARGUMENT", "must begin with http://", "stop all members");
    assertThat(refusal(() -> moved(self, "nowhere")))
        .isEqualTo("INVALID_ARGUMENT: etcdserver: given member URLs are invalid");
    assertThat(
            refusal(
                () ->
                    call(
                        "Cluster/MemberPromote",
                        MemberPromoteRequest.newBuilder().setID(self.getID()).build(),
                        MemberPromoteResponse.getDefaultInstance())))
        .isEqualTo("FAILED_PRECONDITION: etcdserver: can only promote a learner member");
    assertThat(
            refusal(
                () ->
                    call(
                        "Cluster/MemberRemove",
                        MemberRemoveRequest.newBuilder().setID(7).build(),
                        MemberRemoveResponse.getDefaultInstance())))
        .isEqualTo("NOT_FOUND: etcdserver: member not found");
  }

  /** The new member has no name, since it hasn't started. */
  @Test
  void aMemberIsAddedByItsPeerUrl() {
    MemberAddRequest request =
        MemberAddRequest.newBuilder().addPeerURLs("http://127.0.0.3:2380").build();
    MemberAddResponse answer = add(request);
    Member added = answer.getMember();
    assertThat(added.getName()).isEmpty();
    assertThat(added.getIsLearner()).isFalse();
    assertThat(added.getPeerURLsList()).isEqualTo(request.getPeerURLsList());
    assertThat(answer.getMembersList()).hasSize(2).contains(added);
    assertThat(refusal(() -> add(request)))
        .isEqualTo("FAILED_PRECONDITION: etcdserver: Peer URLs already exists");
    remove(added);

    Member again = add(request.toBuilder().setIsLearner(true).build()).getMember();
    assertThat(again.getIsLearner()).isTrue();
    assertThat(again.getID()).isNotEqualTo(added.getID());
    remove(again);
  }

  @Test
  void aMemberIsNotAddedWithUrlsThatTheClusterCannotUse() {
    MemberAddRequest.Builder request = MemberAddRequest.newBuilder();
    request.addPeerURLs("https://127.0.0.4:2380");
    assertThat(refusal(() -> add(request.build()))).contains("must begin with http://");

    request.setPeerURLs(0, "http://127.0.0.4:2380").addPeerURLs("http://127.0.0.5:2380");
    assertThat(refusal(() -> add(request.build()))).contains("only one peer URL");
  }

  private static MemberAddResponse add(MemberAddRequest request) {
    return call("Cluster/MemberAdd", request, MemberAddResponse.getDefaultInstance());
  }

  private static void remove(Member member) {
    assertThat(
            call(
                    "Cluster/MemberRemove",
                    MemberRemoveRequest.newBuilder().setID(member.getID()).build(),
                    MemberRemoveResponse.getDefaultInstance())
                .getMembersList())
        .hasSize(1);
  }

  /** {@code etcdctl} rejects a snapshot whose length or trailer differs from etcd's format. */
  @Test
  void aSnapshotIsABackupInEtcdsFrame() throws Exception {
    put("snapshot", "x".repeat(600_000)); // The backup then has several parts.
    List<SnapshotResponse> answers = new ArrayList<>();
    ClientCalls.blockingServerStreamingCall(
            channel,
            method(
                "Maintenance/Snapshot",
                MethodDescriptor.MethodType.SERVER_STREAMING,
                SnapshotRequest.getDefaultInstance(),
                SnapshotResponse.getDefaultInstance()),
            CallOptions.DEFAULT.withDeadlineAfter(10, TimeUnit.SECONDS),
            SnapshotRequest.getDefaultInstance())
        .forEachRemaining(answers::add);

    byte[] digest = answers.remove(answers.size() - 1).getBlob().toByteArray();
    byte[] data =
        answers.stream()
            .map(SnapshotResponse::getBlob)
            .reduce(ByteString::concat)
            .orElseThrow()
            .toByteArray();
    assertThat(data.length % 512).isZero();
    assertThat(digest).isEqualTo(MessageDigest.getInstance("SHA-256").digest(data));
    assertThat(answers.get(0).getRemainingBytes())
        .isEqualTo(data.length - answers.get(0).getBlob().size());
    assertThat(answers.get(answers.size() - 1).getRemainingBytes()).isZero();

    Path file = directory.resolve("snapshot");
    Files.write(file, data);
    Files.write(file, digest, StandardOpenOption.APPEND);
    BackupFile.verify(file);
  }

  private static Member moved(Member member, String peerUrl) {
    return call(
            "Cluster/MemberUpdate",
            MemberUpdateRequest.newBuilder().setID(member.getID()).addPeerURLs(peerUrl).build(),
            MemberUpdateResponse.getDefaultInstance())
        .getMembers(0);
  }

  private static String refusal(ThrowingCallable call) {
    return catchThrowableOfType(StatusRuntimeException.class, call).getMessage();
  }

  @Test
  void fieldsOfANewerEtcdAreIgnored() throws Exception {
    UnknownFieldSet later =
        UnknownFieldSet.newBuilder()
            .addField(999, UnknownFieldSet.Field.newBuilder().addVarint(1).build())
            .build();
    call(
        "KV/Put",
        putting("new", "1").setUnknownFields(later).build(),
        PutResponse.getDefaultInstance());

    assertThat(post("/v3/kv/range", "{\"key\":\"bmV3\",\"later\":[1]}").body())
        .contains("\"value\":\"MQ==\"");
  }

  @Test
  void garbageClosesOnlyItsOwnConnection() throws IOException {
    for (String beginning : List.of("", "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n")) {
      try (Socket socket = new Socket("127.0.0.1", node.port())) {
        socket.setSoTimeout(10_000);
        socket
            .getOutputStream()
            .write((beginning + "\1garbage\r\n".repeat(9)).getBytes(StandardCharsets.US_ASCII));
        assertThat(socket.getInputStream().readAllBytes())
            .as("a refusal, then the end")
            .isNotEmpty();
      }
    }
    assertThat(put("after garbage", "1").getHeader().getRevision()).isPositive();
  }

  @Test
  void anErrorHasEtcdsCodeAndText() {
    StatusRuntimeException refused =
        catchThrowableOfType(StatusRuntimeException.class, () -> put("", "x"));
    assertThat(refused.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
    assertThat(refused.getStatus().getDescription()).isEqualTo("etcdserver: key is not provided");
  }

  @Test
  void allWatchesOfACallReportChangesAsTheyHappen() throws InterruptedException {
    BlockingQueue<WatchResponse> answers = new LinkedBlockingQueue<>();
    StreamObserver<WatchRequest> requests =
        ClientCalls.asyncBidiStreamingCall(
            channel.newCall(
                method(
                    "Watch/Watch",
                    MethodDescriptor.MethodType.BIDI_STREAMING,
                    WatchRequest.getDefaultInstance(),
                    WatchResponse.getDefaultInstance()),
                CallOptions.DEFAULT),
            new StreamObserver<WatchResponse>() {
              @Override
              public void onNext(WatchResponse answer) {
                answers.add(answer);
              }

              @Override
              public void onError(Throwable failure) {}

              @Override
              public void onCompleted() {}
            });
    for (int watch = 0; watch < 3; watch++) {
      requests.onNext(
          WatchRequest.newBuilder()
              .setCreateRequest(
                  WatchCreateRequest.newBuilder()
                      .setKey(bytes("watch/"))
                      .setRangeEnd(bytes("watch0")))
              .build());
      assertThat(answers.poll(10, TimeUnit.SECONDS).getCreated()).isTrue();
    }
    put("watch/a", "1");
    for (int watch = 0; watch < 3; watch++) {
      WatchResponse answer = answers.poll(10, TimeUnit.SECONDS);
      assertThat(answer.getWatchId()).isEqualTo(watch);
      Event event = answer.getEvents(0);
      assertThat(event.getKv().getValue()).isEqualTo(bytes("1"));
    }
    requests.onCompleted();
  }

  @Test
  void theMemberListNamesTheAddressForClients() {
    MemberListResponse members =
        call(
            "Cluster/MemberList",
            MemberListRequest.getDefaultInstance(),
            MemberListResponse.getDefaultInstance());
    assertThat(members.getMembers(0).getClientURLs(0)).isEqualTo("http://127.0.0.1:" + node.port());
  }

  private static HttpResponse<String> post(String path, String body)
      throws IOException, InterruptedException {
    return post(path, body, "");
  }

  private static HttpResponse<String> post(String path, String body, String token)
      throws IOException, InterruptedException {
    URI uri = URI.create("http://127.0.0.1:" + node.port() + path);
    return WEB.send(
        HttpRequest.newBuilder(uri)
            .header("Authorization", token)
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  @Test
  void jsonIsServedOnTheSamePort() throws Exception {
    assertThat(post("/v3/kv/put", "{\"key\":\"anNvbg==\",\"value\":\"MQ==\"}").statusCode())
        .isEqualTo(200);
    assertThat(post("/v3/kv/range", "{\"key\":\"anNvbg==\"}").body())
        .contains("\"value\":\"MQ==\"", "\"count\":\"1\"");

    HttpResponse<String> refused = post("/v3/kv/put", "{}");
    assertThat(refused.statusCode()).isEqualTo(400);
    assertThat(refused.body())
        .contains("\"message\":\"etcdserver: key is not provided\"", "\"code\":3");
    assertThat(post("/v3/kv/none", "{}").statusCode()).isEqualTo(404);
    assertThat(post("/v3/kv/put", "{").statusCode()).isEqualTo(400);
  }

  @Test
  void aSilentConnectionIsClosed() throws IOException {
    silent.setSoTimeout(30_000);
    assertThat(silent.getInputStream().read()).isEqualTo(-1);
  }

  @Test
  void otherRequestsAreForTheHttpInterface() throws Exception {
    put("one-port", "1");
    URI uri = URI.create("http://127.0.0.1:" + node.port() + "/v1/kv/one-port");
    HttpResponse<String> found =
        WEB.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
    assertThat(found.body()).isEqualTo("1");
  }

  @Test
  void smallAnswersWaitForNoMemory() {
    MemoryBudget answers = resources.answers();
    MemoryBudget.Reservation all = answers.reserve("a", answers.size()).join();
    try {
      TxnResponse done =
          call(
              "KV/Txn",
              TxnRequest.newBuilder()
                  .addSuccess(RequestOp.newBuilder().setRequestPut(putting("small/a", "1")))
                  .addSuccess(RequestOp.newBuilder().setRequestRange(all("small/", "small0")))
                  .build(),
              TxnResponse.getDefaultInstance());

      assertThat(done.getResponses(1).getResponseRange().getKvs(0).getValue())
          .isEqualTo(bytes("1"));
      assertThat(range(all("small/", "small0")).getCount()).isEqualTo(1);
    } finally {
      all.release();
    }
  }

  /** etcd limits the whole request to 1.5 MiB, so the largest value is slightly smaller. */
  @Test
  void valuesAreAsLargeAsInEtcd() {
    int largest = 3 * 512 * 1024;
    String value = "x".repeat(largest - 20);
    put("largest", value);
    assertThat(range(RangeRequest.newBuilder().setKey(bytes("largest"))).getKvs(0).getValue())
        .isEqualTo(bytes(value));
    StatusRuntimeException refused =
        catchThrowableOfType(
            StatusRuntimeException.class, () -> put("largest", "x".repeat(largest)));
    assertThat(refused.getStatus().getDescription()).isEqualTo("etcdserver: request is too large");
  }

  @Test
  void jsonResponsesMatchEtcd() throws Exception {
    Process suite;
    try {
      suite =
          new ProcessBuilder(
                  "python3",
                  Repository.path("src/service/server/test/etcd/json-gateway").toString(),
                  "127.0.0.1:" + node.port())
              .redirectErrorStream(true)
              .start();
    } catch (IOException e) {
      assumeTrue(false, "there is no python3 here: " + e.getMessage());
      return;
    }
    String output = new String(suite.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(suite.waitFor()).as(output).isZero();
  }

  private static JsonNode ask(String path, String body) {
    return ask(path, body, "");
  }

  private static JsonNode ask(String path, String body, String token) {
    try {
      return new ObjectMapper().readTree(post("/v3/" + path, body, token).body());
    } catch (IOException | InterruptedException e) {
      throw new AssertionError(e);
    }
  }

  static void await(BooleanSupplier condition) {
    boolean holds =
        Poll.until(Duration.ofSeconds(20), Duration.ofMillis(10), condition::getAsBoolean);
    assertThat(holds).as("the condition holds in time").isTrue();
  }

  private static String problem(String path, String body, String token) {
    return ask(path, body, token).path("message").asText();
  }

  private static String token(String user) {
    String password = "{\"name\":\"" + user + "\",\"password\":\"secret\"}";
    return ask("auth/authenticate", password).path("token").asText();
  }

  private static int read(String path, String token) throws IOException, InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.port() + path))
            .header("Authorization", "Bearer " + token)
            .build();
    return WEB.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
  }

  /** Checks role permissions through both the etcd API and the HTTP API. */
  @Test
  void usersMayDoWhatTheirRolesAllow() throws Exception {
    String key = "{\"key\":\"dXNlcg==\"}"; // user
    String other = "{\"key\":\"b3RoZXI=\"}";
    for (String name : List.of("root", "ann")) {
      ask("auth/user/add", "{\"name\":\"" + name + "\",\"password\":\"secret\"}");
    }
    assertThat(problem("auth/enable", "{}", ""))
        .isEqualTo("etcdserver: root user does not have root role");
    ask("auth/user/grant", "{\"user\":\"root\",\"role\":\"root\"}");
    ask("auth/role/add", "{\"name\":\"app\"}");
    assertThat(problem("auth/role/grant", "{\"name\":\"app\",\"perm\":{\"permType\":2}}", ""))
        .isEqualTo("etcdserver: invalid auth management");
    ask("auth/role/grant", "{\"name\":\"app\",\"perm\":{\"permType\":2,\"key\":\"dXNlcg==\"}}");
    ask("auth/user/grant", "{\"user\":\"ann\",\"role\":\"app\"}");
    ask("auth/enable", "{}");
    String root = token("root");
    try {
      String ann = token("ann");
      assertThat(problem("kv/put", key, "")).isEqualTo("etcdserver: user name is empty");
      assertThat(problem("kv/put", key, "x")).isEqualTo("etcdserver: invalid auth token");
      String password = "{\"name\":\"ann\",\"password\":\"secret\"}";
      assertThat(problem("auth/authenticate", password, "x")).as("shows an old token").isEmpty();
      assertThat(problem("kv/put", key, ann)).isEmpty();
      assertThat(problem("kv/put", other, ann)).isEqualTo("etcdserver: permission denied");
      assertThat(problem("auth/user/list", "{}", ann)).isEqualTo("etcdserver: permission denied");
      assertThat(problem("auth/user/get", "{\"name\":\"ann\"}", ann)).isEmpty();
      assertThat(read("/v1/kv/user", ann)).isEqualTo(200);
      assertThat(read("/v1/kv/other", ann)).isEqualTo(403);
      assertThat(read("/v1/snapshot", ann)).isEqualTo(403);
      assertThat(read("/v1/kv/other", root)).isEqualTo(404);
      assertThat(read("/v1/kv/user", "x")).isEqualTo(401);

      ask("auth/user/changepw", "{\"name\":\"ann\",\"password\":\"new\"}", root);
      assertThat(problem("kv/range", key, ann)).isEqualTo("etcdserver: invalid auth token");
    } finally {
      ask("auth/disable", "{}", root);
    }
    assertThat(problem("kv/put", other, "")).isEmpty();
  }

  @Test
  void aJavaClientLogsInAgainWhenItsTokenBecomesInvalid() {
    for (String name : List.of("root", "bob")) {
      ask("auth/user/add", "{\"name\":\"" + name + "\",\"password\":\"secret\"}");
      ask("auth/user/grant", "{\"user\":\"" + name + "\",\"role\":\"root\"}");
    }
    try (SynodClient bob = client("secret");
        SynodClient stranger = client("guessed")) {
      assertThat(bob.get("user").block()).as("before users are enabled").isNotNull();
      ask("auth/enable", "{}");
      assertThat(bob.put("user", "1").block().isApplied()).isTrue();
      assertThatThrownBy(() -> stranger.get("user").block())
          .isInstanceOfSatisfying(
              RefusedException.class, e -> assertThat(e.reason()).isEqualTo(Reason.UNAUTHENTICATED))
          .hasMessageContaining(
              "refuses user bob: there is no such user, or the password is wrong");

      // After authentication is disabled, tokens are signed with a new key.
      ask("auth/disable", "{}", token("root"));
      ask("auth/enable", "{}");
      assertThat(bob.put("user", "2").block().isApplied()).isTrue();
      ask("auth/user/changepw", "{\"name\":\"bob\",\"password\":\"new\"}", token("root"));
      assertThatThrownBy(() -> bob.get("user").block()).hasMessageContaining("password is wrong");
    } finally {
      ask("auth/disable", "{}", token("root"));
      ask("auth/user/delete", "{\"name\":\"root\"}");
    }
  }

  private static SynodClient client(String password) {
    return SynodClient.connect(
        ClientSettings.builder().address("127.0.0.1:" + node.port()).user("bob", password).build());
  }

  @Test
  void keysAreDeletedWithTheirLease() {
    String lease = ask("lease/grant", "{\"TTL\":2}").path("ID").asText();
    String named = "{\"ID\":" + lease + "}";
    ask("kv/put", "{\"key\":\"bGVhc2Vk\",\"lease\":" + lease + "}");

    JsonNode renewed = ask("lease/keepalive", named);
    assertThat(renewed.path("result").path("TTL").asText()).as(renewed.toString()).isEqualTo("2");
    assertThat(ask("lease/timetolive", "{\"keys\":true,\"ID\":" + lease + "}").path("keys"))
        .hasSize(1);
    assertThat(ask("lease/leases", "{}").path("leases").toString()).contains(lease);

    await(() -> !ask("kv/range", "{\"key\":\"bGVhc2Vk\"}").has("count"));
    assertThat(ask("lease/keepalive", named).path("result").has("TTL")).isFalse();
    assertThat(ask("lease/revoke", named).path("message").asText())
        .isEqualTo("etcdserver: requested lease not found");
  }

  @Test
  void leasesAreAlsoServedAtEtcdsPathsUnderKv() {
    String lease = ask("lease/grant", "{\"TTL\":600}").path("ID").asText();
    String named = "{\"ID\":" + lease + "}";

    assertThat(ask("kv/lease/timetolive", named).path("grantedTTL").asText()).isEqualTo("600");
    assertThat(ask("kv/lease/leases", "{}").findValuesAsText("ID")).contains(lease);
    ask("kv/lease/revoke", named);
    assertThat(ask("lease/timetolive", named).path("TTL").asText()).isEqualTo("-1");
  }

  @Test
  void theNextWaiterGetsTheLockWhenItIsReleased() throws Exception {
    String lock = "{\"name\":\"bG9jaw==\"}";
    String first = ask("lock/lock", lock).path("key").asText();
    CompletableFuture<JsonNode> second = Background.supply(() -> ask("lock/lock", lock));
    await(() -> range(all("lock/", "lock0")).getCount() == 2);
    assertThat(second).isNotDone();

    ask("lock/unlock", "{\"key\":\"" + first + "\"}");
    assertThat(second.get(10, TimeUnit.SECONDS).path("key").asText()).isNotEmpty();
    assertThat(range(all("lock/", "lock0")).getCount()).isEqualTo(1);
  }

  @Test
  void aProclamationWithoutALeaseLeavesNoPermanentKey() {
    ObjectNode won =
        (ObjectNode) ask("election/campaign", "{\"name\":\"dGVybQ==\"}").path("leader");
    ask("election/proclaim", "{\"leader\":" + won.without("lease") + "}");
    KeyValue leader = range(all("term/", "term0")).getKvs(0);
    assertThat(leader.getVersion()).isEqualTo(2);
    assertThat(leader.getLease()).isNotZero();
  }

  @Test
  void aClientThatDisconnectsLeavesTheLockQueue() {
    String lock = "{\"name\":\"bGluZQ==\"}";
    ask("lock/lock", lock);
    HttpRequest waiting =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + node.port() + "/v3/lock/lock"))
            .POST(HttpRequest.BodyPublishers.ofString(lock))
            .build();
    CompletableFuture<?> second = WEB.sendAsync(waiting, HttpResponse.BodyHandlers.ofString());
    await(() -> range(all("line/", "line0")).getCount() == 2);
    second.cancel(true);
    await(() -> range(all("line/", "line0")).getCount() == 1);
  }

  @Test
  void anElectionHasALeaderUntilItResigns() {
    String election = "{\"name\":\"ZWxlY3Rpb24=\"";
    JsonNode won = ask("election/campaign", election + ",\"value\":\"YW5u\"}").path("leader");
    assertThat(ask("election/leader", election + "}").path("kv").path("value").asText())
        .isEqualTo("YW5u");
    ask("election/proclaim", "{\"value\":\"Ym9i\",\"leader\":" + won + "}");
    assertThat(ask("election/leader", election + "}").path("kv").path("value").asText())
        .isEqualTo("Ym9i");

    ask("election/resign", "{\"leader\":" + won + "}");
    assertThat(ask("election/leader", election + "}").path("message").asText())
        .isEqualTo("election: no leader");
  }

  private static RequestOp.Builder deleteOperation(ByteString key) {
    return RequestOp.newBuilder()
        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(key));
  }
}
