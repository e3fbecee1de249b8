package synod.checker.history;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The fields of one line of a history file. Each field is removed when it is read, so any remaining
 * fields are unknown to the reader. On invalid input, all methods throw an IllegalArgumentException
 * that names the offending field.
 */
final class JsonFields {
  private static final JsonFactory JSON =
      JsonFactory.builder().enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION).build();

  private final Map<String, Object> fields = new LinkedHashMap<>();

  /** Parses a flat JSON object whose numbers are integers that fit in a long. */
  JsonFields(String line) {
    try (JsonParser json = JSON.createParser(line)) {
      if (json.nextToken() != JsonToken.START_OBJECT) {
        throw new JsonParseException(json, "not a JSON object");
      }
      while (json.nextToken() == JsonToken.FIELD_NAME) {
        fields.put(json.currentName(), value(json));
      }
      if (json.nextToken() != null) {
        throw new JsonParseException(json, "trailing text after the object");
      }
    } catch (JsonProcessingException e) {
      String where = e.getLocation() == null ? "" : ", at column " + e.getLocation().getColumnNr();
      throw new IllegalArgumentException(e.getOriginalMessage() + where, e);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static @Nullable Object value(JsonParser json) throws IOException {
    return switch (json.nextToken()) {
      case VALUE_STRING -> json.getText();
      case VALUE_NUMBER_INT -> json.getLongValue();
      case VALUE_TRUE, VALUE_FALSE -> json.getBooleanValue();
      case VALUE_NULL -> null;
      default ->
          throw new JsonParseException(json, "not a whole number or a string: " + json.getText());
    };
  }

  boolean has(String name) {
    return fields.containsKey(name);
  }

  /** The field's value; null if it is missing. */
  @Nullable Object any(String name) {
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

  /** Reads an optional revision field. */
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
