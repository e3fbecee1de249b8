package synod.http.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import synod.http.ServerFixture;
import synod.http.ServerFixture.Answer;

/** Transactions, reads at past revisions and deletes by prefix over HTTP. */
class TransactionHttpTest {
  private static ServerFixture server;

  @BeforeAll
  static void start() {
    server = new ServerFixture();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static Answer transact(String json) {
    return server.send("POST", "/v1/txn", json, "Content-Type", "application/json");
  }

  private static long put(String path, String value) {
    return server.put(path, value).json().path("revision").asLong();
  }

  @Test
  void aFloodOfEmptyStepsIsRefusedWhileItIsParsed() {
    Answer refused = transact("{\"then\":[" + "{},".repeat(900_000) + "{}]}");
    assertThat(refused.status()).isEqualTo(400);
    assertThat(refused.detail()).contains("exceeds the maximum allowed (16384)");
  }

  @Test
  void aRefusalQuotesOnlyTheBeginningOfALongField() {
    Answer refused = transact("{\"then\":[{\"op\":\"" + "x".repeat(1_000_000) + "\"}]}");
    assertThat(refused.detail())
        .contains("op must be")
        .endsWith("(shortened)")
        .hasSizeLessThan(3_000);
  }

  @Test
  void allStepsTakePlaceInOneRevisionIfTheComparisonsHold() {
    long before = put("/v1/kv/stock", "5");
    String sell =
        """
        {"if":[{"key":"stock","value":"5"},{"key":"order","version":0}],
         "then":[{"op":"put","key":"stock","value":"4","prev":true},{"op":"put","key":"order","value":"ann"},
                 {"op":"get","prefix":"o"}],
         "else":[{"op":"get","key":"stock"}]}
        """;

    Answer sold = transact(sell);
    assertThat(sold.status()).isEqualTo(200);
    assertThat(sold.json().path("succeeded").asBoolean()).isTrue();
    assertThat(sold.json().path("revision").asLong()).isEqualTo(before + 1);
    JsonNode results = sold.json().path("results");
    assertThat(results.path(0).path("previous").path(0).path("value64").asText()).isEqualTo("NQ==");
    assertThat(results.path(2).path("entries").path(0).path("modRevision").asLong())
        .isEqualTo(before + 1);
    assertThat(server.get("/v1/kv/order").header("ETag")).isEqualTo("\"" + (before + 1) + "\"");

    Answer again = transact(sell);
    assertThat(again.json().path("succeeded").asBoolean()).isFalse();
    assertThat(
            again.json().path("results").path(0).path("entries").path(0).path("value64").asText())
        .isEqualTo("NA==");
    assertThat(again.json().path("revision").asLong()).isEqualTo(before + 1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "{\"then\":[{\"key\":\"a\"}]} | needs the field op",
        "{\"then\":[{\"op\":\"set\",\"key\":\"a\"}]} | must be put, delete or get, not set",
        "{\"then\":[{\"op\":\"put\",\"key\":\"a\"}]} | a put needs the field value or value64",
        "{\"then\":[{\"op\":\"get\",\"key\":\"a\",\"value\":\"1\"}]} | only a put has a value or a lease",
        "{\"then\":[{\"op\":\"delete\",\"key\":\"a\",\"prefix\":\"b\"}]} | a key or a prefix, not both",
        "{\"if\":[{\"key\":\"a\"}]} | a comparison needs one of",
        "{\"if\":[{\"key\":\"a\",\"is\":\"~\",\"version\":1}]} | must be =, !=, < or >, not ~",
        "{\"if\":[null]} | contains null",
        "{\"then\":[{\"op\":\"put\",\"key\":\"a\",\"value\":\"1\"},{\"op\":\"delete\",\"prefix\":\"\"}]}"
            + " | changes a key twice",
        "{\"when\":[]} | unknown field when",
      })
  void badTransactionsAreRefusedWithTheReason(String json, String reason) {
    Answer answer = transact(json);
    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.json().path("detail").asText()).contains(reason);
  }

  @Test
  void aTransactionReturnsLargeValuesToo() {
    String large = "x".repeat(20_000);
    put("/v1/kv/large/a", large);
    put("/v1/kv/large/b", large);

    Answer read = transact("{\"then\":[{\"op\":\"get\",\"prefix\":\"large/\"}]}");

    JsonNode result = read.json().path("results").path(0);
    assertThat(result.path("more").asBoolean()).isFalse();
    assertThat(result.path("entries")).hasSize(2);
    assertThat(result.path("entries").path(1).path("value64").asText().length())
        .isGreaterThan(large.length());
  }

  @Test
  void pastRevisionsCanBeReadUntilTheyAreCompacted() {
    long first = put("/v1/kv/past/a", "one");
    long second = put("/v1/kv/past/a", "two");
    put("/v1/kv/past/b", "three");

    assertThat(server.get("/v1/kv/past/a?revision=" + first).text()).isEqualTo("one");
    assertThat(server.get("/v1/kv/past/a").text()).isEqualTo("two");
    assertThat(server.get("/v1/kv/past/b?revision=" + second).status()).isEqualTo(404);
    JsonNode page = server.get("/v1/kv?prefix=past/&keys-only=true&revision=" + second).json();
    assertThat(page.path("entries")).hasSize(1);
    assertThat(page.path("entries").path(0).has("value64")).isFalse();
    assertThat(page.path("revision").asLong()).isEqualTo(second);

    assertThat(server.get("/v1/kv/past/a?revision=1000000").status()).isEqualTo(409);
    server.send("POST", "/v1/compact?revision=" + second, "");
    assertThat(server.get("/v1/kv/past/a?revision=" + first).status()).isEqualTo(410);
    assertThat(server.get("/v1/kv?revision=" + first).status()).isEqualTo(410);
    assertThat(server.get("/v1/kv/past/a?revision=" + second).text()).isEqualTo("two");
  }

  @Test
  void allKeysWithAPrefixAreDeletedInOneRevision() {
    put("/v1/kv/gone/a", "1");
    long last = put("/v1/kv/gone/b", "2");
    put("/v1/kv/gone", "stays");

    JsonNode deleted = server.send("DELETE", "/v1/kv?prefix=gone/", "").json();
    assertThat(deleted.path("deleted").asInt()).isEqualTo(2);
    assertThat(deleted.path("revision").asLong()).isEqualTo(last + 2);
    assertThat(server.get("/v1/kv?prefix=gone").json().path("entries")).hasSize(1);

    Answer none = server.send("DELETE", "/v1/kv", "");
    assertThat(none.status()).isEqualTo(400);
    assertThat(none.json().path("detail").asText()).contains("prefix is missing");
  }
}
