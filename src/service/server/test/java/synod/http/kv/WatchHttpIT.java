package synod.http.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.client.Lease;
import synod.client.SynodClient;
import synod.http.OneNode;
import synod.http.ServerFixture;
import synod.http.io.Json;
import synod.http.io.PercentEncoding;
import synod.server.MemoryBudget;

/** Tests watches on a real single-node cluster. */
class WatchHttpIT {
  @TempDir static Path directory;
  private static OneNode node;
  private static SynodClient client;

  /** A server-sent event, as the client received it. */
  private record Event(String id, String type, JsonNode data) {}

  @BeforeAll
  static void start() throws Exception {
    node = new OneNode(directory);
    client = node.connectClient();
  }

  @AfterAll
  static void stop() throws Exception {
    client.close();
    node.close();
  }

  @Test
  void anIdleWatchGetsProgressWhileOtherKeysChange() throws Exception {
    ScheduledExecutorService others = Executors.newSingleThreadScheduledExecutor();
    try (BufferedReader events = watch("/v1/watch?prefix=quiet/")) {
      next(events);
      List<Future<Long>> puts = new ArrayList<>();
      for (int second = 0; second < 20; second++) {
        puts.add(
            others.schedule(() -> put("busy", "x"), second * 1_000 + 500, TimeUnit.MILLISECONDS));
      }

      assertThat(next(events).type()).isEqualTo("progress");
      assertThat(puts.get(puts.size() - 1)).isNotDone();
    } finally {
      others.shutdownNow();
    }
  }

  @Test
  void newChangesAreSentAsTheyHappen() throws Exception {
    try (BufferedReader events = watch("/v1/watch?prefix=now/")) {
      Event start = next(events);
      assertThat(start.type()).isEqualTo("progress");
      long revision = put("now/a", "1");
      put("other", "x");
      send("DELETE", "/v1/kv/now/a", "");

      Event put = next(events);
      assertThat(put.id()).isEqualTo(Long.toString(revision));
      assertThat(put.type()).isEqualTo("put");
      assertThat(put.data().toString())
          .isEqualTo(
              "{\"type\":\"put\",\"revision\":%d,\"key\":\"now/a\",\"key64\":\"bm93L2E=\","
                      .formatted(revision)
                  + "\"value64\":\"MQ==\",\"createRevision\":%d,\"version\":1}"
                      .formatted(revision));
      Event delete = next(events);
      assertThat(delete.data().toString())
          .isEqualTo(
              "{\"type\":\"delete\",\"revision\":%d,\"key\":\"now/a\",\"key64\":\"bm93L2E=\"}"
                  .formatted(revision + 2));
    }
  }

  @Test
  void aWatchFromARevisionHasNoGapAndContinuesWithNewChanges() throws Exception {
    long first = put("all/0", "v");
    for (int i = 1; i < 1_500; i++) {
      put("all/" + i, "v");
    }
    try (BufferedReader events = watch("/v1/watch?prefix=all/&from=" + first)) {
      assertThat(next(events).id()).isEqualTo(Long.toString(first - 1));
      for (int i = 0; i < 1_500; i++) {
        assertThat(next(events).data().path("key").asText()).isEqualTo("all/" + i);
      }
      put("all/last", "v");
      assertThat(next(events).data().path("key").asText()).isEqualTo("all/last");
    }
  }

  @Test
  void aReaderThatWasCutOffResumesAfterItsLastId() throws Exception {
    long first = put("cut/a", "1");
    put("cut/b", "2");
    try (BufferedReader events =
        watch("/v1/watch?prefix=cut/&from=1", "Last-Event-ID", Long.toString(first))) {
      next(events);
      assertThat(next(events).data().path("key").asText()).isEqualTo("cut/b");
    }
  }

  @Test
  void aSlowReaderMissesNothing() throws Exception {
    String large = "x".repeat(100_000);
    long first = put("slow/0", large);
    try (BufferedReader events = watch("/v1/watch?prefix=slow/&from=" + first)) {
      for (int i = 1; i < 200; i++) {
        put("slow/" + i, large);
      }
      next(events);
      for (int i = 0; i < 200; i++) {
        assertThat(next(events).data().path("key").asText()).isEqualTo("slow/" + i);
      }
    }
  }

  @Test
  void onlyTheLastEventOfALargeRevisionHasAnId() throws Exception {
    Lease lease = client.grantLease(Duration.ofMinutes(1)).block();
    for (int i = 0; i < 500; i++) {
      send("PUT", "/v1/kv/large/" + i + "x".repeat(4_000) + "?lease=" + lease.name(), "v");
    }
    try (BufferedReader events = watch("/v1/watch?prefix=large/")) {
      long revision = Long.parseLong(next(events).id()) + 1;
      lease.revoke().block();

      for (int i = 1; i <= 500; i++) {
        Event event = next(events);
        assertThat(event.data().path("revision").asLong()).isEqualTo(revision);
        assertThat(event.id()).isEqualTo(i < 500 ? null : Long.toString(revision));
      }
    }
  }

  @Test
  void hundredsOfWatchesAllGetAChange() throws Exception {
    List<BufferedReader> all = new ArrayList<>();
    try {
      for (int i = 0; i < 300; i++) {
        all.add(watch("/v1/watch?prefix=many/"));
      }
      put("many/a", "1");
      for (BufferedReader events : all) {
        assertThat(next(events).type()).isEqualTo("progress");
        assertThat(next(events).data().path("key").asText()).isEqualTo("many/a");
      }
    } finally {
      for (BufferedReader events : all) {
        events.close();
      }
    }
  }

  @Test
  void compactedChangesAreReportedAndNotSkipped() throws Exception {
    long first = put("old", "1");
    long second = put("old", "2");
    assertThat(client.compact(first).block()).isEqualTo(first);

    HttpResponse<String> refused = send("GET", "/v1/watch?prefix=old&from=" + first, "");
    assertThat(refused.statusCode()).isEqualTo(410);
    assertThat(json(refused).path("type").asText()).isEqualTo("urn:synod:compacted");
    assertThat(json(refused).path("compacted").asLong()).isEqualTo(first);
    try (BufferedReader events = watch("/v1/watch?prefix=old&from=" + second)) {
      next(events);
      assertThat(next(events).data().path("value64").asText()).isEqualTo("Mg==");
    }
    assertThat(send("GET", "/v1/kv/old", "").body()).isEqualTo("2");
    assertThat(json(send("GET", "/v1/status", "")).at("/history/compacted").asLong())
        .isGreaterThanOrEqualTo(first);
  }

  @Test
  void aReaderThatFallsBehindACompactionGetsACompactedEvent() throws Exception {
    try (BufferedReader events = watch("/v1/watch?prefix=late/")) {
      long last = 0;
      for (int i = 0; i < 24; i++) {
        last = put("late/a", "x".repeat(1_000_000));
      }
      client.compact(last).block();

      Event event = next(events);
      while (!event.type().equals("compacted") && !event.id().equals(Long.toString(last))) {
        event = next(events);
      }
      assertThat(event.data().path("compacted").asLong()).isEqualTo(last);
      assertThat(events.readLine()).isNull();
    }
  }

  @Test
  void aSmallChangeWhoseTextIsLargeWaitsForMemory() throws Exception {
    MemoryBudget budget = node.resources().answers();
    try (BufferedReader events = watch("/v1/watch?prefix=escaped/")) {
      next(events);
      MemoryBudget.Reservation all = budget.reserve("other", budget.size()).join();
      try {
        put("escaped/" + "k".repeat(7_000), "");
        ServerFixture.await(
            () ->
                CompletableFuture.supplyAsync(() -> isAwaited(budget), node.resources().loop())
                    .join());
      } finally {
        all.release();
      }

      Event event = next(events);
      while (event.type().equals("progress")) {
        event = next(events);
      }
      assertThat(event.data().path("key").asText()).isEqualTo("escaped/" + "k".repeat(7_000));
    }
  }

  @Test
  void escapingDoesNotMultiplyTheSizeOfAnEvent() throws Exception {
    try (BufferedReader events = watch("/v1/watch?prefix=hostile/")) {
      for (String character : List.of("\1", "\"", "\\", Character.toString(0x1f600))) {
        byte[] key = ("hostile/" + character.repeat(2_000)).getBytes(UTF_8);
        put(PercentEncoding.encode(key), "");

        String line = events.readLine();
        while (!line.contains("key64")) {
          line = events.readLine();
        }
        assertThat(line).contains(Base64.getEncoder().encodeToString(key));
        assertThat(line.length()).isLessThan(2 * key.length);
      }
    }
  }

  @Test
  void badInputIsNamed() {
    assertThat(detail("GET", "/v1/watch?from=0")).contains("from");
    assertThat(detail("GET", "/v1/watch?form=1")).contains("unknown query parameter form");
    assertThatThrownBy(() -> client.compact(1_000_000_000).block())
        .hasMessageContaining("the store is only at revision");
  }

  /** An empty reservation is refused only while a request waits. */
  private static boolean isAwaited(MemoryBudget budget) {
    MemoryBudget.Reservation empty = budget.tryReserve(0);
    if (empty != null) {
      empty.release();
    }
    return empty == null;
  }

  private static String detail(String method, String target) {
    HttpResponse<String> response = send(method, target, "");
    assertThat(response.statusCode()).isEqualTo(400);
    return json(response).path("detail").asText();
  }

  private static BufferedReader watch(String target, String... headers) throws Exception {
    HttpRequest.Builder request = HttpRequest.newBuilder(node.uri(target));
    if (headers.length > 0) {
      request.headers(headers);
    }
    var response = OneNode.CLIENT.send(request.build(), BodyHandlers.ofInputStream());
    assertThat(response.statusCode()).isEqualTo(200);
    assertThat(response.headers().firstValue("Content-Type")).contains("text/event-stream");
    return new BufferedReader(new InputStreamReader(response.body(), UTF_8));
  }

  private static Event next(BufferedReader events) throws IOException {
    List<String> fields = new ArrayList<>();
    for (String line = events.readLine(); line != null; line = events.readLine()) {
      if (!line.isEmpty()) {
        fields.add(line);
      } else if (fields.stream().anyMatch(field -> field.startsWith("data: "))) {
        JsonNode data = Json.mapper().readTree(field(fields, "data: "));
        return new Event(field(fields, "id: "), field(fields, "event: "), data);
      } else {
        fields.clear();
      }
    }
    throw new AssertionError("the stream ended");
  }

  private static String field(List<String> fields, String name) {
    return fields.stream()
        .filter(field -> field.startsWith(name))
        .map(field -> field.substring(name.length()))
        .findFirst()
        .orElse(null);
  }

  private static long put(String key, String value) {
    return json(send("PUT", "/v1/kv/" + key, value)).path("revision").asLong();
  }

  private static JsonNode json(HttpResponse<String> response) {
    return OneNode.json(response);
  }

  private static HttpResponse<String> send(
      String method, String target, String body, String... headers) {
    return node.send(method, target, body, headers);
  }
}
