package synod.teaching.demo;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.admin.status.StatusJson;
import synod.cli.http.Http;
import synod.cli.http.HttpNode;
import synod.cli.http.Samples;
import synod.paxos.Quorums;
import synod.teaching.workload.NodeStatuses;

class DemoChaosIT {
  private static final List<String> NAMES = List.of("n1", "n2", "n3", "n4", "n5");
  private static final Quorums FIVE = Quorums.majority(NAMES);
  private static final long SECOND = Duration.ofSeconds(1).toNanos();

  private final AtomicInteger orders = new AtomicInteger();
  private HttpServer server;
  private DemoChaos chaos;

  private record Node(String name, String url) implements HttpNode {}

  @BeforeEach
  void start() throws Exception {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          orders.incrementAndGet();
          exchange.sendResponseHeaders(200, -1);
          exchange.close();
        });
    server.start();
    String url = "http://127.0.0.1:" + server.getAddress().getPort();
    chaos =
        new DemoChaos(
            DemoChaos.Mode.ACCEPTORS,
            NAMES.stream().map(name -> new Node(name, url)).toList(),
            FIVE,
            new Http(Duration.ofSeconds(5)),
            1);
    chaos.start(0, 10 * SECOND);
    orders.set(0);
  }

  @AfterEach
  void stop() {
    server.stop(0);
  }

  private static NodeStatuses up(int count) {
    Map<String, StatusJson> nodes = new TreeMap<>();
    for (String name : NAMES) {
      String state = nodes.size() < count ? "up" : "down";
      String status = "{\"roles\": {\"acceptor\": {\"state\": \"%s\"}}}".formatted(state);
      nodes.put(name, Samples.of(StatusJson.class, status));
    }
    return new NodeStatuses(nodes);
  }

  @Test
  void aMinorityIsStoppedAtOnceOnlyWhileAllAcceptorsAreUp() {
    chaos.proceed(5 * SECOND, up(4));
    assertThat(orders).as("two of five at once, with one down").hasValue(0);
    chaos.proceed(6 * SECOND, up(5));
    assertThat(orders).as("two of five at once").hasValue(2);
  }
}
