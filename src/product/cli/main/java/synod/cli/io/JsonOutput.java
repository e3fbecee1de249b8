package synod.cli.io;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import synod.api.http.io.PercentEncoding;
import synod.model.KeyChange;
import synod.model.KeyValue;

/** JSON output of the commands, with the field names of the HTTP interface. */
public final class JsonOutput {
  /** Lazy holder for the JSON mapper, which takes longer to load than many commands take to run. */
  private static final class Mapper {
    static final ObjectMapper INSTANCE = new ObjectMapper();
  }

  private JsonOutput() {}

  public static JsonNode parse(byte[] json) throws IOException {
    return Mapper.INSTANCE.readTree(json);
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

  /** Renders a change, with key and value in Base64 and also as text if they are valid UTF-8. */
  public static ObjectNode of(KeyChange change) {
    ObjectNode json =
        object()
            .put("type", change.isDelete() ? "delete" : "put")
            .put("revision", change.revision());
    text(json, "key", change.key());
    json.put("key64", change.key());
    if (!change.isDelete()) {
      json.put("value64", change.value())
          .put("createRevision", change.createRevision())
          .put("version", change.version());
      text(json, "value", change.value());
    }
    return json;
  }

  private static void text(ObjectNode json, String field, byte[] bytes) {
    String text = PercentEncoding.text(bytes);
    if (text != null) {
      json.put(field, text);
    }
  }
}
