package synod.server.http.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import synod.client.SynodClient;
import synod.server.ServerFixture;
import synod.server.ServerFixture.Answer;

/** Tests reads at past revisions and deletes by prefix over HTTP. */
class RevisionsHttpIT {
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

  private static long put(String path, String value) {
    return server.put(path, value).json().path("revision").asLong();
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
    client.compact(second).block();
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
