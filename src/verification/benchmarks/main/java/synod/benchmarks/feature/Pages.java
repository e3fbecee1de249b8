package synod.benchmarks.feature;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import synod.benchmarks.feature.Api.Entry;
import synod.benchmarks.feature.Api.Range;

/** Reads the JSON of a range, which {@code /v1/kv} returns one page at a time. */
final class Pages {
  private static final int KEYS_MAX = 1_000;

  private Pages() {}

  interface Source {
    JsonNode page(Range range) throws IOException;
  }

  /** Reads every later page at the revision of the first. A range with a limit is one page. */
  static List<Entry> read(Range range, Source source) throws IOException {
    List<Entry> entries = new ArrayList<>();
    Range rest = range.limit() == 0 ? range.first(KEYS_MAX) : range;
    while (true) {
      JsonNode page = source.page(rest);
      entries.addAll(entries(page));
      if (range.limit() > 0 || !page.path("more").asBoolean()) {
        return entries;
      }
      rest = rest.after(entries).at(page.path("revision").asLong());
    }
  }

  /** Decodes the answer of {@code /v1/kv} or {@code synod list}. */
  static List<Entry> entries(JsonNode page) {
    return page.path("entries")
        .valueStream()
        .map(entry -> entry(entry, "key64", "value64"))
        .toList();
  }

  /** Decodes an entry, given the names of its two fields in base64. */
  static Entry entry(JsonNode json, String key, String value) {
    return new Entry(text(json.path(key)), text(json.path(value)));
  }

  private static String text(JsonNode base64) {
    return new String(Base64.getDecoder().decode(base64.asText("")), UTF_8);
  }
}
