package synod.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import synod.access.memory.ConnectionMemoryPool;
import synod.server.ServerFixture;

/** What clients and operators see of a node's connections and of their limit. */
class ConnectionsHttpIT {
  private final ServerFixture server = new ServerFixture();

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void aFullNodeNamesItsLimitToNewcomersAndToTheOperator() {
    ConnectionMemoryPool pool = server.binding.resources().pools().open();
    long full = pool.limit(ConnectionMemoryPool.Purpose.CONNECTION);
    CompletableFuture.runAsync(() -> pool.count(full), server.binding.resources().loop()).join();

    ServerFixture.Answer refused = server.put("/v1/kv/a", "x");

    assertThat(refused.problem()).isEqualTo("overloaded");
    assertThat(refused.detail()).contains("limit \"open\"");
    assertThat(server.get("/health/live").status()).isEqualTo(200);
    assertThat(server.get("/v1/status").status()).isEqualTo(200);
    assertThat(server.get("/metrics").text())
        .contains(
            "synod_client_refusals_total{limit=\"open\",reason=\"connection\"} 1",
            "synod_client_limit_used{limit=\"open\"} " + (double) full,
            "synod_client_limit_size{limit=\"open\"} " + (double) full);
    server.binding.resources().loop().execute(() -> pool.count(-full));
  }

  @Test
  void theMetricsShowEachLimitThatMakesAFleetWait() {
    assertThat(server.get("/metrics").text())
        .contains(
            "synod_client_limit_used{limit=\"backlog\"}",
            "synod_client_limit_used{limit=\"newcomers\"}",
            "synod_client_limit_used{limit=\"unanswered\"}",
            "synod_client_limit_used{limit=\"renewals\"}",
            "synod_client_limit_waiting{limit=\"replay\"}");
  }

  @Test
  void pipelinedRequestsAreAnsweredInOrder() {
    StringBuilder requests = new StringBuilder();
    for (int i = 0; i < 50; i++) {
      requests
          .append("PUT /v1/kv/in-order HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\n\r\n")
          .append(10 + i)
          .append("GET /v1/kv/in-order HTTP/1.1\r\nHost: x\r\n\r\n")
          .append("GET /health/live HTTP/1.1\r\nHost: x\r\n\r\n");
    }

    String answers = server.raw(requests.toString());

    int at = 0;
    for (int i = 0; i < 50; i++) {
      int value = answers.indexOf("\r\n\r\n" + (10 + i) + "HTTP/1.1", at);
      int live = answers.indexOf("{\"live\":true}", at);
      assertThat(value).as("answer " + i).isGreaterThan(at);
      assertThat(live).isGreaterThan(value);
      at = live + 1;
    }
  }
}
