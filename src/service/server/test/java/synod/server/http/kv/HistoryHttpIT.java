package synod.server.http.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.api.http.io.Json;
import synod.client.SynodClient;
import synod.server.OneNode;

/**
 * Tests what "Watching changes" in docs/reference/http.md promises, on a real single-node cluster.
 */
@Timeout(60)
class HistoryHttpIT {
  private static OneNode node;
  private static SynodClient client;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    node = new OneNode(directory);
    client = node.connectClient();
  }

  @AfterAll
  static void stop() throws Exception {
    client.close();
    node.close();
  }

  @Test
  void aWatchFromARevisionContinuesWithNewChanges() throws Exception {
    long first = put("door", "shut");
    try (BufferedReader lines = watch("door", first)) {
      assertThat(next(lines).at("/events/0/kv/mod_revision").asLong()).isEqualTo(first);
      long second = put("door", "open");
      assertThat(next(lines).at("/events/0/kv/mod_revision").asLong()).isEqualTo(second);
    }
  }

  @Test
  void compactedChangesAreReportedAndNotSkipped() throws Exception {
    long first = put("old", "1");
    long second = put("old", "2");
    assertThat(client.compact(first).block()).isEqualTo(first);

    try (BufferedReader lines = watch("old", first)) {
      JsonNode refusal = next(lines);
      assertThat(refusal.path("canceled").asBoolean()).isTrue();
      assertThat(refusal.path("compact_revision").asLong()).isEqualTo(second);
    }
    try (BufferedReader lines = watch("old", second)) {
      assertThat(next(lines).at("/events/0/kv/value").asText()).isEqualTo("Mg==");
    }
    assertThat(node.send("GET", "/v1/kv/old", "").body()).isEqualTo("2");
    assertThat(OneNode.json(node.send("GET", "/v1/status", "")).at("/history/compacted").asLong())
        .isGreaterThanOrEqualTo(first);
  }

  @Test
  void aFutureRevisionCannotBeCompacted() {
    assertThatThrownBy(() -> client.compact(1_000_000_000).block())
        .hasMessageContaining("the store is only at revision");
  }

  /** Opens a watch, and reads its confirmation. */
  private static BufferedReader watch(String key, long from) throws Exception {
    String create =
        "{\"create_request\":{\"key\":\"%s\",\"start_revision\":%d}}"
            .formatted(Base64.getEncoder().encodeToString(key.getBytes(UTF_8)), from);
    HttpRequest request =
        HttpRequest.newBuilder(node.uri("/v3/watch")).POST(BodyPublishers.ofString(create)).build();
    BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(
                OneNode.CLIENT.send(request, BodyHandlers.ofInputStream()).body(), UTF_8));
    assertThat(next(lines).path("created").asBoolean()).isTrue();
    return lines;
  }

  private static JsonNode next(BufferedReader lines) throws IOException {
    return Json.mapper().readTree(lines.readLine()).path("result");
  }

  private static long put(String key, String value) {
    return OneNode.json(node.send("PUT", "/v1/kv/" + key, value)).path("revision").asLong();
  }
}
