package synod.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.fasterxml.jackson.databind.JsonNode;
import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.shaded.io.grpc.netty.NettyChannelBuilder;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.api.http.io.Json;
import synod.etcd.messages.CompactionRequest;
import synod.etcd.messages.CompactionResponse;
import synod.etcd.messages.DeleteRangeRequest;
import synod.etcd.messages.KeyValue;
import synod.etcd.messages.LeaseGrantRequest;
import synod.etcd.messages.LeaseGrantResponse;
import synod.etcd.messages.LeaseTimeToLiveRequest;
import synod.etcd.messages.LeaseTimeToLiveResponse;
import synod.etcd.messages.RangeRequest;
import synod.etcd.messages.RangeResponse;
import synod.etcd.messages.RangeStreamResponse;
import synod.etcd.messages.RequestOp;
import synod.etcd.messages.TxnRequest;
import synod.etcd.messages.TxnResponse;
import synod.etcd.messages.WatchRequest;
import synod.etcd.messages.WatchResponse;
import synod.server.OneNode;

/** Tests responses that a real node sends in many slices. */
class LargeAnswersIT {
  private static final int KEYS = 600;
  private static final int VALUE_BYTES = 10_000;

  @TempDir private static Path directory;
  private static int port;
  private static OneNode node;
  private static ManagedChannel channel;

  @BeforeAll
  static void start() {
    node = new OneNode(directory);
    port = node.port();
    channel =
        NettyChannelBuilder.forAddress("127.0.0.1", port)
            .usePlaintext()
            .flowControlWindow(64 << 10)
            .maxInboundMessageSize(Integer.MAX_VALUE)
            .build();
    fill("shared/", 'a', 0);
  }

  @AfterAll
  static void stop() {
    channel.shutdownNow();
    node.close();
  }

  @Test
  void aRangeOfAnyLengthIsReturnedInAnyOrder() {
    RangeResponse descending = range(all("shared/").setSortOrder(RangeRequest.SortOrder.DESCEND));
    assertThat(descending.getKvsList())
        .extracting(KeyValue::getKey)
        .isEqualTo(IntStream.range(0, KEYS).mapToObj(i -> key("shared/", KEYS - 1 - i)).toList());

    RangeResponse limited =
        range(all("shared/").setSortTarget(RangeRequest.SortTarget.MOD).setLimit(KEYS - 1));
    assertThat(limited.getKvsCount()).isEqualTo(KEYS - 1);
    assertThat(limited.getMore()).isTrue();
    assertThat(limited.getCount()).isEqualTo(KEYS);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                                                | 600 | true
          limit: 1                                          | 1   | false
          limit: 27                                         | 27  | false
          limit: 599                                        | 599 | true
          limit: 600                                        | 600 | true
          limit: 601 serializable: true                     | 600 | true
          keys_only: true                                   | 600 | true
          count_only: true                                  | 0   | false
          range_end: ""                                     | 0   | false
          key: "shared/0007" range_end: ""                  | 1   | false
          range_end: "a"                                    | 0   | false
          sort_order: DESCEND limit: 90                     | 90  | true
          sort_order: DESCEND sort_target: MOD limit: 150   | 150 | true
          sort_target: VALUE limit: 90                      | 90  | true
          min_mod_revision: 4 max_create_revision: 5        | 200 | true
          """)
  void theMessagesOfARangeStreamMergeIntoTheRange(String options, int keys, boolean isDivided)
      throws TextFormat.ParseException {
    RangeRequest.Builder request = all("shared/");
    TextFormat.merge(options, request);

    List<RangeResponse> messages = messages(request);

    assertThat(messages.size() > 1).isEqualTo(isDivided);
    assertThat(assertMergesIntoTheRange(messages, request).getKvsCount()).isEqualTo(keys);
  }

  @Test
  void aRangeStreamReadsOldRevisionsAndFailsWhereARangeFails() {
    long first = fill("old/", 'a', 0);
    TxnRequest.Builder change = TxnRequest.newBuilder();
    change.addSuccessBuilder().getRequestPutBuilder().setKey(key("old/", 0));
    change.addSuccessBuilder().getRequestPutBuilder().setKey(key("old/", KEYS));
    change
        .addSuccessBuilder()
        .getRequestDeleteRangeBuilder()
        .setKey(key("old/", 100))
        .setRangeEnd(key("old/", 200));
    long changed = transact(change).getHeader().getRevision();
    compact(first);

    RangeRequest.Builder old = all("old/").setRevision(first);
    RangeResponse merged = assertMergesIntoTheRange(messages(old), old);
    assertAllHave('a', merged.getKvsList());
    assertThat(merged.getHeader().getRevision()).isEqualTo(changed);
    assertThat(assertMergesIntoTheRange(messages(old.setLimit(150)), old).getCount())
        .isEqualTo(KEYS);

    for (RangeRequest.Builder refused :
        List.of(
            all("old/").setRevision(first - 1),
            all("old/").setRevision(changed + 1),
            all("old/").clearKey())) {
      Throwable ofRange = catchThrowable(() -> range(refused));
      assertThat(ofRange).hasMessageContaining("etcdserver: ");
      assertThatThrownBy(() -> messages(refused)).hasMessage(ofRange.getMessage());
    }
  }

  @Test
  void aRangeStreamAtAnOldRevisionOutlivesTheCompactionOfThatRevision() {
    RangeRequest.Builder old = all("compacted/").setRevision(fill("compacted/", 'a', 0));
    long overwritten = fill("compacted/", 'b', 0);
    RangeResponse expected = range(old);
    Iterator<RangeStreamResponse> stream = stream(old);
    RangeResponse.Builder merged = stream.next().getRangeResponse().toBuilder();

    call(
        "KV/Compact",
        CompactionRequest.newBuilder().setRevision(overwritten).setPhysical(true).build(),
        CompactionResponse.getDefaultInstance());

    assertThatThrownBy(() -> range(old)).hasMessageContaining("has been compacted");
    stream.forEachRemaining(message -> merged.mergeFrom(message.getRangeResponse()));
    assertAllHave('a', merged.getKvsList());
    assertThat(merged.build().equals(expected)).isTrue();
  }

  private static List<RangeResponse> messages(RangeRequest.Builder request) {
    List<RangeResponse> messages = new ArrayList<>();
    stream(request).forEachRemaining(message -> messages.add(message.getRangeResponse()));
    return messages;
  }

  private static RangeResponse assertMergesIntoTheRange(
      List<RangeResponse> messages, RangeRequest.Builder request) {
    RangeResponse.Builder merged = RangeResponse.newBuilder();
    for (RangeResponse message : messages) {
      assertThat(merged.clone().clearKvs().build())
          .as("the fields other than keys before the last message")
          .isEqualTo(RangeResponse.getDefaultInstance());
      merged.mergeFrom(message);
    }
    // A failure of isEqualTo would print megabytes.
    assertThat(merged.build().equals(range(request))).isTrue();
    return merged.build();
  }

  @Test
  void aWatchFromAListsRevisionMissesNothing() {
    fill("watched/", 'a', 0);
    Iterator<RangeStreamResponse> stream = stream(all("watched/"));
    RangeResponse.Builder list = stream.next().getRangeResponse().toBuilder();
    TxnRequest.Builder change = TxnRequest.newBuilder();
    change.addSuccessBuilder().getRequestPutBuilder().setKey(key("watched/", KEYS - 1));
    long changed = transact(change).getHeader().getRevision();
    stream.forEachRemaining(message -> list.mergeFrom(message.getRangeResponse()));

    WatchRequest.Builder watch = WatchRequest.newBuilder();
    watch
        .getCreateRequestBuilder()
        .setKey(key("watched/", KEYS - 1))
        .setStartRevision(list.getHeader().getRevision() + 1);
    Iterator<WatchResponse> events =
        responses("Watch/Watch", watch.build(), WatchResponse.getDefaultInstance());

    assertAllHave('a', list.getKvsList());
    assertThat(events.next().getCreated()).isTrue();
    assertThat(events.next().getEvents(0).getKv().getModRevision()).isEqualTo(changed);
  }

  @Test
  void aSlowListKeepsItsRevisionAndItsDataBesideWritesAndACompaction() {
    long revision = fill("slow/", 'a', 0);
    Iterator<RangeStreamResponse> stream = stream(all("slow/"));
    RangeResponse.Builder merged = stream.next().getRangeResponse().toBuilder();

    long overwritten = fill("slow/", 'b', 0);
    compact(overwritten);
    // The data that the compaction made obsolete is deleted when later log entries are applied.
    fill("slow/", 'c', 0);

    stream.forEachRemaining(message -> merged.mergeFrom(message.getRangeResponse()));
    assertThat(merged.getHeader().getRevision()).isEqualTo(revision);
    assertAllHave('a', merged.getKvsList());
  }

  @Test
  void aTransactionReturnsItsRangesAndPreviousValuesWhateverTheirLength() {
    fill("txn/", 'a', 0);
    RangeRequest list = all("txn/").build();
    DeleteRangeRequest.Builder delete =
        DeleteRangeRequest.newBuilder()
            .setKey(list.getKey())
            .setRangeEnd(list.getRangeEnd())
            .setPrevKv(true);

    TxnResponse done =
        transact(
            TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder().setRequestRange(list))
                .addSuccess(RequestOp.newBuilder().setRequestDeleteRange(delete))
                .addSuccess(RequestOp.newBuilder().setRequestRange(list)));

    assertAllHave('a', done.getResponses(0).getResponseRange().getKvsList());
    assertAllHave('a', done.getResponses(1).getResponseDeleteRange().getPrevKvsList());
    assertThat(done.getResponses(2).getResponseRange().getKvsList()).isEmpty();
  }

  @Test
  void jsonResponsesHaveAnyLength() throws Exception {
    String range =
        "{\"key\":\"%s\",\"range_end\":\"%s\"}".formatted(b64("shared/"), b64("shared0"));
    JsonNode list = json(post("/v3/kv/range", range));
    assertThat(list.get("kvs")).hasSize(KEYS);
    assertThat(list.get("count").asInt()).isEqualTo(KEYS);
    assertThat(list.at("/kvs/599/value").binaryValue()).hasSize(VALUE_BYTES);
  }

  @Test
  void aJsonTransactionKeepsItsPreviousValuesBesideACompaction() throws Exception {
    fill("http/", 'a', 0);
    String delete =
        "{'success':[{'request_delete_range':{'key':'%s','range_end':'%s','prev_kv':true}}]}"
            .formatted(b64("http/"), b64("http0"));
    InputStream unread = post("/v3/kv/txn", delete.replace('\'', '"'));
    compact(fill("http/", 'b', 0));
    fill("http/", 'c', 0);

    JsonNode previous = json(unread).at("/responses/0/response_delete_range/prev_kvs");
    assertThat(previous).hasSize(KEYS);
    assertThat(previous.at("/599/value").binaryValue()[0]).isEqualTo((byte) 'a');
  }

  @Test
  void aLeaseListsAllItsKeys() {
    LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(600).build();
    long id = call("Lease/LeaseGrant", grant, LeaseGrantResponse.getDefaultInstance()).getID();
    fill("leased/", 'a', id);

    LeaseTimeToLiveRequest ask =
        LeaseTimeToLiveRequest.newBuilder().setID(id).setKeys(true).build();
    assertThat(
            call("Lease/LeaseTimeToLive", ask, LeaseTimeToLiveResponse.getDefaultInstance())
                .getKeysList())
        .isEqualTo(IntStream.range(0, KEYS).mapToObj(i -> key("leased/", i)).toList());
  }

  private static void assertAllHave(char letter, List<KeyValue> entries) {
    assertThat(entries.stream().filter(entry -> entry.getValue().equals(value(letter))).count())
        .isEqualTo(KEYS);
  }

  /** Puts all keys with a prefix, and returns the last revision. */
  private static long fill(String prefix, char letter, long lease) {
    long revision = 0;
    for (int first = 0; first < KEYS; first += 100) {
      TxnRequest.Builder puts = TxnRequest.newBuilder();
      for (int i = first; i < first + 100; i++) {
        puts.addSuccessBuilder()
            .getRequestPutBuilder()
            .setKey(key(prefix, i))
            .setValue(value(letter))
            .setLease(lease);
      }
      revision = transact(puts).getHeader().getRevision();
    }
    return revision;
  }

  private static ByteString key(String prefix, int index) {
    return ByteString.copyFromUtf8("%s%04d".formatted(prefix, index));
  }

  private static ByteString value(char letter) {
    return ByteString.copyFromUtf8(String.valueOf(letter).repeat(VALUE_BYTES));
  }

  private static RangeRequest.Builder all(String prefix) {
    return RangeRequest.newBuilder()
        .setKey(ByteString.copyFromUtf8(prefix))
        .setRangeEnd(ByteString.copyFromUtf8(prefix.replace('/', '0')));
  }

  private static RangeResponse range(RangeRequest.Builder request) {
    return call("KV/Range", request.build(), RangeResponse.getDefaultInstance());
  }

  private static TxnResponse transact(TxnRequest.Builder request) {
    return call("KV/Txn", request.build(), TxnResponse.getDefaultInstance());
  }

  private static void compact(long revision) {
    CompactionRequest request = CompactionRequest.newBuilder().setRevision(revision).build();
    call("KV/Compact", request, CompactionResponse.getDefaultInstance());
  }

  private static Iterator<RangeStreamResponse> stream(RangeRequest.Builder request) {
    return responses("KV/RangeStream", request.build(), RangeStreamResponse.getDefaultInstance());
  }

  private static <A extends Message> A call(String name, Message request, A example) {
    Iterator<A> responses = responses(name, request, example);
    A only = responses.next();
    assertThat(responses.hasNext()).isFalse();
    return only;
  }

  private static <A extends Message> Iterator<A> responses(
      String name, Message request, A example) {
    MethodDescriptor<Message, A> method =
        MethodDescriptor.<Message, A>newBuilder()
            .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
            .setFullMethodName("etcdserverpb." + name)
            .setRequestMarshaller(ProtoUtils.marshaller(request.getDefaultInstanceForType()))
            .setResponseMarshaller(ProtoUtils.marshaller(example))
            .build();
    return ClientCalls.blockingServerStreamingCall(
        channel, method, CallOptions.DEFAULT.withDeadlineAfter(30, TimeUnit.SECONDS), request);
  }

  private static InputStream post(String path, String body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
            .version(HttpClient.Version.HTTP_1_1)
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(body))
            .build();
    HttpResponse<InputStream> response =
        HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofInputStream());
    assertThat(response.statusCode()).isEqualTo(200);
    return response.body();
  }

  private static JsonNode json(InputStream body) throws IOException {
    return Json.mapper().readTree(body);
  }

  private static String b64(String text) {
    return Base64.getEncoder().encodeToString(ByteString.copyFromUtf8(text).toByteArray());
  }
}
