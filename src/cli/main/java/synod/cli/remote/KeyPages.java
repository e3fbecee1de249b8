package synod.cli.remote;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import synod.cli.io.JsonOutput;
import synod.model.KeyValue;
import synod.model.internal.Query.PageAnswer;

/**
 * Reads keys over HTTP, one page at a time. Unlike the Java client's range reads, pages are limited
 * in bytes, so a command can read any amount of data at a past revision with bounded memory.
 */
public final class KeyPages {
  private KeyPages() {}

  /**
   * Reads one page.
   *
   * @param parameters the query parameters of {@code GET /v1/kv}
   */
  public static PageAnswer read(HttpNodes nodes, String parameters, Duration timeout) {
    JsonNode page = nodes.sendAny("GET", "/v1/kv?" + parameters, timeout).expectOk().json();
    List<KeyValue> entries = new ArrayList<>();
    for (JsonNode entry : page.path("entries")) {
      entries.add(
          new KeyValue(
              JsonOutput.bytes(entry.path("key64")),
              JsonOutput.bytes(entry.path("value64")),
              entry.path("createRevision").asLong(),
              entry.path("modRevision").asLong(),
              entry.path("version").asLong(),
              Long.parseLong(entry.path("lease").asText("0"), 16)));
    }
    return new PageAnswer(entries, page.path("more").asBoolean(), page.path("revision").asLong());
  }
}
