package synod.model.request;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.Reason;
import synod.model.bytes.ByteWriter;
import synod.model.bytes.CodecException;
import synod.model.internal.Command;
import synod.model.internal.Command.Condition;
import synod.model.internal.Query;
import synod.model.internal.RequestLimits;
import synod.model.internal.Result;
import synod.model.internal.Selection;
import synod.model.internal.SessionId;
import synod.model.internal.Transaction;

/**
 * Tests that requests and replies survive an encoding round trip and that malformed input is
 * rejected.
 */
class ClientCodecTest {
  @Property(tries = 300, edgeCases = EdgeCasesMode.NONE)
  void requestsComeOutAsTheyWentIn(@ForAll("requests") List<Request> requests) {
    byte[] bytes = ClientCodec.encodeRequests(requests);
    assertThat(decodeRequests(bytes))
        .usingRecursiveFieldByFieldElementComparator()
        .isEqualTo(requests);
  }

  @Property(tries = 300, edgeCases = EdgeCasesMode.NONE)
  void repliesComeOutAsTheyWentIn(@ForAll("replies") List<Reply> replies) {
    byte[] bytes = ClientCodec.encodeReplies(replies);
    assertThat(ClientCodec.decodeReplies(bytes))
        .usingRecursiveFieldByFieldElementComparator()
        .isEqualTo(replies);
  }

  @Property(tries = 300, edgeCases = EdgeCasesMode.NONE)
  void requestsOfAnyOtherLengthAreRefused(
      @ForAll("requests") List<Request> requests, @ForAll byte more) {
    assertOtherLengthsAreRefused(
        ClientCodec.encodeRequests(requests), more, ClientCodecTest::decodeRequests);
  }

  @Property(tries = 300, edgeCases = EdgeCasesMode.NONE)
  void repliesOfAnyOtherLengthAreRefused(
      @ForAll("replies") List<Reply> replies, @ForAll byte more) {
    assertOtherLengthsAreRefused(
        ClientCodec.encodeReplies(replies), more, ClientCodec::decodeReplies);
  }

  @Property(tries = 300, edgeCases = EdgeCasesMode.NONE)
  void damagedRequestsAreReadOrRefusedButDoNoHarm(
      @ForAll("requests") List<Request> requests, @ForAll int at, @ForAll byte value) {
    byte[] bytes = ClientCodec.encodeRequests(requests);
    bytes[Math.floorMod(at, bytes.length)] = value;
    assertReadOrRefused(bytes, ClientCodecTest::decodeRequests);
  }

  @Property(tries = 300, edgeCases = EdgeCasesMode.NONE)
  void damagedRepliesAreReadOrRefusedButDoNoHarm(
      @ForAll("replies") List<Reply> replies, @ForAll int at, @ForAll byte value) {
    byte[] bytes = ClientCodec.encodeReplies(replies);
    bytes[Math.floorMod(at, bytes.length)] = value;
    assertReadOrRefused(bytes, ClientCodec::decodeReplies);
  }

  @Property(tries = 300, edgeCases = EdgeCasesMode.NONE)
  void garbageIsReadOrRefusedButDoesNoHarm(@ForAll byte[] garbage) {
    assertReadOrRefused(garbage, ClientCodecTest::decodeRequests);
    assertReadOrRefused(garbage, ClientCodec::decodeReplies);
  }

  @Property(tries = 300, edgeCases = EdgeCasesMode.NONE)
  void theSizeOfAnOperationIsNeverBelowWhatItAddsToAMessage(
      @ForAll("requests") List<Request> requests) {
    int estimate = 16 + requests.stream().mapToInt(r -> ClientCodec.sizeOf(r.operation())).sum();
    assertThat(ClientCodec.encodeRequests(requests)).hasSizeLessThanOrEqualTo(estimate);
  }

  @Example
  void theSizeOfATransactionIncludesItsSteps() {
    Transaction.Step read = new Transaction.Read(Selection.all(KeyRange.of(new byte[1])), -1);
    Transaction reads = new Transaction(List.of(), Collections.nCopies(128, read), List.of());
    Operation write = new Operation.Write(new Command.Transact(reads));
    assertThat(ClientCodec.encodeRequests(List.of(new Request(1, write, null, 1))))
        .hasSizeLessThan(ClientCodec.sizeOf(write));
  }

  @Example
  void announcedListSizesAllocateNothing() {
    ByteWriter to = new ByteWriter().raw(new byte[] {1, 1, 1, 1, 0, 1, 10});
    for (int level = 0; level < 100; level++) {
      to.varint(0).varint(300).oneByte(4); // No comparisons; step 1 is a nested transaction.
    }
    byte[] nested = to.raw(new byte[300]).toBytes();
    Runnable decode = () -> assertReadOrRefused(nested, ClientCodecTest::decodeRequests);
    decode.run(); // Warm up, so that class loading is not measured.

    assertThat(allocatedBytes(decode)).isLessThan(100 * 300 * Integer.BYTES / 2);
  }

  @Example
  void theRequestsOfAListAndTheirPartsAreLimited() {
    Request one = new Request(1, new Operation.Write(new Command.KeepAlive()), null, 1);
    Command renew = new Command.RenewLeases(Collections.nCopies(1_000, 1L));
    List<Request> most = Collections.nCopies(ClientCodec.MAX_REQUESTS, one);
    assertThat(decodeRequests(ClientCodec.encodeRequests(most))).isEqualTo(most);

    for (List<Request> tooMany :
        List.of(
            Collections.nCopies(ClientCodec.MAX_REQUESTS + 1, one),
            Collections.nCopies(33, new Request(1, new Operation.Write(renew), null, 1)))) {
      assertThatThrownBy(() -> decodeRequests(ClientCodec.encodeRequests(tooMany)))
          .isInstanceOf(CodecException.class)
          .hasMessageMatching(".*(at most 512|more than 32768).*");
    }
  }

  @Example
  void anotherFormatVersionIsNamed() {
    byte[] bytes = ClientCodec.encodeRequests(List.of());
    bytes[0] = 99;
    assertThatThrownBy(() -> decodeRequests(bytes))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("a list of requests")
        .hasMessageContaining("99");
  }

  @Example
  void theLargestPutAndItsPreviousValueComeOutAsTheyWentIn() {
    byte[] key = new byte[RequestLimits.KEY_ALLOWANCE];
    byte[] value = new byte[RequestLimits.DEFAULT_BYTES];
    Arrays.fill(value, (byte) -1);
    Command put = new Command.Put(key, value, Condition.NONE, true);
    Request request = new Request(1, new Operation.Write(put), null, 5000);
    byte[] requests = ClientCodec.encodeRequests(List.of(request));
    Operation.Write write = (Operation.Write) decodeRequests(requests).get(0).operation();
    assertThat(((Command.Put) write.command()).key()).isEqualTo(key);
    assertThat(((Command.Put) write.command()).value()).isEqualTo(value);

    KeyValue previous = new KeyValue(key, value, 1, 1, 1, 0);
    Reply reply = new Reply(1, new Outcome.Written(new Result.Applied(2, 2, previous), 17));
    byte[] replies = ClientCodec.encodeReplies(List.of(reply));
    assertThat(ClientCodec.decodeReplies(replies)).containsExactly(reply);
  }

  @Example
  void anAddressInARequestIsRefusedIfItIsLong() {
    List<Function<String, Operation>> kinds =
        List.of(
            address -> new Operation.Write(new Command.OpenSession(1_000, address)),
            address -> new Operation.StaleRead(new Query.ListSessions(address, null, 1), 0));
    for (Function<String, Operation> kind : kinds) {
      Request longest = new Request(1, kind.apply("a".repeat(256)), null, 1);
      assertThat(decodeRequests(ClientCodec.encodeRequests(List.of(longest))))
          .containsExactly(longest);

      Request wide = new Request(1, kind.apply("\u20ac" + "a".repeat(254)), null, 1);
      assertThatThrownBy(() -> decodeRequests(ClientCodec.encodeRequests(List.of(wide))))
          .isInstanceOf(CodecException.class)
          .hasMessageEndingWith("a string has 257 bytes; at most 256 are allowed");
    }
  }

  private static List<Request> decodeRequests(byte[] bytes) {
    return ClientCodec.decodeRequests(bytes, RequestLimits.DEFAULT);
  }

  private static void assertOtherLengthsAreRefused(
      byte[] bytes, byte more, Function<byte[], ?> decode) {
    for (int length = 0; length < bytes.length; length += 1 + length / 16) {
      byte[] cut = Arrays.copyOf(bytes, length);
      assertThatThrownBy(() -> decode.apply(cut)).isInstanceOf(CodecException.class);
    }
    byte[] shorter = Arrays.copyOf(bytes, bytes.length - 1);
    assertThatThrownBy(() -> decode.apply(shorter)).isInstanceOf(CodecException.class);
    byte[] longer = Arrays.copyOf(bytes, bytes.length + 1);
    longer[bytes.length] = more;
    assertThatThrownBy(() -> decode.apply(longer)).isInstanceOf(CodecException.class);
  }

  private static void assertReadOrRefused(byte[] bytes, Function<byte[], List<?>> decode) {
    try {
      assertThat(decode.apply(bytes)).doesNotContainNull();
    } catch (CodecException e) {
      assertThat(e).hasMessageMatching("(?s).*(malformed|format version).*");
    }
  }

  @Provide
  Arbitrary<List<Request>> requests() {
    Arbitrary<Request.Stamp> stamps =
        Combinators.combine(sessions(), numbers(), numbers()).as(Request.Stamp::new);
    return Combinators.combine(numbers(), operations(), stamps.injectNull(0.3), numbers())
        .as(Request::new)
        .list()
        .ofMaxSize(8);
  }

  @Provide
  Arbitrary<List<Reply>> replies() {
    return Combinators.combine(numbers(), outcomes()).as(Reply::new).list().ofMaxSize(8);
  }

  private static Arbitrary<Operation> operations() {
    Arbitrary<Operation> writes = commands().map(Operation.Write::new);
    Arbitrary<Operation> reads = queries().map(Operation.LinearizableRead::new);
    Arbitrary<Operation> stale =
        Combinators.combine(queries(), numbers()).as(Operation.StaleRead::new);
    return Arbitraries.oneOf(writes, reads, stale);
  }

  private static Arbitrary<Command> commands() {
    Arbitrary<Boolean> flags = Arbitraries.of(true, false);
    Arbitrary<Command> puts =
        Combinators.combine(bytes(), bytes(), conditions(), flags).as(Command.Put::new);
    Arbitrary<Command> deletes =
        Combinators.combine(bytes(), conditions(), flags).as(Command.Delete::new);
    Arbitrary<Command> opens = numbers().map(Command.OpenSession::new);
    Arbitrary<Command> others = Arbitraries.of(new Command.KeepAlive(), new Command.CloseSession());
    return Arbitraries.oneOf(puts, deletes, opens, others);
  }

  private static Arbitrary<Condition> conditions() {
    Arbitrary<Condition> revisions = numbers().map(Condition.ModRevision::new);
    return Arbitraries.oneOf(
        revisions, Arbitraries.of(Condition.NONE, Condition.ABSENT, Condition.PRESENT));
  }

  private static Arbitrary<Query> queries() {
    Arbitrary<Query> gets = bytes().map(Query.Get::new);
    Arbitrary<Query> lists =
        Combinators.combine(bytes(), numbers(), Arbitraries.integers().greaterOrEqual(0))
            .as(Query.ListChanges::new);
    return Arbitraries.oneOf(gets, lists);
  }

  private static Arbitrary<Outcome> outcomes() {
    Arbitrary<Outcome> written = results().map(result -> new Outcome.Written(result, 17));
    Arbitrary<Outcome> answered =
        Combinators.combine(answers(), numbers()).as(Outcome.Answered::new);
    Arbitrary<Outcome> refused =
        Combinators.combine(Arbitraries.of(Reason.class), details()).as(Outcome.Refused::new);
    Arbitrary<Outcome> unknown = details().map(Outcome.Unknown::new);
    return Arbitraries.oneOf(written, answered, refused, unknown);
  }

  private static Arbitrary<Result> results() {
    Arbitrary<Result> applied =
        Combinators.combine(numbers(), numbers(), keyValues().injectNull(0.3))
            .as(Result.Applied::new);
    Arbitrary<Result> failed = numbers().map(Result.ConditionFailed::new);
    Arbitrary<Result> opened =
        Combinators.combine(sessions(), numbers()).as(Result.SessionOpened::new);
    Arbitrary<Result> others =
        Arbitraries.of(
            new Result.NotFound(),
            new Result.Done(),
            new Result.SessionExpired(),
            new Result.AlreadyAcknowledged(),
            new Result.TooManySessions(),
            new Result.OutsideWindow());
    return Arbitraries.oneOf(applied, failed, opened, others);
  }

  private static Arbitrary<Query.Answer> answers() {
    Arbitrary<Query.Answer> keys =
        Combinators.combine(keyValues().injectNull(0.3), numbers()).as(Query.KeyAnswer::new);
    Arbitrary<Query.Answer> pages =
        Combinators.combine(keyValues().list().ofMaxSize(4), Arbitraries.of(true, false), numbers())
            .as(
                (entries, more, revision) ->
                    new Query.RangeAnswer(entries, more, entries.size(), null, revision, revision));
    return Arbitraries.oneOf(keys, pages);
  }

  private static Arbitrary<KeyValue> keyValues() {
    return Combinators.combine(bytes(), bytes(), numbers(), numbers(), numbers(), numbers())
        .as(KeyValue::new);
  }

  private static Arbitrary<SessionId> sessions() {
    return Combinators.combine(numbers(), Arbitraries.integers().greaterOrEqual(0))
        .as(SessionId::new);
  }

  private static Arbitrary<Long> numbers() {
    return Arbitraries.oneOf(
        Arbitraries.longs(),
        Arbitraries.of(0L, 1L, 127L, 128L, -1L, Long.MAX_VALUE, Long.MIN_VALUE));
  }

  private static Arbitrary<byte[]> bytes() {
    return Arbitraries.bytes().array(byte[].class).ofMaxSize(40);
  }

  private static Arbitrary<String> details() {
    return Arbitraries.strings().ofMaxLength(20).filter(ClientCodecTest::isText);
  }

  /** Lone surrogates have no UTF-8 form. */
  private static boolean isText(String text) {
    return StandardCharsets.UTF_8.newEncoder().canEncode(text);
  }

  private static long allocatedBytes(Runnable task) {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    long before = threads.getCurrentThreadAllocatedBytes();
    task.run();
    return threads.getCurrentThreadAllocatedBytes() - before;
  }
}
