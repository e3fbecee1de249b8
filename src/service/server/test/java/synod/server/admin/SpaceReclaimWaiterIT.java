package synod.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import synod.server.OneNode;
import synod.testsupport.Await;

/** Follows etcd's procedure for a full database. */
@Timeout(120)
class SpaceReclaimWaiterIT {
  private static final int QUOTA = 1 << 20;
  private static final int VALUE_BYTES = 600;

  private static final String PUT =
      "{'request_put':{'key':'%s','value':'"
          + Base64.getEncoder().encodeToString(new byte[VALUE_BYTES])
          + "'}}";

  private OneNode node;

  private HttpResponse<String> post(String path, String body) {
    return node.send("POST", "/v3/" + path, body.replace('\'', '"'));
  }

  /** Writes many small values, so that one log entry cannot delete all of their history. */
  private boolean overwrite() {
    return putHundredKeys(1000);
  }

  /**
   * @param first a number of four digits, which is also a valid key in Base64
   */
  private boolean putHundredKeys(int first) {
    StringBuilder puts = new StringBuilder();
    for (int i = 0; i < 100; i++) {
      puts.append(i == 0 ? "" : ",").append(PUT.formatted(first + i));
    }
    return post("kv/txn", "{'success':[" + puts + "]}").statusCode() == 200;
  }

  private JsonNode status() {
    return OneNode.json(post("maintenance/status", "{}"));
  }

  @Test
  void defragmentingFailsIfTheDiskStaysNearlyFull(@TempDir Path directory) {
    long half = directory.toFile().getUsableSpace() / 2;
    node = new OneNode(directory, "synod.limits.low-space-bytes = " + half);
    try {
      HttpResponse<String> answer = post("maintenance/defragment", "{}");

      assertThat(answer.statusCode()).isEqualTo(412);
      assertThat(answer.body()).contains("n1 is still nearly full", "no compacted data is left");
    } finally {
      node.close();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "true  | maintenance/status     | {}",
        "false | maintenance/defragment | {}",
        "false | maintenance/alarm      | {'action':'DEACTIVATE','alarm':'NOSPACE'}"
      })
  void theQuotaAppliesAtOnceAndPutsResumeWhenTheCallReturns(
      boolean isPhysical, String path, String body, @TempDir Path directory) throws Exception {
    node =
        new OneNode(
            directory, "synod.storage.quota = 1 MiB, synod.history.compact-when-full = off");
    try {
      while (overwrite()) {
        assertThat(status().path("dbSize").asLong()).isLessThan(QUOTA + 200 * VALUE_BYTES);
      }
      assertThat(status().path("errors").toString()).contains("NOSPACE");

      long revision = status().at("/header/revision").asLong();
      String compaction = "{'revision':" + revision + ",'physical':" + isPhysical + "}";
      assertThat(post("kv/compaction", compaction).statusCode()).isEqualTo(200);
      assertThat(post(path, body).statusCode()).isEqualTo(200);

      assertThat(status().path("dbSize").asLong()).isLessThan(QUOTA / 4);
      assertThat(overwrite()).isTrue();
    } finally {
      node.close();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void oneDeletionOfAllKeysFreesAFullQuota(boolean compactsItself, @TempDir Path directory)
      throws Exception {
    String settings = "synod.storage.quota = 1 MiB, synod.history.compact-when-full = ";
    node = new OneNode(directory, settings + compactsItself);
    try {
      int key = 1000;
      while (putHundredKeys(key)) {
        key += 100;
      }
      post("kv/deleterange", "{'key':'AA==','range_end':'AA=='}");
      long revision = status().at("/header/revision").asLong();
      if (!compactsItself) {
        compactCurrentRevision();
      }

      Await.until(Duration.ofSeconds(20), () -> status().path("dbSize").asLong() < QUOTA / 4);
      assertThat(post("kv/range", "{'key':'AA==','revision':" + revision + "}").statusCode())
          .isEqualTo(200);
      Await.until(Duration.ofSeconds(20), this::overwrite);
    } finally {
      node.close();
    }
  }

  @Test
  void aSecondDeletionAndCompactionFreeWhatTheFirstHaveLeft(@TempDir Path directory)
      throws Exception {
    node =
        new OneNode(
            directory, "synod.storage.quota = 1 MiB, synod.history.compact-when-full = off");
    try {
      int key = 1000;
      while (putHundredKeys(key)) {
        key += 100;
      }
      assertThat(compactCurrentRevision().statusCode()).isEqualTo(200);
      assertThat(compactCurrentRevision().body()).contains("has been compacted");
      assertThat(status().path("errors").toString()).contains("NOSPACE");

      post("kv/deleterange", "{'key':'AA==','range_end':'AA=='}");

      assertThat(compactCurrentRevision().statusCode()).isEqualTo(200);
      assertThat(status().path("dbSize").asLong()).isLessThan(QUOTA / 4);
    } finally {
      node.close();
    }
  }

  @Test
  void compactingALargeDeletionFreesItsSpace(@TempDir Path directory) throws Exception {
    node = new OneNode(directory);
    try {
      for (int key = 1000; key < 9000; key += 100) {
        assertThat(putHundredKeys(key)).isTrue();
      }
      long size = status().path("dbSize").asLong();

      long small = delete("1000", "1100");
      assertThat(compactCurrentRevision().statusCode()).isEqualTo(200);
      delete("1100", "5000");
      String atSmall = "{'key':'AA==','revision':" + small + "}";
      assertThat(post("kv/range", atSmall).statusCode()).isEqualTo(200);

      assertThat(compactCurrentRevision().statusCode()).isEqualTo(200);
      assertThat(post("maintenance/defragment", "{}").statusCode()).isEqualTo(200);
      assertThat(status().path("dbSize").asLong()).isLessThan(size * 6 / 10);
      assertThat(compactCurrentRevision().body()).contains("has been compacted");

      // Another client writes before this compaction.
      long large = delete("5000", "9000");
      overwrite();
      assertThat(post("kv/compaction", "{'revision':" + large + "}").statusCode()).isEqualTo(200);
      assertThat(post("maintenance/defragment", "{}").statusCode()).isEqualTo(200);
      assertThat(status().path("dbSize").asLong()).isLessThan(size / 20);
      assertThat(compactCurrentRevision().statusCode()).isEqualTo(200);
      assertThat(compactCurrentRevision().body()).contains("has been compacted");
    } finally {
      node.close();
    }
  }

  /** Returns the revision of the deletion. */
  private long delete(String from, String to) {
    String range = "{'key':'%s','range_end':'%s'}".formatted(from, to);
    return OneNode.json(post("kv/deleterange", range)).at("/header/revision").asLong();
  }

  private HttpResponse<String> compactCurrentRevision() throws Exception {
    long revision = status().at("/header/revision").asLong();
    return post("kv/compaction", "{'physical':true,'revision':" + revision + "}");
  }
}
