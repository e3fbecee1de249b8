package synod.cli.workload;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.Iterator;
import synod.cli.io.Http;
import synod.cli.io.HttpNode;
import synod.cli.io.JsonOutput;
import synod.model.KeyChange;

/**
 * The result of auditing a running replica over HTTP: the number of acknowledged writes that are
 * missing from its change history.
 *
 * @param checked the number of writes looked up, excluding writes whose history has been compacted
 */
public record HistoryAudit(String node, int checked, int missing) {

  private static final String DATA = "data: ";

  /**
   * Reads the node's change history until every acknowledged write is found.
   *
   * @param prefix the prefix of the keys written
   * @param timeout the maximum time to wait for the replica to apply the last write
   * @throws IOException if the node does not respond, or its response is truncated
   */
  public static HistoryAudit of(
      HttpNode node, Http http, String prefix, Acknowledged acknowledged, Duration timeout)
      throws IOException {
    Acknowledged missing = acknowledged.copy();
    missing.removeUpTo(NodeStatuses.status(node, http).at("/history/compacted").asLong());
    int checked = missing.size();
    long last = missing.revisions().getMax();
    long deadline = System.nanoTime() + timeout.toNanos();
    String query =
        "?from=" + missing.revisions().getMin() + "&prefix=" + URLEncoder.encode(prefix, UTF_8);
    InputStream stream = http.open(Http.request(node.url() + "/v1/watch" + query)).body();
    try (var reader = new BufferedReader(new InputStreamReader(stream, UTF_8))) {
      Iterator<String> lines = reader.lines().iterator();
      // The change stream never ends, but it delivers a line every few seconds even when idle, so
      // the deadline is checked regularly.
      while (missing.size() > 0 && System.nanoTime() < deadline && lines.hasNext()) {
        String line = lines.next();
        if (line.startsWith(DATA)) {
          JsonNode event = JsonOutput.parse(line.substring(DATA.length()));
          if (event.has("key64")) {
            missing.remove(change(event));
          } else if (event.path("revision").asLong() >= last) {
            break;
          }
        }
      }
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
    return new HistoryAudit(node.name(), checked, missing.size());
  }

  private static KeyChange change(JsonNode event) {
    byte[] key = JsonOutput.bytes(event.path("key64"));
    byte[] value = JsonOutput.bytes(event.path("value64"));
    long version = event.path("version").asLong();
    return new KeyChange(event.path("revision").asLong(), key, value, 0, version, 0);
  }

  /** The audit as one human-readable line. */
  public String line() {
    return "replica of "
        + node
        + ": "
        + (checked - missing)
        + " of "
        + checked
        + " acknowledged writes";
  }
}
