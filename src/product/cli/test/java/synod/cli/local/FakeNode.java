package synod.cli.local;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import synod.admin.status.HealthJson;
import synod.admin.status.StatusJson;
import synod.cli.http.Samples;

/**
 * A fake node process for tests of starting and stopping. It takes a node's arguments, listens on
 * the node's HTTP port and answers health probes. A file beside its data directory makes it
 * misbehave: {@code NODE.dies} (prints a line and exits), {@code NODE.idle} (never becomes ready),
 * {@code NODE.stubborn} (ignores SIGTERM), {@code NODE.full} (has a full disk), {@code NODE.last}
 * (is ready only after n3 has been asked), {@code NODE.cold} (its reads time out while the file
 * exists), {@code NODE.forming} (refuses all requests).
 */
public final class FakeNode {
  private FakeNode() {}

  public static void main(String[] args) throws IOException {
    String name = args[1];
    Path data = Path.of(args[7]);
    Matcher port =
        Pattern.compile("name = " + name + ",.* client-port = (\\d+)")
            .matcher(Files.readString(Path.of(args[3])));
    if (!port.find()) {
      throw new IllegalArgumentException("no node " + name);
    }
    System.out.println("fake node " + name);
    if (Files.exists(data.resolve(name + ".dies"))) {
      System.out.println("cannot go on");
      System.exit(1);
    }
    if (Files.exists(data.resolve(name + ".stubborn"))) {
      Runtime.getRuntime().addShutdownHook(new Thread(FakeNode::waitForEver));
    }
    boolean idle = Files.exists(data.resolve(name + ".idle"));
    boolean last = Files.exists(data.resolve(name + ".last"));
    HttpServer server =
        HttpServer.create(new InetSocketAddress("127.0.0.1", Integer.parseInt(port.group(1))), 0);
    if (Files.exists(data.resolve(name + ".forming"))) {
      server.createContext(
          "/", exchange -> answer(exchange, 503, "{\"detail\": \"waiting for n3\"}"));
      server.start();
      return;
    }
    server.createContext(
        "/health/ready",
        exchange -> {
          Files.writeString(data.resolve(name + ".asked"), "");
          if (Files.exists(data.resolve(name + ".cold"))) {
            answer(exchange, 503, "{\"detail\": \"a linearizable read has timed out\"}");
            return;
          }
          boolean waits = idle || (last && !Files.exists(data.resolve("n3.asked")));
          answer(exchange, waits ? 503 : 200, "{\"detail\": \"no leader is known\"}");
        });
    server.createContext("/v1/sessions/", FakeNode::write);
    boolean full = Files.exists(data.resolve(name + ".full"));
    int put = full ? 507 : 412;
    server.createContext("/v1/kv/", exchange -> answer(exchange, put, "{\"detail\": \"no room\"}"));
    String status = Samples.json(StatusJson.class, status(name, idle || last, full));
    server.createContext("/v1/status", exchange -> answer(exchange, 200, status));
    String health = Samples.json(HealthJson.class, "{\"acceptors\": 3, \"quorum\": 2}");
    server.createContext("/v1/health", exchange -> answer(exchange, 200, health));
    server.start();
  }

  /**
   * Fails unless the request targets the nonexistent session. This verifies that the readiness
   * probe cannot change any data.
   */
  private static void write(HttpExchange exchange) throws IOException {
    boolean harmless = exchange.getRequestURI().getPath().endsWith("/" + Long.MAX_VALUE + "-0");
    answer(exchange, harmless ? 410 : 500, "{}");
  }

  private static String status(String name, boolean waits, boolean full) {
    return """
    {"node": "%s", "ready": true, "leading": %s, "leader": {"round": 3, "proposer": "n2"}, "revision": 17,
     "cluster": {"membership": "voting"}, "notReady": %s,
     "slots": {"accepted": 9, "chosen": 8, "applied": 7}, "lowSpace": %s,
     "roles": {"acceptor": {"state": "down"}, "learner": {"state": "up"}}}
    """
        .formatted(name, name.equals("n2"), waits ? "\"no leader is known\"" : "null", full);
  }

  private static void answer(HttpExchange exchange, int status, String body) throws IOException {
    byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
    exchange.sendResponseHeaders(status, bytes.length);
    exchange.getResponseBody().write(bytes);
    exchange.close();
  }

  private static void waitForEver() {
    try {
      Thread.currentThread().join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
