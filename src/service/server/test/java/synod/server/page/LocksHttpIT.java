package synod.server.page;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.client.Lease;
import synod.client.SynodClient;
import synod.page.LockScan;
import synod.server.OneNode;

/**
 * Tests the pages and the limits of {@code /v1/locks}. A browser test compares it with real locks.
 */
class LocksHttpIT {
  private static OneNode node;
  private static SynodClient client;
  private static Lease lease;

  @BeforeAll
  static void start(@TempDir Path directory) {
    node = new OneNode(directory);
    client = node.connectClient();
    lease = client.grantLease(Duration.ofHours(1)).block();
  }

  @AfterAll
  static void stop() {
    client.close();
    node.close();
  }

  @BeforeEach
  void deleteAllKeys() {
    assertThat(node.send("DELETE", "/v1/kv?prefix=", "").statusCode()).isEqualTo(200);
  }

  @Test
  void everyLockIsOnExactlyOnePageEvenIfNamesAreNested() {
    List<String> names = List.of("a-b", "a", "a/0", "a/z", "b");
    names.reversed().forEach(name -> request(name, ""));

    List<String> listed = new ArrayList<>();
    for (String after = ""; after != null; ) {
      JsonNode page = get("?limit=1&after=" + after);
      assertThat(page.get("locks")).hasSize(1);
      listed.add(
          new String(Base64.getDecoder().decode(page.at("/locks/0/name64").asText()), UTF_8));
      after = page.get("next").textValue();
    }

    assertThat(listed).isEqualTo(names);
  }

  @Test
  void aLongQueueListsItsOldestKeysAndCountsTheOthers() {
    request("long", "");
    // This is more than one step of the scan.
    IntStream.range(0, 400)
        .forEach(
            batch -> {
              var keys = client.transaction();
              IntStream.range(0, 100).forEach(i -> keys.put("long/" + batch + "-" + i, ""));
              keys.commit().block();
            });
    request("next", "");

    JsonNode page = get("");

    assertThat(page.at("/locks/0/requests")).hasSize(LockScan.MAX_KEYS);
    assertThat(page.at("/locks/0/unlisted").asInt()).isEqualTo(40_001 - LockScan.MAX_KEYS);
    assertThat(page.at("/locks/0/requests/0/state").asText()).isEqualTo("holds");
    assertThat(page.at("/locks/1/requests/0/state").asText()).isEqualTo("holds");
  }

  @Test
  void aLargeValueIsLeftOutAndNotCut() {
    request("large", "x".repeat(LockScan.MAX_VALUE_BYTES + 1));

    JsonNode leader = get("").at("/locks/0/requests/0");

    assertThat(leader.get("state").asText()).isEqualTo("holds");
    assertThat(leader.has("value64")).isFalse();
  }

  @Test
  void aKeyWithoutALeaseThatBlocksALockIsListedBeforeAnybodyWaits() {
    client.put("_synod/locks/backup/1f", "").block();
    client.put("users/1f", "").block();

    JsonNode locks = get("").get("locks");

    assertThat(locks).hasSize(1);
    assertThat(locks.at("/0/kind").asText()).isEqualTo("lock");
    assertThat(locks.at("/0/requests/0/state").asText()).isEqualTo("foreign");
    assertThat(locks.at("/0/requests/0").has("lease")).isFalse();
  }

  private static void request(String name, String value) {
    String target = "/v1/kv/" + name + "/" + lease.name() + "?lease=" + lease.name();
    assertThat(node.send("PUT", target, value).statusCode()).isEqualTo(201);
  }

  private static JsonNode get(String query) {
    return OneNode.json(node.send("GET", "/v1/locks" + query, ""));
  }
}
