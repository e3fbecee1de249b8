package synod.server.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import synod.model.internal.Command;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.server.ServerFixture;

/** Calls get etcd's answers when another client compacts the history or creates their key. */
@Timeout(60)
class KvRacesIT {
  private static final String DELETE = "{\"request_delete_range\":{\"key\":\"YQ==\"}}";

  private final ServerFixture server = new ServerFixture();

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void theCurrentRevisionStaysReadableAfterItsCompaction() {
    server.put("/v1/kv/a", "0");
    long now = server.put("/v1/kv/a", "1").json().path("revision").asLong();
    apply(new Command.Compact(now)); // as etcd's call does while puts are refused

    assertThat(call("kv/range", range(now)).at("/kvs/0/value").asText()).isEqualTo("MQ==");
    assertThat(transact(read(now)).at("/responses/0/response_range/kvs/0/value").asText())
        .isEqualTo("MQ==");
    assertThat(transact(read(now - 1)).path("message").asText()).endsWith("compacted");
    assertThat(transact(DELETE, read(now), read(now - 1)).path("message").asText())
        .endsWith("compacted");

    JsonNode done =
        transact(DELETE, "{\"request_txn\":{\"success\":[" + read(now) + "]}}", read(0));
    assertThat(done.at("/responses/0/response_delete_range/deleted").asInt()).isOne();
    assertThat(done.at("/responses/1/response_txn/responses/0/response_range/kvs/0/value").asText())
        .isEqualTo("MQ==");
    assertThat(done.at("/responses/2/response_range").has("kvs")).isFalse();
    assertThat(transact(read(now)).path("message").asText()).endsWith("compacted");
  }

  @Test
  void aDeleteEndsAlthoughItsKeyReappearsAfterEachAttempt() {
    Command put = new Command.Put(new byte[] {'a'}, new byte[0], Command.Condition.NONE, false, 0);
    Command delete = new Command.Delete(new byte[] {'a'}, Command.Condition.NONE, false);
    server.gateway.answer =
        request -> {
          apply(delete);
          Outcome outcome = server.gateway.serve(request);
          apply(put);
          return outcome;
        };

    JsonNode answer = call("kv/deleterange", "{\"key\":\"YQ==\"}");

    server.gateway.answer = null;
    assertThat(server.gateway.requests).isEqualTo(2);
    assertThat(answer.has("deleted")).isFalse();
    JsonNode then = call("kv/range", range(answer.at("/header/revision").asLong()));
    assertThat(then.has("header")).isTrue();
    assertThat(then.has("kvs")).isFalse();
  }

  private void apply(Command command) {
    server.gateway.serve(new Request(0, new Operation.Write(command), null, 1_000));
  }

  private static String range(long revision) {
    return "{\"key\":\"YQ==\",\"revision\":" + revision + "}";
  }

  private static String read(long revision) {
    return "{\"request_range\":" + range(revision) + "}";
  }

  private JsonNode transact(String... steps) {
    return call("kv/txn", "{\"success\":[" + String.join(",", steps) + "]}");
  }

  private JsonNode call(String method, String body) {
    return server.json("POST", "/v3/" + method, body).json();
  }
}
