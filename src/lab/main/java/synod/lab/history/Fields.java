package synod.lab.history;

import java.util.Base64;
import java.util.Map;

/**
 * The fields of a line, removed one by one as they are read; any left at the end are unknown to the
 * reader. All methods throw IllegalArgumentException naming the field that is wrong.
 */
final class Fields {
  private final Map<String, Object> fields;

  Fields(String line) {
    fields = JsonLine.parse(line);
  }

  boolean has(String name) {
    return fields.containsKey(name);
  }

  /** The field's value; null if it is missing. */
  Object any(String name) {
    return fields.remove(name);
  }

  String text(String name) {
    if (fields.remove(name) instanceof String text) {
      return text;
    }
    throw new IllegalArgumentException("\"" + name + "\" must be a string");
  }

  long number(String name) {
    if (fields.remove(name) instanceof Long number) {
      return number;
    }
    throw new IllegalArgumentException("\"" + name + "\" must be a whole number");
  }

  /** An optional revision. */
  long reported(String name) {
    return has(name) ? number(name) : Response.UNREPORTED;
  }

  Bytes bytes(String name) {
    String base64 = name + "64";
    if (!has(base64)) {
      return Bytes.utf8(text(name));
    }
    try {
      return Bytes.of(Base64.getDecoder().decode(text(base64)));
    } catch (IllegalArgumentException notBase64) {
      throw new IllegalArgumentException(
          "\"" + base64 + "\": " + notBase64.getMessage(), notBase64);
    }
  }

  void end() {
    if (!fields.isEmpty()) {
      throw new IllegalArgumentException(
          "unknown field \"" + fields.keySet().iterator().next() + "\"");
    }
  }
}
