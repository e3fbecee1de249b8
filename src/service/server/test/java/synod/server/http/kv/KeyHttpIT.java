package synod.server.http.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.management.ManagementFactory;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.access.memory.MemoryBudget;
import synod.api.http.io.PercentEncoding;
import synod.model.Reason;
import synod.model.internal.RequestLimits;
import synod.model.internal.Result;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.TestViews;
import synod.paxos.Ballot;
import synod.server.FullMemory;
import synod.server.ServerFixture;
import synod.server.ServerFixture.Answer;

/**
 * Tests keys over HTTP: values are read back byte for byte, and every outcome maps to the right
 * status code.
 */
class KeyHttpIT {
  private static ServerFixture server;

  @BeforeAll
  static void start() {
    server = new ServerFixture();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  @AfterEach
  void gatewayBehavesAgain() {
    server.gateway.answer = null;
    server.gateway.silent = false;
  }

  @ParameterizedTest
  @CsvSource({
    "DELETE, /v1/kv?prefix=kept, If-Match",
    "DELETE, /v1/kv?prefix=kept, If-None-Match",
    "DELETE, /v1/kv/kept, If-Unmodified-Since",
    "GET, /v1/kv/kept, If-Match",
    "POST, /v1/sessions, If-Match",
    "PUT, /v1/members, If-None-Match"
  })
  void aConditionThatWouldBeIgnoredIsRefused(String method, String path, String header) {
    server.put("/v1/kv/kept", "v");

    assertThat(server.send(method, path, "", header, "\"1\"").detail())
        .startsWith("this request does not take the header " + header);
    assertThat(server.get("/v1/kv/kept").text()).isEqualTo("v");
  }

  @Test
  void aSecondConditionAndAPartialValueAreRefused() {
    server.put("/v1/kv/whole", "v");

    assertThat(server.put("/v1/kv/whole", "w", "If-Match", "*", "If-Match", "\"99\"").detail())
        .startsWith("the header If-Match is repeated");
    assertThat(server.put("/v1/kv/whole", "w", "Content-Range", "bytes 0-0/10").detail())
        .startsWith("a PUT does not take the header Content-Range");
    assertThat(server.get("/v1/kv/whole").text()).isEqualTo("v");
  }

  @Test
  void aValueIsReadBackWithItsRevisions() {
    Answer first = server.put("/v1/kv/greeting", "hello");
    assertThat(first.status()).isEqualTo(201);
    assertThat(first.json().path("version").asLong()).isEqualTo(1);
    long created = first.json().path("revision").asLong();
    assertThat(first.header("ETag")).isEqualTo("\"" + created + "\"");
    assertThat(first.header("Synod-Revision")).isEqualTo(Long.toString(created));
    assertThat(Long.parseLong(first.header("Synod-Slot"))).isGreaterThan(1);
    assertThat(first.header("Synod-Node")).isEqualTo("n1");

    Answer second = server.put("/v1/kv/greeting", "hello again");
    assertThat(second.status()).isEqualTo(200);
    assertThat(second.json().path("version").asLong()).isEqualTo(2);
    assertThat(second.json().has("previous")).isFalse();

    Answer read = server.get("/v1/kv/greeting");
    assertThat(read.status()).isEqualTo(200);
    assertThat(read.text()).isEqualTo("hello again");
    assertThat(read.header("Content-Type")).isEqualTo("application/octet-stream");
    assertThat(read.header("ETag")).isEqualTo(second.header("ETag"));
    assertThat(read.header("Synod-Create-Revision")).isEqualTo(Long.toString(created));
    assertThat(read.header("Synod-Version")).isEqualTo("2");
    assertThat(Long.parseLong(read.header("Synod-Store-Revision"))).isGreaterThan(created);
    assertThat(Long.parseLong(read.header("Synod-Applied-Slot")))
        .isGreaterThanOrEqualTo(Long.parseLong(second.header("Synod-Slot")));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "a%2Fb",
        "a/b",
        "%00",
        "%FF%FE",
        "%C3",
        "%2E%2E",
        "%2e",
        "a%20b",
        "a+b",
        "a%3Fb%23c",
        "%E2%82%AC",
        "status",
        "kv/kv",
        "a//b",
        "%25",
        "a;b=c:@&!$'()*,"
      })
  void aKeyIsBytes(String encoded) {
    byte[] value = encoded.getBytes(UTF_8);
    assertThat(server.put("/v1/kv/" + encoded, encoded).status()).isIn(200, 201);

    assertThat(server.get("/v1/kv/" + encoded).bytes()).isEqualTo(value);
    byte[] key = PercentEncoding.decodePath(encoded);
    assertThat(server.get("/v1/kv/" + everyByte(key)).bytes()).isEqualTo(value);
    assertThat(server.delete("/v1/kv/" + everyByte(key)).status()).isEqualTo(200);
    assertThat(server.get("/v1/kv/" + encoded).status()).isEqualTo(404);
  }

  @Test
  void aSlashInTheKeyIsTheSameEncodedOrNot() {
    server.put("/v1/kv/dir%2Ffile", "x");

    assertThat(server.get("/v1/kv/dir/file").text()).isEqualTo("x");
  }

  @Test
  void dotsInAKeyAreNotResolvedAsAPath() {
    assertThat(server.raw("GET /v1/kv/../status HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n"))
        .startsWith("HTTP/1.1 404 ")
        .contains("key-not-found");
  }

  @Test
  void theLongestKeyAndTheLargestValueAreStored() {
    String key = "k".repeat(RequestLimits.KEY_ALLOWANCE - 1) + "%FF";
    byte[] value = new byte[RequestLimits.DEFAULT_BYTES];
    new Random(7).nextBytes(value);

    Answer put = server.send("PUT", "/v1/kv/" + key, BodyPublishers.ofByteArray(value));
    assertThat(put.status()).as(put.text()).isEqualTo(201);
    assertThat(server.get("/v1/kv/" + everyByte(PercentEncoding.decodePath(key))).bytes())
        .isEqualTo(value);
    server.delete("/v1/kv/" + key);
  }

  @Test
  void anEmptyValueDiffersFromAMissingKey() {
    assertThat(server.put("/v1/kv/empty", "").status()).isEqualTo(201);

    Answer read = server.get("/v1/kv/empty");
    assertThat(read.status()).isEqualTo(200);
    assertThat(read.bytes()).isEmpty();
  }

  @Test
  void aMissingKeyIsNotFoundAtARevision() {
    Answer read = server.get("/v1/kv/nobody");

    assertThat(read.status()).isEqualTo(404);
    assertThat(read.problem()).isEqualTo("key-not-found");
    assertThat(read.header("Synod-Store-Revision"))
        .isEqualTo(read.json().path("revision").asText());
  }

  @Test
  void headSaysWhatGetWouldSayWithoutTheValue() {
    server.put("/v1/kv/head", "12345");

    Answer head = server.send("HEAD", "/v1/kv/head", BodyPublishers.noBody());
    assertThat(head.status()).isEqualTo(200);
    assertThat(head.bytes()).isEmpty();
    assertThat(head.header("ETag")).isEqualTo(server.get("/v1/kv/head").header("ETag"));
    assertThat(server.send("HEAD", "/v1/kv/none", BodyPublishers.noBody()).status()).isEqualTo(404);
  }

  @Test
  void deletingGivesTheRevisionAndDeletingNothingIsNotFound() {
    long revision = server.put("/v1/kv/gone", "x").json().path("revision").asLong();

    Answer deleted = server.delete("/v1/kv/gone");
    assertThat(deleted.status()).isEqualTo(200);
    assertThat(deleted.json().path("revision").asLong()).isEqualTo(revision + 1);
    assertThat(deleted.header("ETag")).isNull();

    Answer again = server.delete("/v1/kv/gone");
    assertThat(again.status()).isEqualTo(404);
    assertThat(again.problem()).isEqualTo("key-not-found");
    assertThat(again.json().has("revision")).isFalse();
    assertThat(Long.parseLong(again.header("Synod-Slot")))
        .isGreaterThan(Long.parseLong(deleted.header("Synod-Slot")));
  }

  @Test
  void thePreviousValueIsReturnedOnRequest() {
    assertThat(server.put("/v1/kv/prev?prev=true", "one").json().get("previous").isNull()).isTrue();

    JsonNode previous = server.put("/v1/kv/prev?prev=true", "two").json().path("previous");
    assertThat(previous.path("key").asText()).isEqualTo("prev");
    assertThat(previous.path("value64").asText()).isEqualTo("b25l");
    assertThat(previous.path("version").asLong()).isEqualTo(1);
    assertThat(server.delete("/v1/kv/prev?prev=true").json().at("/previous/value64").asText())
        .isEqualTo("dHdv");
  }

  @Test
  void aConditionalWriteTakesPlaceOnlyAtItsRevision() {
    String first = server.put("/v1/kv/cas", "1", "If-None-Match", "*").header("ETag");
    Answer created = server.put("/v1/kv/cas", "x", "If-None-Match", "*");
    assertThat(created.status()).isEqualTo(412);
    assertThat(created.problem()).isEqualTo("condition-failed");
    assertThat(created.json().path("currentRevision").asText()).isEqualTo(first.replace("\"", ""));

    assertThat(server.put("/v1/kv/cas", "2", "If-Match", first).status()).isEqualTo(200);
    assertThat(server.put("/v1/kv/cas", "3", "If-Match", first).status()).isEqualTo(412);
    assertThat(server.delete("/v1/kv/cas", "If-Match", first).status()).isEqualTo(412);
    assertThat(server.get("/v1/kv/cas").text()).isEqualTo("2");
    assertThat(server.put("/v1/kv/cas", "4", "If-Match", "*").status()).isEqualTo(200);
    assertThat(server.delete("/v1/kv/cas", "If-Match", "*").status()).isEqualTo(200);

    Answer absent = server.put("/v1/kv/cas", "5", "If-Match", "*");
    assertThat(absent.status()).isEqualTo(412);
    assertThat(absent.json().get("currentRevision").isNull()).isTrue();
  }

  @Test
  void aReaderWithTheCurrentRevisionGets304() {
    String tag = server.put("/v1/kv/cached", "x").header("ETag");

    Answer same = server.get("/v1/kv/cached", "If-None-Match", "\"99999\", " + tag);
    assertThat(same.status()).isEqualTo(304);
    assertThat(same.header("ETag")).isEqualTo(tag);
    assertThat(same.bytes()).isEmpty();
    assertThat(server.get("/v1/kv/cached", "If-None-Match", "\"99999\"").status()).isEqualTo(200);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "If-Match      | 17         | If-Match must be * or one revision in quotation marks",
        "If-Match      | \"abc\"      | the revision in If-Match must be a whole number, not abc",
        "If-Match      | \"0\"        | the revision in If-Match must be at least 1, not 0",
        "If-Match      | \"1\", \"2\" | the revision in If-Match must be a whole number",
        "If-None-Match | \"1\"        | If-None-Match of a write must be *",
      })
  void anInvalidConditionIsRefused(String header, String value, String detail) {
    Answer answer = server.put("/v1/kv/condition", "x", header, value);

    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.detail()).startsWith(detail);
    assertThat(server.put("/v1/kv/c", "x", "If-Match", "*", "If-None-Match", "*").detail())
        .isEqualTo("give one of If-Match and If-None-Match, not both");
  }

  @Test
  void aStaleReadUsesOnlyTheReplicaAndMayWaitForARevision() {
    long revision = server.put("/v1/kv/stale", "x").json().path("revision").asLong();
    List<Operation> asked = new CopyOnWriteArrayList<>();
    server.gateway.answer =
        request -> {
          asked.add(request.operation());
          return server.gateway.serve(request);
        };

    String stale = "/v1/kv/stale?consistency=stale";
    assertThat(server.get(stale).text()).isEqualTo("x");
    assertThat(server.get(stale + "&min-revision=" + revision).text()).isEqualTo("x");
    assertThat(server.get(stale + "&timeout=200ms&min-revision=" + (revision + 5)).status())
        .isEqualTo(503);
    assertThat(server.get("/v1/kv/stale?consistency=linearizable").text()).isEqualTo("x");
    // A stale read that has nothing to wait for does not reach the gateway.
    assertThat(asked)
        .map(Object::getClass)
        .containsExactly(Operation.StaleRead.class, Operation.LinearizableRead.class);
    assertThat(((Operation.StaleRead) asked.getFirst()).minRevision()).isEqualTo(revision + 5);
  }

  @Test
  void theTimeoutIsTheRequestsOwnOrTheConfiguredOne() {
    List<Long> timeouts = new CopyOnWriteArrayList<>();
    server.gateway.answer =
        request -> {
          timeouts.add(request.timeoutMillis());
          return server.gateway.serve(request);
        };
    server.get("/v1/kv/t");
    server.get("/v1/kv/t?timeout=250ms");
    server.put("/v1/kv/t?timeout=PT3S", "x");
    server.delete("/v1/kv/t", "Synod-Timeout", "1m");
    server.delete("/v1/kv/t?timeout=2s", "Synod-Timeout", "1m");

    assertThat(timeouts).containsExactly(5_000L, 250L, 3_000L, 60_000L, 2_000L);
  }

  @Test
  void everyOutcomeHasItsStatus() {
    assertOutcome(new Outcome.Unknown("outcome unknown: who knows"), 504, "outcome-unknown");
    assertOutcome(refused(Reason.INVALID), 400, "invalid-request");
    assertOutcome(refused(Reason.OVERLOADED), 503, "overloaded");
    assertOutcome(refused(Reason.UNAVAILABLE), 503, "unavailable");
    assertOutcome(refused(Reason.QUOTA_EXCEEDED), 507, "quota-exceeded");
    assertOutcome(new Outcome.Written(new Result.SessionExpired(), 7), 410, "session-expired");
    assertOutcome(
        new Outcome.Written(new Result.AlreadyAcknowledged(), 7), 409, "already-acknowledged");
    assertOutcome(new Outcome.Written(new Result.OutsideWindow(), 7), 400, "invalid-request");
    assertOutcome(new Outcome.Written(new Result.Done(), 7), 409, "conflict");
  }

  @Test
  void anUnknownOutcomeExplainsWhyTheNodeIsNotReady() {
    server.facts.loseLeader();
    try {
      server.gateway.answer = request -> new Outcome.Unknown("who knows");
      assertThat(server.put("/v1/kv/outcome", "x").detail())
          .isEqualTo(
              "who knows: no leader: an election is in progress, or this node cannot reach a quorum");
    } finally {
      server.facts.update(view -> TestViews.serving(view, new Ballot(3, "n2", -1)));
    }
  }

  private static void assertOutcome(Outcome outcome, int status, String problem) {
    server.gateway.answer = request -> outcome;
    Answer answer = server.put("/v1/kv/outcome", "x");
    assertThat(answer.status()).as(answer.text()).isEqualTo(status);
    assertThat(answer.problem()).isEqualTo(problem);
    assertThat(answer.header("Retry-After")).isEqualTo(status == 503 ? "1" : null);
  }

  private static Outcome refused(Reason reason) {
    return new Outcome.Refused(reason, "no");
  }

  @Test
  void hundredsOfRequestsAtOnceAreAllAnswered() {
    HttpClient client = HttpClient.newHttpClient();
    List<CompletableFuture<HttpResponse<String>>> answers = new ArrayList<>();
    for (int i = 0; i < 400; i++) {
      HttpRequest put =
          HttpRequest.newBuilder(server.uri("/v1/kv/parallel/" + i % 10))
              .PUT(BodyPublishers.ofString("v" + i))
              .build();
      answers.add(client.sendAsync(put, BodyHandlers.ofString()));
    }

    assertThat(answers).allSatisfy(answer -> assertThat(answer.join().statusCode()).isIn(200, 201));
    assertThat(server.get("/v1/kv?prefix=parallel/").json().path("entries")).hasSize(10);
  }

  /**
   * Detects futures that run without an executor. On a two-core machine, each task of such a future
   * starts a new thread.
   */
  @Test
  void requestsStartNoThreads() {
    server.put("/v1/kv/threads", "x");
    long before = ManagementFactory.getThreadMXBean().getTotalStartedThreadCount();
    for (int i = 0; i < 100; i++) {
      server.put("/v1/kv/threads", "x");
      server.get("/v1/kv/threads");
    }

    assertThat(ManagementFactory.getThreadMXBean().getTotalStartedThreadCount() - before)
        .isLessThan(50);
  }

  private static String everyByte(byte[] key) {
    StringBuilder encoded = new StringBuilder();
    for (byte b : key) {
      encoded.append(String.format("%%%02x", b));
    }
    return encoded.toString();
  }

  @Test
  void aKeyMayContainTheCharactersThatClientsSendUnencoded() {
    String rest = " HTTP/1.0\r\nContent-Length: 0\r\n\r\n";

    assertThat(server.raw("PUT /v1/kv/raw|{a}^`\\" + rest)).contains(" 201 ");
    assertThat(server.get("/v1/kv/raw%7C%7Ba%7D%5E%60%5C").status()).isEqualTo(200);
    assertThat(server.raw("GET /v1/kv?prefix=raw|{" + rest)).contains(" 200 ", "raw|{a}");
  }

  @Test
  void onlyALargePreviousValueNeedsTheMemoryForLargeResponses() {
    String large = "x".repeat(100_000);
    server.put("/v1/kv/swap", "small");
    MemoryBudget budget = server.binding.resources().answers();
    MemoryBudget.Reservation all = budget.reserve("10.0.0.1", budget.size()).join();
    try {
      assertThat(server.put("/v1/kv/swap?prev=true", large).json().at("/previous/value64").asText())
          .isEqualTo("c21hbGw=");
      assertThat(server.put("/v1/kv/swap?prev=true&timeout=300ms", large).status()).isEqualTo(504);
    } finally {
      all.release();
    }
    assertThat(server.delete("/v1/kv/swap?prev=true").json().at("/previous/value64").asText())
        .asBase64Decoded()
        .hasSize(large.length());
  }

  @Test
  void aPutWaitsForMemoryOnlyWithinItsTimeout() {
    FullMemory full = FullMemory.ofUploads(server.binding.resources());
    try {
      assertThat(server.put("/v1/kv/late?timeout=100ms", "x".repeat(1 << 20)).status())
          .isEqualTo(503);
    } finally {
      full.release();
    }
    assertThat(server.get("/v1/kv/late").status()).isEqualTo(404);
  }
}
