package synod.cli.workload;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import synod.checker.history.Bytes;
import synod.checker.history.Invocation;
import synod.cli.io.Http;
import synod.cli.io.HttpNode;

class HistoryAuditTest {
  private record Node(String name, String url) implements HttpNode {}

  private static Invocation put(String key, String value) {
    return new Invocation.Put(Bytes.utf8(key), Bytes.utf8(value), Invocation.Condition.NONE);
  }

  @Test
  void absentOrDifferentWritesCountAsMissing() throws IOException {
    Acknowledged acknowledged = new Acknowledged();
    acknowledged.add(3, put("a", "compacted"));
    acknowledged.add(5, put("a", "x"));
    acknowledged.add(6, put("b", "x"));
    acknowledged.add(8, put("c", "x"));
    acknowledged.add(9, new Invocation.Delete(Bytes.utf8("a"), Invocation.Condition.NONE));
    String changes =
        """
        data: {"revision":4}

        data: {"type":"put","revision":5,"key64":"YQ==","value64":"eA==","version":1}

        data: {"type":"put","revision":6,"key64":"Yg==","value64":"eQ==","version":1}

        data: {"type":"delete","revision":9,"key64":"YQ=="}

        data: {"revision":9}

        """;
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/v1",
        exchange -> {
          boolean isStatus = exchange.getRequestURI().getPath().endsWith("/status");
          exchange.sendResponseHeaders(200, 0);
          exchange
              .getResponseBody()
              .write((isStatus ? "{\"history\":{\"compacted\":4}}" : changes).getBytes(UTF_8));
          exchange.close();
        });
    server.start();
    try {
      Node node = new Node("n1", "http://127.0.0.1:" + server.getAddress().getPort());

      HistoryAudit audit =
          HistoryAudit.of(
              node, new Http(Duration.ofSeconds(5)), "", acknowledged, Duration.ofSeconds(5));

      assertThat(audit).isEqualTo(new HistoryAudit("n1", 4, 2));
    } finally {
      server.stop(0);
    }
  }
}
