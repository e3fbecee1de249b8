package synod.server.etcd.lock;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import synod.server.OneNode;
import synod.server.ServerFixture;

/** An observer misses nothing, however many changes its replica applies at once. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ObserverIT {
  private final ServerFixture server = new ServerFixture();

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void everyLeaderAndEveryProclamationIsDelivered() throws Exception {
    long first = put("1", "");
    server.facts.learned(true, 2, 2, first);
    HttpRequest observe =
        HttpRequest.newBuilder(server.uri("/v3/election/observe"))
            .POST(HttpRequest.BodyPublishers.ofString("{\"name\":\"YQ==\"}"))
            .build();
    try (Stream<String> stream =
        OneNode.CLIENT.send(observe, HttpResponse.BodyHandlers.ofLines()).body()) {
      Iterator<String> lines = stream.iterator();
      assertNext(lines, first);

      put("2", "not the leader");
      long successor = put("2", "successor");
      List<Long> expected =
          new ArrayList<>(List.of(put("1", "small"), put("1", "large".repeat(80_000)), successor));
      server.delete("/v1/kv/a/1");
      expected.add(put("2", "proclaimed"));
      server.delete("/v1/kv/a/2");
      long last = put("3", "after a vacancy");
      expected.add(last);
      server.facts.learned(true, 100, 100, last); // Wakes the watches.

      expected.forEach(revision -> assertNext(lines, revision));
    }
  }

  private static void assertNext(Iterator<String> lines, long revision) {
    assertThat(lines.next()).contains("\"mod_revision\":\"" + revision + "\"");
  }

  private long put(String candidate, String value) {
    return server.put("/v1/kv/a/" + candidate, value).json().path("revision").asLong();
  }
}
