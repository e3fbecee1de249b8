package synod.cli.admin;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.util.Base64;
import java.util.Optional;
import synod.cli.io.JsonOutput;
import synod.cli.io.Text;
import synod.http.io.PercentEncoding;
import synod.model.internal.Command;
import synod.model.internal.RequestLimits;

/**
 * A line in the files of {@code export} and {@code import}: a JSON object with {@code key} and
 * {@code value}, or {@code key64} and {@code value64} for bytes that aren't UTF-8.
 */
record KeyLine(byte[] key, byte[] value) {
  /**
   * @throws IllegalArgumentException if the line is malformed or exceeds the store's limits
   */
  static KeyLine parse(String line) {
    JsonNode json;
    try {
      json = JsonOutput.parse(line);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "not one JSON object like {\"key\":\"a\",\"value\":\"b\"}", e);
    }
    KeyLine read = new KeyLine(get(json, "key"), get(json, "value"));
    Optional<String> fault = read.exceededLimit();
    if (fault.isPresent()) {
      throw new IllegalArgumentException(fault.get());
    }
    return read;
  }

  /** Describes the store's limit that the key or value exceeds; empty if both fit. */
  Optional<String> exceededLimit() {
    return RequestLimits.HIGHEST.check(new Command.Put(key, value, Command.Condition.NONE, false));
  }

  private static byte[] get(JsonNode json, String field) {
    if (json.path(field).isTextual()) {
      return Text.utf8(json.path(field).asText());
    } else if (json.path(field + "64").isTextual()) {
      return Base64.getDecoder().decode(json.path(field + "64").asText());
    }
    throw new IllegalArgumentException("needs a string in \"%1$s\" or \"%1$s64\"".formatted(field));
  }

  /** Formats this record as a line of JSON, without a trailing line break. */
  String text() {
    return put(put(JsonOutput.object(), "key", key), "value", value).toString();
  }

  private static ObjectNode put(ObjectNode json, String field, byte[] bytes) {
    String text = PercentEncoding.text(bytes);
    return text == null ? json.put(field + "64", bytes) : json.put(field, text);
  }
}
