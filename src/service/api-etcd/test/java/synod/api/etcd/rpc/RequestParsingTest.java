package synod.api.etcd.rpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.etcd.messages.AuthUserGetRequest;
import synod.etcd.messages.CampaignRequest;
import synod.etcd.messages.DeleteRangeRequest;
import synod.etcd.messages.LeaderKey;
import synod.etcd.messages.LeaderRequest;
import synod.etcd.messages.LockRequest;
import synod.etcd.messages.MemberAddRequest;
import synod.etcd.messages.ProclaimRequest;
import synod.etcd.messages.PutRequest;
import synod.etcd.messages.RangeRequest;
import synod.etcd.messages.RequestOp;
import synod.etcd.messages.ResignRequest;
import synod.etcd.messages.TxnRequest;
import synod.etcd.messages.WatchCreateRequest;
import synod.etcd.messages.WatchRequest;
import synod.model.internal.RequestLimits;
import synod.testsupport.Allocation;

/**
 * A request within the size limit cannot expand into a large object graph, in either protobuf or
 * JSON.
 */
class RequestParsingTest {
  private static final Format GRPC = new GrpcFormat(RequestLimits.DEFAULT);
  private static final Format JSON = new JsonFormat(RequestLimits.DEFAULT);

  private static <Q extends Message> Q parse(Format format, byte[] bytes, Q example) {
    return format.read(ByteBuffer.wrap(bytes), bytes.length, example);
  }

  private static Message sent(boolean isJson, Message request) {
    Format format = isJson ? JSON : GRPC;
    return parse(format, format.write(request, false), request.getDefaultInstanceForType());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "f00101"})
  void aLargeValueSharesTheBufferUnlessThatWouldRetainOtherBytes(String unknownField) {
    PutRequest put =
        PutRequest.newBuilder().setValue(ByteString.copyFrom(new byte[100_000])).build();
    byte[] bytes =
        ByteString.copyFrom(GRPC.write(put, false))
            .concat(ByteString.fromHex(unknownField))
            .toByteArray();

    PutRequest parsed = parse(GRPC, bytes, PutRequest.getDefaultInstance());
    assertThat(parsed).isEqualTo(put);
    bytes[1_000] = 1;
    assertThat(parsed.getValue().equals(put.getValue())).isEqualTo(!unknownField.isEmpty());
  }

  @Test
  void unknownFieldsAndGroupsAreDiscarded() {
    String unknown = "7b".repeat(90) + "f00101" + "7c".repeat(90) + "f20101ff";
    byte[] bytes = HexFormat.of().parseHex("0000000000" + unknown.repeat(1_000) + "0a016b");

    assertThat(parse(GRPC, bytes, RangeRequest.getDefaultInstance()))
        .isEqualTo(RangeRequest.newBuilder().setKey(ByteString.copyFromUtf8("k")).build());
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void longListsAreRefusedByTheParser(boolean isJson) {
    int many = 10_000;
    TxnRequest.Builder empty =
        TxnRequest.newBuilder()
            .addAllSuccess(Collections.nCopies(many, RequestOp.getDefaultInstance()));
    assertThatThrownBy(() -> sent(isJson, nested(empty.build())))
        .isSameAs(EtcdError.TOO_MANY_OPERATIONS);

    WatchCreateRequest.Builder filters =
        WatchCreateRequest.newBuilder().addAllFiltersValue(Collections.nCopies(many, 1));
    assertThatThrownBy(
            () -> sent(isJson, WatchRequest.newBuilder().setCreateRequest(filters).build()))
        .isSameAs(EtcdError.TOO_LARGE);

    Message urls =
        MemberAddRequest.newBuilder().addAllPeerURLs(Collections.nCopies(many, "x")).build();
    assertThatThrownBy(() -> sent(isJson, urls)).isSameAs(EtcdError.TOO_LARGE);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTransactionWithTheMostStepsIsParsed(boolean isJson) {
    RequestOp put = RequestOp.newBuilder().setRequestPut(PutRequest.getDefaultInstance()).build();
    TxnRequest most =
        TxnRequest.newBuilder()
            .addAllSuccess(Collections.nCopies(RequestLimits.DEFAULT.maxSteps(), put))
            .build();
    assertThat(sent(isJson, most)).isEqualTo(most);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void deepNestingIsRefused(boolean isJson) {
    TxnRequest deep = TxnRequest.getDefaultInstance();
    for (int i = 0; i < 49; i++) {
      deep = nested(deep);
    }
    assertThat(sent(isJson, deep)).isEqualTo(deep);

    TxnRequest tooDeep = nested(nested(deep));
    assertThatThrownBy(() -> sent(isJson, tooDeep)).isInstanceOf(EtcdError.class);
  }

  private static TxnRequest nested(TxnRequest inner) {
    return TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(inner)).build();
  }

  @Test
  void anErrorQuotesOnlyTheBeginningOfALongValue() {
    byte[] json = ("{\"limit\":\"" + "9".repeat(60_000) + "\"}").getBytes(UTF_8);
    assertThatThrownBy(() -> parse(JSON, json, RangeRequest.getDefaultInstance()))
        .isInstanceOf(EtcdError.class)
        .message()
        .hasSizeLessThan(300);
  }

  @ParameterizedTest
  @ValueSource(strings = {"name", "rev", "key"})
  void aLongJsonTextWithAWideCharacterIsNotCopiedAsAString(String field) {
    String text = "-_" + "A".repeat(3_000_000) + "\u20ac";
    byte[] json = ("{\"" + field + "\":\"" + text + "\"}").getBytes(UTF_8);
    Message example =
        field.equals("name")
            ? AuthUserGetRequest.getDefaultInstance()
            : LeaderKey.getDefaultInstance();
    Runnable refused =
        () -> assertThatThrownBy(() -> parse(JSON, json, example)).isInstanceOf(EtcdError.class);
    refused.run(); // loads the classes

    assertThat(Allocation.of(refused)).isLessThan(2L * json.length);
  }

  @ParameterizedTest
  @ValueSource(strings = {"{\"limit\":\"*\"}", "{\"limit\":*}", "{\"other\":[0.*]}", "{\"*\":1}"})
  void aLongJsonTokenIsRefusedBeforeItIsBuffered(String template) {
    byte[] json = template.replace("*", "1".repeat(3_000_000)).getBytes(UTF_8);
    Runnable refused =
        () ->
            assertThatThrownBy(() -> parse(JSON, json, RangeRequest.getDefaultInstance()))
                .isInstanceOf(EtcdError.class);
    refused.run(); // loads the classes

    assertThat(Allocation.of(refused)).isLessThan(1 << 20);
  }

  @Test
  void aLongValueIsDecodedWithoutCopiesOfItsText() {
    byte[] value = new byte[2_300_000];
    new Random(1).nextBytes(value);
    String text = Base64.getUrlEncoder().withoutPadding().encodeToString(value);
    byte[] json =
        ("{\"\u20ac\":\"\\\"\",\"value\":\"" + text + "\",\"prev_kv\":true}").getBytes(UTF_8);
    PutRequest example = PutRequest.getDefaultInstance();

    assertThat(parse(JSON, json, example))
        .isEqualTo(
            PutRequest.newBuilder().setValue(ByteString.copyFrom(value)).setPrevKv(true).build());
    assertThat(Allocation.of(() -> parse(JSON, json, example))).isLessThan(2L * value.length);
  }

  @Test
  void onlyBase64IsTranslated() {
    String json = "{\"key\":\"\\/w\\u003d=\",\"name\":\"-w\",\"rev\":\"-1\",\"lease\":-2}";
    assertThat(parse(JSON, json.getBytes(UTF_8), LeaderKey.getDefaultInstance()))
        .isEqualTo(
            LeaderKey.newBuilder()
                .setKey(ByteString.fromHex("ff"))
                .setName(ByteString.fromHex("fb"))
                .setRev(-1)
                .setLease(-2)
                .build());

    Message user =
        AuthUserGetRequest.newBuilder()
            .setName("-_\"\u20ac\ud83d\ude00".repeat(9) + "\ud83d\ude00a".repeat(9_000))
            .build();
    assertThat(sent(true, user)).isEqualTo(user);
    byte[] unescaped = ("{\"name\":\"" + "\ud83d\ude00a".repeat(9_000) + "\"}").getBytes(UTF_8);
    assertThat(parse(JSON, unescaped, AuthUserGetRequest.getDefaultInstance()).getName())
        .isEqualTo("\ud83d\ude00a".repeat(9_000));
  }

  @ParameterizedTest
  @ValueSource(strings = {"\"A\"}", "\"A!AA\"}", "\"AA=\"}", "\"AA\\\"A\"}", "\"AAAA", "1234}"})
  void invalidBase64IsRefused(String rest) {
    byte[] json = ("{\"key\":" + rest).getBytes(UTF_8);
    assertThatThrownBy(() -> parse(JSON, json, RangeRequest.getDefaultInstance()))
        .isInstanceOf(EtcdError.class);
  }

  @Test
  void bytesInJsonMayUseEitherAlphabetOfBase64() {
    RangeRequest example = RangeRequest.getDefaultInstance();
    byte[] json = "{\"key\":\"-_8\",\"range_end\":\"+/8=\"}".getBytes(UTF_8);
    ByteString key = ByteString.fromHex("fbff");
    assertThat(parse(JSON, json, example))
        .isEqualTo(RangeRequest.newBuilder().setKey(key).setRangeEnd(key).build());
  }

  @Test
  void emptyGzipMembersDoNotOverflowTheStack() throws IOException {
    ByteArrayOutputStream member = new ByteArrayOutputStream();
    new GZIPOutputStream(member).close();
    int length = 100_000 * member.size();
    ByteBuffer frame = ByteBuffer.allocate(5 + length).put((byte) 1).putInt(length);
    while (frame.hasRemaining()) {
      frame.put(member.toByteArray());
    }
    GrpcFormat format = new GrpcFormat(RequestLimits.DEFAULT, 1 << 10);

    PutRequest empty = PutRequest.getDefaultInstance();
    assertThat(format.read(frame.flip(), 5 + length, empty)).isEqualTo(empty);
  }

  @Test
  void theNameOfAQueueCountsWithTheKeysThatAreDerivedFromIt() {
    ByteString name = ByteString.copyFrom(new byte[1_000]);

    assertThat(
            List.of(
                ParseBudget.retainedBy(LockRequest.newBuilder().setName(name).build()),
                ParseBudget.retainedBy(CampaignRequest.newBuilder().setName(name).build()),
                ParseBudget.retainedBy(LeaderRequest.newBuilder().setName(name).build())))
        .allMatch(bytes -> bytes > 7_000);
  }

  @Test
  void aWaitingRequestIsChargedForItsMessageAndForItsCommand() {
    ByteString key = ByteString.copyFrom(new byte[100_000]);
    assertThat(
            List.of(
                ParseBudget.retainedBy(PutRequest.newBuilder().setValue(key).build()),
                ParseBudget.retainedBy(RangeRequest.newBuilder().setRangeEnd(key).build()),
                ParseBudget.retainedBy(DeleteRangeRequest.newBuilder().setKey(key).build()),
                ParseBudget.retainedBy(CampaignRequest.newBuilder().setValue(key).build())))
        .allMatch(bytes -> bytes >= 2L * key.size());

    LeaderKey leader = LeaderKey.newBuilder().setKey(key).build();
    assertThat(
            List.of(
                ParseBudget.retainedBy(ProclaimRequest.newBuilder().setLeader(leader).build()),
                ParseBudget.retainedBy(ResignRequest.newBuilder().setLeader(leader).build())))
        .allMatch(bytes -> bytes >= 3L * key.size());
  }

  @Test
  void anOperationIsChargedForThePlanOfItsResponse() {
    RequestOp.Builder range =
        RequestOp.newBuilder().setRequestRange(RangeRequest.getDefaultInstance());
    assertThat(ParseBudget.retainedBy(nested(TxnRequest.newBuilder().addFailure(range).build())))
        .isGreaterThan(1_800);
  }

  @Test
  void filtersAreChargedForTheirDecodedSize() {
    WatchCreateRequest.Builder filters =
        WatchCreateRequest.newBuilder().addAllFiltersValue(Collections.nCopies(4_000, 1));
    assertThat(ParseBudget.retainedBy(WatchRequest.newBuilder().setCreateRequest(filters).build()))
        .isGreaterThanOrEqualTo(6 * 4_000);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void bothFormatsRefuseALongString(boolean isJson) {
    Message allowed = AuthUserGetRequest.newBuilder().setName("a".repeat(60_000)).build();
    assertThat(sent(isJson, allowed)).isEqualTo(allowed);

    Message wide = AuthUserGetRequest.newBuilder().setName("\u0100" + "a".repeat(70_000)).build();
    assertThatThrownBy(() -> sent(isJson, wide)).isSameAs(EtcdError.TOO_LARGE);
  }

  @Test
  void unknownEnumNumbersInJsonAreNotKeptApart() {
    RangeRequest example = RangeRequest.getDefaultInstance();
    RangeRequest first = parse(JSON, "{\"sort_order\":7}".getBytes(UTF_8), example);
    assertThat(first.getSortOrder()).isEqualTo(RangeRequest.SortOrder.UNRECOGNIZED);
    assertThat(parse(JSON, "{\"sort_order\":8}".getBytes(UTF_8), example)).isEqualTo(first);
  }

  @Test
  void theLargestRequestIsChargedForTheRegionsThatItsArraysTake() {
    ByteString end = ByteString.copyFrom(new byte[(2 << 20) - 16]);
    assertThat(ParseBudget.retainedBy(RangeRequest.newBuilder().setRangeEnd(end).build()))
        .isEqualTo(8 << 20);
  }
}
