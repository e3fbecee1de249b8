package synod.server.http.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.client.Lease;
import synod.client.SynodClient;
import synod.server.ServerFixture;
import synod.server.ServerFixture.Answer;

/** Tests keys that are attached to leases over HTTP. */
class LeaseHttpIT {
  private static ServerFixture server;
  private static SynodClient client;

  @BeforeAll
  static void start() {
    server = new ServerFixture();
    client = server.connectClient();
  }

  @AfterAll
  static void stop() {
    client.close();
    server.close();
  }

  private static Lease grant() {
    return client.grantLease(Duration.ofMinutes(1)).block();
  }

  @Test
  void aKeyShowsItsLeaseAndEndsWithIt() {
    Lease lease = grant();
    server.put("/v1/kv/leased/a?lease=" + lease.name(), "1");
    assertThat(server.get("/v1/kv/leased/a").header("Synod-Lease")).isEqualTo(lease.name());
    assertThat(server.get("/v1/kv?prefix=leased/").json().at("/entries/0/lease").asText())
        .isEqualTo(lease.name());

    lease.revoke().block();

    assertThat(server.get("/v1/kv?prefix=leased/").json().path("entries")).isEmpty();
  }

  @Test
  void aPutRespondsTheSameWithAndWithoutALease() {
    String lease = "&lease=" + grant().name();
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

  @ParameterizedTest
  @ValueSource(strings = {"7G", "0", "-1", "ffffffffffffffff"})
  void aWrongIdIsNamed(String id) {
    Answer answer = server.put("/v1/kv/k?lease=" + id, "");
    assertThat(answer.status()).isEqualTo(400);
    assertThat(answer.detail()).startsWith("query parameter lease must be the id of a lease");
  }
}
