package synod.server.http.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.access.memory.MemoryBudget;
import synod.access.memory.RequestMemory;
import synod.access.serving.SharedResources;
import synod.client.GetResult;
import synod.client.Pending;
import synod.client.RangeQuery;
import synod.client.ReadOptions;
import synod.client.SynodClient;
import synod.client.TxnResult;
import synod.client.WriteOptions;
import synod.client.WriteResult;
import synod.client.config.ClientSettings;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.Reason;
import synod.model.internal.AccessControl;
import synod.model.internal.Command;
import synod.model.internal.Principal;
import synod.model.internal.Query;
import synod.model.internal.RequestLimits;
import synod.model.internal.Result;
import synod.model.internal.Selection;
import synod.model.internal.SessionId;
import synod.model.internal.Transaction;
import synod.model.request.ClientCodec;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Reply;
import synod.model.request.Request;
import synod.node.NodeControls;
import synod.server.FullMemory;
import synod.server.ServerFixture;
import synod.testsupport.Await;
import synod.testsupport.Background;

/** Tests the Java client against a node's HTTP server. */
class BatchHttpIT {
  private final ServerFixture server = new ServerFixture();
  private SynodClient client;

  @BeforeEach
  void connect() {
    ClientSettings settings =
        ClientSettings.builder().node("n1", "127.0.0.1", server.port).batchesInFlightMax(1).build();
    client = SynodClient.connect(settings);
  }

  @AfterEach
  void stop() {
    client.close();
    server.gateway.refuseIgnored();
    server.close();
  }

  private static <T> T get(CompletionStage<T> stage)
      throws InterruptedException, ExecutionException, TimeoutException {
    return stage.toCompletableFuture().get(20, TimeUnit.SECONDS);
  }

  private static byte[] large(int seed) {
    byte[] value = new byte[RequestLimits.DEFAULT_BYTES];
    new Random(seed).nextBytes(value);
    return value;
  }

  @Test
  void largeAndSmallAnswersToOneBatchAllArrive() throws Exception {
    for (int i = 0; i < 20; i++) {
      assertThat(get(client.put(("large" + i).getBytes(UTF_8), large(i))).isApplied()).isTrue();
      get(client.put("small" + i, "value " + i));
    }
    List<CompletableFuture<GetResult>> answers = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      answers.add(client.get("large" + i).toCompletableFuture());
      answers.add(client.get("small" + i).toCompletableFuture());
    }
    for (int i = 0; i < 20; i++) {
      assertThat(get(answers.get(2 * i)).entry().orElseThrow().value()).isEqualTo(large(i));
      assertThat(get(answers.get(2 * i + 1)).entry().orElseThrow().value())
          .asString()
          .isEqualTo("value " + i);
    }
  }

  @Test
  void aLargeValueNeedsNoSecondConfirmation() throws Exception {
    byte[] key = {1};
    get(client.put(key, large(1)));
    AtomicInteger confirmations = new AtomicInteger();
    server.gateway.answer =
        request -> {
          if (request.operation() instanceof Operation.LinearizableRead) {
            confirmations.incrementAndGet();
          }
          return server.gateway.serve(request);
        };

    assertThat(get(client.get(key)).entry().orElseThrow().value()).isEqualTo(large(1));
    assertThat(confirmations).hasValue(1);
    assertThat(server.get("/v1/kv/%01").bytes()).isEqualTo(large(1));
    assertThat(confirmations).hasValue(2);
  }

  @Test
  void thePagesOfABatchAwaitTheirConfirmationTogether() {
    server.gateway.silent = true;
    Operation page =
        new Operation.LinearizableRead(
            new Query.Range(Selection.all(KeyRange.ALL), Query.Range.LATEST));
    byte[] batch =
        ClientCodec.encodeRequests(Collections.nCopies(5, new Request(1, page, null, 20_000)));

    Background.run(() -> post(batch));

    Await.until(() -> server.gateway.requests == 5);
  }

  @Test
  void aConfirmedReadIsAuthorizedAgainWhenItsTurnComes() {
    server.put("/v1/kv/a", "v".repeat(10_000));
    Query key = new Query.Get(new byte[] {'a'});
    Query page = new Query.Range(Selection.all(KeyRange.ALL), Query.Range.LATEST);
    AccessControl.User root = new AccessControl.User("", 1, new TreeSet<>(List.of("root")));
    AccessControl onlyRoot =
        new AccessControl(
            1, true, new byte[] {1}, new TreeMap<>(Map.of("root", root)), new TreeMap<>());
    // The stale page waits for the next revision. It reaches the gateway after the confirmations,
    // but is answered first.
    Command next = new Command.Put(new byte[] {'b'}, new byte[0], Command.Condition.NONE, false, 0);
    server.gateway.answer =
        request -> {
          if (request.operation() instanceof Operation.StaleRead) {
            server.gateway.serve(write(next, null));
            server.gateway.serve(write(new Command.SetAccess(onlyRoot), null));
          }
          return server.gateway.serve(request);
        };

    List<Outcome> outcomes =
        outcomes(
            List.of(
                new Request(1, new Operation.StaleRead(page, 3), null, 20_000),
                new Request(2, new Operation.LinearizableRead(page), null, 20_000),
                new Request(3, new Operation.LinearizableRead(key), null, 20_000)));

    assertThat(outcomes).hasSize(3).hasOnlyElementsOfType(Outcome.Refused.class);
  }

  @Test
  void pagesAndPreviousValuesAreReturned() throws Exception {
    get(client.put("a", "1"));
    byte[] key = "a".getBytes(UTF_8);
    WriteResult written = get(client.put(key, key, WriteOptions.DEFAULT.withPrevious()));
    assertThat(written.previous().orElseThrow().value()).asString().isEqualTo("1");
    assertThat(get(client.range(RangeQuery.prefix(""))).entries()).hasSize(1);
  }

  @Test
  void aBatchOfPagesReleasesAllItsMemory() throws Exception {
    Operation page =
        new Operation.LinearizableRead(
            new Query.Range(Selection.all(KeyRange.ALL), Query.Range.LATEST));
    List<Request> pages =
        List.of(new Request(1, page, null, 5_000), new Request(2, page, null, 5_000));

    assertThat(post(ClientCodec.encodeRequests(pages)).status()).isEqualTo(200);

    SharedResources shared = server.binding.resources();
    MemoryBudget budget = shared.answers();
    assertThat(get(CompletableFuture.supplyAsync(budget::used, shared.loop()))).isZero();
  }

  @Test
  void aBatchCountsAsHeldUntilItsLastAnswer() throws Exception {
    Query key = new Query.Get(new byte[] {1});
    Request now = new Request(1, new Operation.StaleRead(key, 0), null, 20_000);
    Request waiting = new Request(2, new Operation.StaleRead(key, 1_000_000), null, 20_000);
    HttpRequest batch =
        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + server.port + "/v1/batch"))
            .POST(BodyPublishers.ofByteArray(ClientCodec.encodeRequests(List.of(now, waiting))))
            .build();

    try (InputStream answers =
        HttpClient.newHttpClient().send(batch, BodyHandlers.ofInputStream()).body()) {
      assertThat(answers.read()).isNotNegative();
      assertThat(heldBytes()).isPositive();
    }
    Await.until(() -> heldBytes() == 0);
  }

  @Test
  void aReadStopsWaitingEvenIfItsClientLeftBeforeTheWaitBegan() {
    String read = "GET /v1/kv/a?consistency=stale&min-revision=1000000&timeout=20s HTTP/1.1";

    assertThat(server.raw(read + "\r\nHost: 127.0.0.1\r\n\r\n")).isEmpty();
  }

  @Test
  void theTimeoutsOfABatchDoNotAddUp() throws Exception {
    Operation never = new Operation.StaleRead(new Query.Get(new byte[] {1}), 1_000_000);
    List<Request> reads = new ArrayList<>();
    for (int id = 1; id <= 100; id++) {
      reads.add(new Request(id, never, null, 500));
    }

    assertThat(get(Background.supply(() -> post(ClientCodec.encodeRequests(reads)))).status())
        .isEqualTo(200);
  }

  private long heldBytes() {
    SharedResources shared = server.binding.resources();
    return CompletableFuture.supplyAsync(shared.pools().requests()::used, shared.loop()).join();
  }

  @Test
  void aReadThatWaitsForItsRevisionDelaysNoOther() throws Exception {
    byte[] key = "a".getBytes(UTF_8);
    CompletableFuture<GetResult> waiting =
        client.get(key, ReadOptions.staleFrom(1_000_000)).toCompletableFuture();
    assertThat(get(client.get(key)).entry()).isEmpty();
    assertThat(waiting).isNotDone();
  }

  @Test
  void commandsOfNodesAreRefusedFromClients() {
    assertThat(outcomes(List.of(write(new Command.RaiseVersion(2, 0), null))))
        .containsExactly(
            new Outcome.Refused(Reason.INVALID, "only the cluster's nodes may send this command"));
  }

  @Test
  void commandsOfNodesThatContainListsAreNotEvenDecoded() {
    Command forged = new Command.Authorized(Principal.NODE, false, new Command.Compact(1));
    for (Command command : List.of(new Command.SetAccess(AccessControl.NONE), forged)) {
      ServerFixture.Answer answer = post(ClientCodec.encodeRequests(List.of(write(command, null))));
      assertThat(answer.status()).isEqualTo(400);
      assertThat(answer.detail()).endsWith("only the cluster's nodes may send this command");
    }
  }

  @Test
  void aLargeBatchWaitsForTheParserAndDelaysNoSmallBatch() throws Exception {
    SharedResources shared = server.binding.resources();
    CompletableFuture<Void> parsed = new CompletableFuture<>();
    CompletableFuture.runAsync(
            () -> shared.parsers().<Void>add("a", () -> parsed::join, (result, failure) -> {}),
            shared.loop())
        .join();
    byte[] key = {1};
    Command put = new Command.Put(key, new byte[100_000], Command.Condition.NONE, false);
    CompletableFuture<List<Outcome>> large =
        Background.supply(() -> outcomes(List.of(write(put, null))));
    try {
      Await.until(() -> heldBytes() > 100_000 || large.isDone());
      for (int i = 0; i < 5; i++) {
        assertThat(get(client.get(key)).entry()).isEmpty();
      }
    } finally {
      parsed.complete(null);
    }

    assertThat(get(large)).singleElement().isInstanceOf(Outcome.Written.class);
    assertThat(post(new byte[100_000]).detail()).contains("not a batch of requests");
  }

  @Test
  void aVeryLongKeyIsListedOnlyInBase64() throws Exception {
    get(client.put(new byte[100_000], new byte[0]));
    assertThat(server.get("/v1/kv").bytes()).hasSizeBetween(133_000, 134_000);
  }

  @Test
  void onlyARequestThatAsksForAPreviousValueGetsOne() throws Exception {
    byte[] key = {1};
    get(client.put(key, large(1)));
    Outcome opened = outcomes(List.of(write(new Command.OpenSession(60_000), null))).get(0);
    SessionId session = ((Result.SessionOpened) ((Outcome.Written) opened).result()).session();
    Request.Stamp first = new Request.Stamp(session, 1, 0);
    Request delete = write(new Command.Delete(key, Command.Condition.NONE, true), first);
    Result result = ((Outcome.Written) outcomes(List.of(delete)).get(0)).result();

    Outcome reused = outcomes(List.of(write(new Command.KeepAlive(), first))).get(0);

    assertThat(((Result.Applied) result).previous()).isNotNull();
    assertThat(((Result.Applied) ((Outcome.Written) reused).result()).previous()).isNull();
    assertThat(((Outcome.Written) outcomes(List.of(delete)).get(0)).result()).isEqualTo(result);
  }

  @Test
  void theRequestsOfABatchCountAsHeldWithTheMemoryThatTheyTake() {
    server.gateway.silent = true;
    Request tiny = new Request(1, new Operation.Write(new Command.Compact(1)), null, 20_000);
    byte[] batch = ClientCodec.encodeRequests(Collections.nCopies(ClientCodec.MAX_REQUESTS, tiny));

    Background.run(() -> post(batch));

    Await.until(() -> server.gateway.requests == ClientCodec.MAX_REQUESTS);
    assertThat(heldBytes()).isGreaterThan(ClientCodec.MAX_REQUESTS * 500);
  }

  @Test
  void aNodeWithoutRequestMemoryAcceptsOnlyRenewals() {
    FullMemory full = FullMemory.ofBuffers(server.binding.resources());
    Request renewal = write(new Command.RenewLeases(Collections.nCopies(1_000, 7L)), null);
    Request compaction = write(new Command.Compact(1), null);

    // Together, these batches exceed the reserve unless each returns its part.
    for (int i = 0; i < 5; i++) {
      assertThat(outcomes(List.of(renewal))).singleElement().isInstanceOf(Outcome.Written.class);
    }
    assertThat(post(ClientCodec.encodeRequests(List.of(compaction))).status()).isEqualTo(503);
    full.release();
    Await.until(() -> heldBytes() == 0);
  }

  @Test
  void theLongestBatchOfImmediateRefusalsIsAnsweredInFull() {
    server.facts.update(NodeControls::removed);
    Request late = new Request(1, new Operation.StaleRead(new Query.ListLeases(0, 1), 0), null, 1);
    assertThat(outcomes(Collections.nCopies(ClientCodec.MAX_REQUESTS, late)))
        .hasSize(ClientCodec.MAX_REQUESTS);
  }

  @Test
  void aTransactionWithTheMostBytesAndManyStepsFitsInABatch() {
    Transaction.Step read = new Transaction.Read(Selection.all(KeyRange.of(new byte[1])), 0);
    List<Transaction.Step> reads = Collections.nCopies(100, read);
    Transaction.Step nested =
        new Transaction.NestedTransaction(new Transaction(List.of(), reads, reads));
    byte[] value = new byte[RequestLimits.DEFAULT_BYTES - 801];
    Transaction.Step put = new Transaction.Put(new byte[] {1}, value, 0, false);
    Command largest =
        new Command.Transact(
            new Transaction(List.of(), List.of(put), Collections.nCopies(4, nested)));
    assertThat(RequestLimits.DEFAULT.check(largest)).isEmpty();

    assertThat(outcomes(List.of(write(largest, null))).get(0)).isInstanceOf(Outcome.Written.class);
  }

  @Test
  void aTransactionThatReusesTheSequenceOfADifferentOneGetsTheFirstResult() {
    String session = server.send("POST", "/v1/sessions", "").json().path("session").asText();
    Request.Stamp stamp = new Request.Stamp(SessionId.parse(session), 1, 0);
    byte[] key = {'k'};
    Transaction.Step put = new Transaction.Put(key, key, 0, false);
    Transaction.Step delete = new Transaction.Delete(KeyRange.of(key), true);

    Outcome.Written first = (Outcome.Written) outcomes(List.of(write(only(put), stamp))).get(0);
    Outcome.Written second = (Outcome.Written) outcomes(List.of(write(only(delete), stamp))).get(0);

    assertThat(second.result()).usingRecursiveComparison().isEqualTo(first.result());
    assertThat(server.get("/v1/kv/k").text()).isEqualTo("k");
  }

  @Test
  void readOnlyTransactionsOfAnySizeBypassTheLog() throws Exception {
    get(client.put("small", "1"));
    for (int i = 0; i < 3; i++) {
      get(client.put(("large" + i).getBytes(UTF_8), large(i)));
    }
    AtomicInteger logged = countTransactionsInTheLog();

    Pending<TxnResult> small =
        client.transaction().ifAbsent("small").get("large0").orElse().get("small").commit();
    Pending<TxnResult> one = client.transaction().get("large1").commit();
    Pending<TxnResult> all = client.transaction().get(RangeQuery.prefix("large")).commit();

    assertThat(get(small).succeeded()).isFalse();
    assertThat(get(small).steps().getFirst().entry().orElseThrow().text()).isEqualTo("1");
    assertThat(get(one).steps().getFirst().entry().orElseThrow().value()).isEqualTo(large(1));
    assertThat(get(all).steps().getFirst().entries())
        .extracting(KeyValue::value)
        .containsExactly(large(0), large(1), large(2));
    assertThat(logged).hasValue(0);
    SharedResources shared = server.binding.resources();
    Await.until(
        () -> CompletableFuture.supplyAsync(shared.answers()::used, shared.loop()).join() == 0);
  }

  @Test
  void aReadOnlyTransactionInASessionIsLoggedSoThatItRenewsTheSession() {
    String session = server.send("POST", "/v1/sessions", "").json().path("session").asText();
    AtomicInteger logged = countTransactionsInTheLog();

    outcomes(
        List.of(write(readOf(KeyRange.ALL), new Request.Stamp(SessionId.parse(session), 1, 0))));

    assertThat(logged).hasValue(1);
  }

  @Test
  void aReadOnlyTransactionWithoutAQuorumIsRefused() {
    Outcome refusal = new Outcome.Refused(Reason.UNAVAILABLE, "no quorum");
    server.gateway.answer = _ -> refusal;

    assertThat(
            outcomes(
                List.of(
                    write(readOf(KeyRange.ALL), null),
                    write(readOf(KeyRange.of(new byte[1])), null))))
        .containsExactly(refusal, refusal);
  }

  @Test
  void aBatchMayHaveMoreLargeReadOnlyTransactionsThanViewsCanBePinned() {
    server.put("/v1/kv/a", "v".repeat(10_000));

    assertThat(outcomes(Collections.nCopies(300, write(readOf(KeyRange.ALL), null))))
        .hasSize(300)
        .allMatch(outcome -> ((Outcome.Written) outcome).reads().size() == 1);
  }

  @Test
  void theStartsOfWatchesAreAnsweredTogether() {
    Operation start = new Operation.LinearizableRead(new Query.Revisions());
    Request request = new Request(1, start, null, 20_000);

    byte[] lists = post(ClientCodec.encodeRequests(Collections.nCopies(8, request))).bytes();

    assertThat(ClientCodec.decodeReplies(Arrays.copyOfRange(lists, Integer.BYTES, lists.length)))
        .hasSize(8)
        .allMatch(reply -> reply.outcome() instanceof Outcome.Answered);
  }

  private AtomicInteger countTransactionsInTheLog() {
    AtomicInteger logged = new AtomicInteger();
    server.gateway.answer =
        request -> {
          if (request.operation() instanceof Operation.Write write
              && write.command() instanceof Command.Transact) {
            logged.incrementAndGet();
          }
          return server.gateway.serve(request);
        };
    return logged;
  }

  private static Command readOf(KeyRange keys) {
    return only(new Transaction.Read(Selection.all(keys), 0));
  }

  private static Command only(Transaction.Step step) {
    return new Command.Transact(new Transaction(List.of(), List.of(step), List.of()));
  }

  private static Request write(Command command, Request.Stamp stamp) {
    return new Request(1, new Operation.Write(command), stamp, 20_000);
  }

  private List<Outcome> outcomes(List<Request> requests) {
    ServerFixture.Answer answer = post(ClientCodec.encodeRequests(requests));
    assertThat(answer.status()).isEqualTo(200);
    List<Outcome> outcomes = new ArrayList<>();
    for (ByteBuffer lists = ByteBuffer.wrap(answer.bytes()); lists.hasRemaining(); ) {
      byte[] list = new byte[lists.getInt()];
      lists.get(list);
      ClientCodec.decodeReplies(list).stream().map(Reply::outcome).forEach(outcomes::add);
    }
    return outcomes;
  }

  @Test
  void anInvalidBatchIsRefusedWithAReason() {
    ServerFixture.Answer answer = post(new byte[] {9, 9, 9});
    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.detail()).contains("not a batch of requests");
  }

  private ServerFixture.Answer post(byte[] body) {
    return server.send("POST", "/v1/batch", BodyPublishers.ofByteArray(body));
  }

  @Test
  void aBatchWaitsForMemoryOnlyWithinItsTimeout() {
    Operation read = new Operation.StaleRead(new Query.Get(new byte[1]), 0);
    byte[] batch =
        ClientCodec.encodeRequests(Collections.nCopies(10, new Request(1, read, null, 100)));
    FullMemory full = FullMemory.ofExecutions(server.binding.resources());
    try {
      assertThat(post(batch).status()).isEqualTo(503);
    } finally {
      full.release();
    }
    assertThat(post(batch).status()).isEqualTo(200);
  }

  @Test
  void aBatchWhoseUploadWaitedTooLongIsRefusedOnceItsTimeoutIsKnown() throws Exception {
    RequestMemory memory = server.binding.resources().pools().requests();
    FullMemory full = FullMemory.ofUploads(server.binding.resources());
    CompletableFuture<ServerFixture.Answer> hurried = postLargePut("hurried", 100);
    CompletableFuture<ServerFixture.Answer> patient;
    try {
      // The count is first published 200 ms after the wait began, which exceeds that timeout.
      Await.until(() -> memory.waiting() == 1);
      patient = postLargePut("patient", 60_000);
      Await.until(() -> memory.waiting() == 2);
    } finally {
      full.release();
    }

    assertThat(get(hurried).status()).isEqualTo(503);
    assertThat(get(patient).status()).isEqualTo(200);
    assertThat(server.get("/v1/kv/hurried").status()).isEqualTo(404);
    assertThat(server.get("/v1/kv/patient").status()).isEqualTo(200);
    Await.until(() -> memory.used() == 0);
  }

  private CompletableFuture<ServerFixture.Answer> postLargePut(String key, int timeoutMillis) {
    Command put =
        new Command.Put(
            key.getBytes(UTF_8), new byte[1 << 20], new Command.Condition.None(), false);
    Request request = new Request(1, new Operation.Write(put), null, timeoutMillis);
    return Background.supply(() -> post(ClientCodec.encodeRequests(List.of(request))));
  }
}
