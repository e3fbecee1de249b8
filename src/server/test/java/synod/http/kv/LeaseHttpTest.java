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

/** Leases over HTTP, and the keys attached to them. */
class LeaseHttpTest {
  private static ServerFixture server;

  @BeforeAll
  static void start() {
    server = new ServerFixture();
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static String grant() {
    return server.send("POST", "/v1/leases?ttl=30s", "").json().path("lease").asText();
  }

  @Test
  void aLeaseIsGrantedRenewedShownAndRevokedWithItsKeys() {
    Answer granted = server.send("POST", "/v1/leases?ttl=90s&id=7f", "");
    assertThat(granted.status()).isEqualTo(201);
    assertThat(granted.text()).isEqualTo("{\"lease\":\"7f\",\"ttlMillis\":90000}");
    assertThat(granted.header("Location")).isEqualTo("/v1/leases/7f");
    assertThat(server.send("POST", "/v1/leases?ttl=90s&id=7f", "").problem()).isEqualTo("conflict");

    server.put("/v1/kv/leased/a?lease=7f", "1");
    server.put("/v1/kv/leased/%FF?lease=7f", "2");
    assertThat(server.get("/v1/kv/leased/a").header("Synod-Lease")).isEqualTo("7f");
    assertThat(server.get("/v1/kv?prefix=leased/").json().at("/entries/0/lease").asText())
        .isEqualTo("7f");

    JsonNode shown = server.get("/v1/leases/7f?limit=1").json();
    assertThat(shown.path("ttlMillis").asLong()).isEqualTo(90_000);
    assertThat(shown.path("remainingMillis").asLong()).isEqualTo(90_000);
    assertThat(shown.at("/keys/0/key").asText()).isEqualTo("leased/a");
    assertThat(shown.path("more").asBoolean()).isTrue();
    JsonNode rest = server.get("/v1/leases/7f?after=" + shown.path("next").asText()).json();
    assertThat(rest.path("keys")).hasSize(1);
    assertThat(rest.at("/keys/0").has("key")).as("no text").isFalse();

    Answer renewed = server.send("POST", "/v1/leases/7f/keep-alive", "");
    assertThat(renewed.text()).isEqualTo("{\"lease\":\"7f\",\"ttlMillis\":90000}");
    assertThat(server.delete("/v1/leases/7f").status()).isEqualTo(200);
    assertThat(server.get("/v1/kv?prefix=leased/").json().path("entries")).isEmpty();
    assertThat(server.get("/v1/leases/7f").problem()).isEqualTo("lease-not-found");
    assertThat(server.delete("/v1/leases/7f").problem()).isEqualTo("lease-not-found");
    assertThat(server.send("POST", "/v1/leases/7f/keep-alive", "").problem())
        .isEqualTo("lease-not-found");
  }

  @Test
  void theListContinuesAfterItsLastLease() {
    grant();
    grant();
    JsonNode first = server.get("/v1/leases?limit=1").json();
    assertThat(first.path("leases")).hasSize(1);
    assertThat(first.path("more").asBoolean()).isTrue();
    String next = first.path("next").asText();
    assertThat(next).isEqualTo(first.at("/leases/0/lease").asText());
    assertThat(server.get("/v1/leases?after=" + next).json().path("leases"))
        .isNotEmpty()
        .noneMatch(lease -> lease.path("lease").asText().equals(next));
  }

  @Test
  void aPutRespondsTheSameWithAndWithoutALease() {
    String lease = "&lease=" + grant();
    Answer first = server.put("/v1/kv/both?prev=true" + lease, "one", "If-None-Match", "*");
    assertThat(first.status()).isEqualTo(201);
    assertThat(first.json().path("previous").isNull()).isTrue();
    long revision = first.json().path("revision").asLong();
    assertThat(first.header("ETag")).isEqualTo("\"" + revision + "\"");

    Answer taken = server.put("/v1/kv/both?prev=true" + lease, "two", "If-None-Match", "*");
    assertThat(taken.problem()).isEqualTo("condition-failed");
    assertThat(taken.json().path("currentRevision").asLong()).isEqualTo(revision);

    Answer second =
        server.put("/v1/kv/both?prev=true" + lease, "two", "If-Match", "\"" + revision + "\"");
    assertThat(second.status()).isEqualTo(200);
    assertThat(second.json().path("version").asLong()).isEqualTo(2);
    assertThat(second.json().at("/previous/value64").asText()).isEqualTo("b25l");

    Answer none = server.put("/v1/kv/absent?prev=false" + lease, "x", "If-Match", "*");
    assertThat(none.json().path("currentRevision").isNull()).isTrue();
    assertThat(server.put("/v1/kv/both?lease=abc", "x").problem()).isEqualTo("lease-not-found");
    server.put("/v1/kv/both", "three");
    assertThat(server.get("/v1/kv/both").header("Synod-Lease")).as("plain put").isNull();
  }

  @Test
  void transactionsPutWithLeasesAndCompareThem() {
    String lease = grant();
    String json =
        """
        {"if":[{"key":"txn","lease":""}],
         "then":[{"op":"put","key":"txn","value":"1","lease":"%s"}]}
        """
            .formatted(lease);
    assertThat(server.json("POST", "/v1/txn", json).json().path("succeeded").asBoolean()).isTrue();
    assertThat(server.get("/v1/kv/txn").header("Synod-Lease")).isEqualTo(lease);
    assertThat(server.json("POST", "/v1/txn", json).json().path("succeeded").asBoolean()).isFalse();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "POST   | /v1/leases                | query parameter ttl is missing",
        "POST   | /v1/leases?ttl=30         | query parameter ttl must be a duration",
        "POST   | /v1/leases?ttl=1ms        | the lease's ttl (ms) is 1; it must be from 1000",
        "POST   | /v1/leases?ttl=9s&id=x    | query parameter id must be the id of a lease",
        "GET    | /v1/leases/0              | the path must be the id of a lease",
        "DELETE | /v1/leases/ffffffffffffffff | the path must be the id of a lease",
        "GET    | /v1/leases?after=-1       | query parameter after must be the id of a lease",
        "PUT    | /v1/kv/k?lease=7G         | query parameter lease must be the id of a lease",
      })
  void aWrongIdOrTtlIsNamed(String method, String target, String detail) {
    Answer answer = server.send(method, target, "");
    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.detail()).startsWith(detail);
  }
}
