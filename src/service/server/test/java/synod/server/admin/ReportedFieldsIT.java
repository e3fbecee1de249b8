package synod.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.node.TestFacts;
import synod.node.state.LogTime;
import synod.server.OneNode;

/** Responses and metrics report what etcd reports under the same names. */
@Timeout(60)
class ReportedFieldsIT {
  private static OneNode node;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    node = new OneNode(directory);
  }

  @AfterAll
  static void stop() throws Exception {
    node.close();
  }

  private static JsonNode post(String path, String body) {
    return OneNode.json(node.send("POST", "/v3/" + path, body.replace('\'', '"')));
  }

  @Test
  void theCompactRevisionIsTheOneThatTheClientGave() {
    for (int i = 0; i < 4; i++) {
      post("kv/put", "{'key':'YQ=='}");
    }
    assertThat(post("maintenance/hashkv", "{}").path("compact_revision").asLong()).isEqualTo(-1);

    post("kv/compaction", "{'revision':3}");

    assertThat(post("maintenance/hashkv", "{}").path("compact_revision").asLong()).isEqualTo(3);
    assertThat(node.send("GET", "/metrics", "").body())
        .contains("\netcd_debugging_mvcc_compact_revision 3.0\n");
  }

  @Test
  void aLeasesTtlFallsWhileNoEntryIsApplied() {
    post("lease/grant", "{'ID':7,'TTL':100}");
    LogTime idle;
    long ttl;
    // An entry of the node's own may replace the time, in which case the TTL says nothing.
    do {
      idle = TestFacts.ageLogTime(node.api(), Duration.ofSeconds(3));
      ttl = post("lease/timetolive", "{'ID':7}").path("TTL").asLong();
    } while (node.api().monitor().logTime() != idle);

    assertThat(ttl).isBetween(1L, 97L);
  }
}
