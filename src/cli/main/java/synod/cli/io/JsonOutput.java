package synod.cli.io;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import synod.model.KeyValue;

/** JSON output of the commands, with the field names of the HTTP interface. */
public final class JsonOutput {
  /** Loaded lazily, because loading the mapper takes longer than many commands run. */
  private static final class Mapper {
    static final ObjectMapper INSTANCE = new ObjectMapper();
  }

  private static final JsonFactory PARSERS = new JsonFactory();

  private JsonOutput() {}

  /**
   * Parses JSON. A flat object of integers, which is the response to most writes, is parsed without
   * loading the mapper.
   *
   * @throws JsonProcessingException if the input isn't JSON
   */
  public static JsonNode parse(byte[] json) throws IOException {
    try (JsonParser parser = PARSERS.createParser(json)) {
      if (parser.nextToken() == JsonToken.START_OBJECT) {
        ObjectNode numbers = object();
        while (parser.nextValue() == JsonToken.VALUE_NUMBER_INT) {
          numbers.put(parser.currentName(), parser.getLongValue());
        }
        if (parser.currentToken() == JsonToken.END_OBJECT) {
          return numbers;
        }
      }
    }
    return Mapper.INSTANCE.readTree(json);
  }

  /**
   * @throws JsonProcessingException if it isn't JSON
   */
  public static JsonNode parse(String json) throws JsonProcessingException {
    return Mapper.INSTANCE.readTree(json);
  }

  /**
   * @throws JsonProcessingException if it isn't JSON, or anything follows the first value
   */
  public static JsonNode parseWhole(String json) throws JsonProcessingException {
    return Mapper.INSTANCE.reader(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).readTree(json);
  }

  /** Converts a map or record to a JSON tree. */
  public static JsonNode tree(Object value) {
    return value instanceof JsonNode tree ? tree : Mapper.INSTANCE.valueToTree(value);
  }

  public static ObjectNode object() {
    return JsonNodeFactory.instance.objectNode();
  }

  /** Renders an entry, with key and value in Base64 and also as text if they are valid UTF-8. */
  public static ObjectNode of(KeyValue entry) {
    ObjectNode json = object();
    text(json, "key", entry.key());
    json.put("key64", entry.key());
    text(json, "value", entry.value());
    json.put("value64", entry.value());
    json.put("createRevision", entry.createRevision())
        .put("modRevision", entry.modRevision())
        .put("version", entry.version());
    return entry.lease() == 0 ? json : json.put("lease", Long.toHexString(entry.lease()));
  }

  /** Adds the value as text to a change received from a node, if the value is valid UTF-8. */
  public static ObjectNode change(ObjectNode change) throws IOException {
    if (change.has("value64")) {
      text(change, "value", change.path("value64").binaryValue());
    }
    return change;
  }

  private static void text(ObjectNode json, String field, byte[] bytes) {
    String text = Text.ofUtf8(bytes);
    if (text != null) {
      json.put(field, text);
    }
  }
}
