package synod.lab.workload;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Iterator;
import java.util.Locale;
import java.util.stream.Stream;
import synod.cli.io.HttpNode;
import synod.model.KeyChange;

/**
 * Audit of a running replica over HTTP: the number of acknowledged writes missing in its history of
 * changes.
 *
 * @param checked the number of writes looked for, which excludes writes whose history has been
 *     compacted
 */
public record HistoryAudit(String node, int checked, int missing) {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String DATA = "data: ";

  /**
   * Reads the node's history of changes until every acknowledged write is found.
   *
   * @param prefix the prefix of the keys written
   * @param timeout time that the replica has to apply the last write
   * @throws IOException if the node doesn't answer, or its response is truncated
   */
  public static HistoryAudit of(
      HttpNode node, NodeHttp http, String prefix, Acknowledged acknowledged, Duration timeout)
      throws IOException {
    Acknowledged.Missing missing = acknowledged.missing();
    missing.forget(http.status(node).at("/history/compacted").asLong());
    int checked = missing.size();
    long last = missing.last();
    long deadline = System.nanoTime() + timeout.toNanos();
    String path =
        "/v1/watch?from="
            + missing.first()
            + "&prefix="
            + URLEncoder.encode(prefix, StandardCharsets.UTF_8);
    try (Stream<String> stream = http.lines(node, path)) {
      Iterator<String> lines = stream.iterator();
      // The stream never ends, but it delivers a line every few seconds even when idle.
      while (missing.size() > 0 && System.nanoTime() < deadline && lines.hasNext()) {
        String line = lines.next();
        if (line.startsWith(DATA)) {
          JsonNode event = JSON.readTree(line.substring(DATA.length()));
          if (event.has("key64")) {
            missing.found(change(event));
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

  private static KeyChange change(JsonNode event) throws IOException {
    byte[] value =
        event.path("type").asText().equals("delete") ? null : event.path("value64").binaryValue();
    return new KeyChange(
        event.path("revision").asLong(), event.path("key64").binaryValue(), value, 0, 0);
  }

  /** The audit as one human-readable line. */
  public String line() {
    return String.format(
        Locale.ROOT,
        "replica of %s: %d of %d acknowledged writes",
        node,
        checked - missing,
        checked);
  }
}
