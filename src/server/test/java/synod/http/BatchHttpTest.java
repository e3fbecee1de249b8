package synod.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.client.ClientSettings;
import synod.client.ReadOptions;
import synod.client.SynodClient;
import synod.client.WriteOptions;
import synod.client.WriteResult;
import synod.gateway.ClientCodec;
import synod.gateway.Operation;
import synod.gateway.Outcome;
import synod.gateway.Request;
import synod.kv.Command;
import synod.kv.KvLimits;
import synod.kv.Query;
import synod.kv.Query.KeyAnswer;

/** The Java client with a node's HTTP server. */
class BatchHttpTest {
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
    server.close();
  }

  private static <T> T get(CompletionStage<T> stage)
      throws InterruptedException, ExecutionException, TimeoutException {
    return stage.toCompletableFuture().get(20, TimeUnit.SECONDS);
  }

  private static byte[] large(int seed) {
    byte[] value = new byte[KvLimits.MAX_VALUE_BYTES];
    new Random(seed).nextBytes(value);
    return value;
  }

  @Test
  void largeAndSmallAnswersToOneBatchAllArrive() throws Exception {
    for (int i = 0; i < 20; i++) {
      assertThat(get(client.put(("large" + i).getBytes(UTF_8), large(i))).isApplied()).isTrue();
      get(client.put("small" + i, "value " + i));
    }
    List<CompletableFuture<KeyAnswer>> answers = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      answers.add(client.get("large" + i).toCompletableFuture());
      answers.add(client.get("small" + i).toCompletableFuture());
    }
    for (int i = 0; i < 20; i++) {
      assertThat(get(answers.get(2 * i)).found().value()).isEqualTo(large(i));
      assertThat(get(answers.get(2 * i + 1)).found().value()).asString().isEqualTo("value " + i);
    }
  }

  @Test
  void pagesAndPreviousValuesAreReturned() throws Exception {
    get(client.put("a", "1"));
    byte[] key = "a".getBytes(UTF_8);
    WriteResult written = get(client.put(key, key, WriteOptions.DEFAULT.withPrevious()));
    assertThat(((WriteResult.Applied) written).previous().orElseThrow().value())
        .asString()
        .isEqualTo("1");
    assertThat(get(client.list(new byte[0], new byte[0], 10, ReadOptions.LINEARIZABLE)).entries())
        .hasSize(1);
  }

  @Test
  void aBatchOfPagesGivesAllItsMemoryBack() throws Exception {
    Operation page =
        new Operation.LinearizableRead(new Query.ListKeys(new byte[0], new byte[0], 1));
    List<Request> pages =
        List.of(new Request(1, page, null, 5_000), new Request(2, page, null, 5_000));

    assertThat(post(ClientCodec.encodeRequests(pages)).status()).isEqualTo(200);

    SharedResources shared = server.binding.resources();
    MemoryBudget budget = shared.answers();
    assertThat(
            get(
                CompletableFuture.supplyAsync(
                    () -> budget.tryReserve(budget.size()), shared.loop())))
        .isNotNull();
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
    ServerFixture.await(() -> heldBytes() == 0);
  }

  @Test
  void theTimeoutsOfABatchDoNotAddUp() throws Exception {
    Operation never = new Operation.StaleRead(new Query.Get(new byte[] {1}), 1_000_000);
    List<Request> reads = new ArrayList<>();
    for (int id = 1; id <= 100; id++) {
      reads.add(new Request(id, never, null, 500));
    }

    assertThat(
            get(CompletableFuture.supplyAsync(() -> post(ClientCodec.encodeRequests(reads))))
                .status())
        .isEqualTo(200);
  }

  private long heldBytes() {
    SharedResources shared = server.binding.resources();
    return CompletableFuture.supplyAsync(shared.requests()::held, shared.loop()).join();
  }

  @Test
  void aReadThatWaitsForItsRevisionDelaysNoOther() throws Exception {
    byte[] key = "a".getBytes(UTF_8);
    CompletableFuture<KeyAnswer> waiting =
        client.get(key, ReadOptions.staleFrom(1_000_000)).toCompletableFuture();
    assertThat(get(client.get(key)).found()).isNull();
    assertThat(waiting).isNotDone();
  }

  @Test
  void commandsOfNodesAreRefusedFromClients() {
    Operation raise = new Operation.Write(new Command.RaiseVersion(2));
    byte[] answer =
        post(ClientCodec.encodeRequests(List.of(new Request(7, raise, null, 1_000)))).bytes();
    assertThat(ClientCodec.decodeReplies(Arrays.copyOfRange(answer, Integer.BYTES, answer.length)))
        .singleElement()
        .satisfies(
            reply ->
                assertThat(reply.outcome())
                    .isEqualTo(
                        new Outcome.Refused(
                            Outcome.Reason.INVALID,
                            "this command is for the cluster's nodes alone")));
  }

  @Test
  void anInvalidBatchIsRefusedWithAReason() {
    ServerFixture.Answer answer = post(new byte[] {9, 9, 9});
    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.detail()).contains("no batch of requests");
  }

  private ServerFixture.Answer post(byte[] body) {
    return server.send("POST", "/v1/batch", BodyPublishers.ofByteArray(body));
  }
}
