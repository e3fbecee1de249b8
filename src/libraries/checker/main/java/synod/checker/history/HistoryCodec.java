package synod.checker.history;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import org.jspecify.annotations.Nullable;
import synod.checker.history.Invocation.Condition;

/**
 * Encodes and decodes version 1 of Synod's history file format: a header line, followed by one JSON
 * object for each call and each return of an operation. Bytes that are valid text are stored under
 * the field's name. Other bytes are stored as Base64, with {@code 64} appended to the name. Unknown
 * fields are errors, so that no history is checked with data missing.
 *
 * <pre>
 * {"format":"synod-history","version":1}
 * {"event":"invoke","id":7,"time":1200,"process":"c3","node":"n2","op":"put","key":"k","value":"v","if":4}
 * {"event":"complete","id":7,"time":2300,"result":"applied","revision":9,"previous":"u","previousRevision":4}
 * </pre>
 */
final class HistoryCodec {
  private static final String FORMAT = "synod-history";
  private static final long VERSION = 1;

  private HistoryCodec() {}

  static ObjectNode header() {
    return JsonNodeFactory.instance.objectNode().put("format", FORMAT).put("version", VERSION);
  }

  static void checkHeader(JsonFields fields) {
    if (!FORMAT.equals(fields.text("format"))) {
      throw new IllegalArgumentException("not the header of a " + FORMAT);
    }
    long version = fields.number("version");
    if (version != VERSION) {
      throw new IllegalArgumentException(
          "format version " + version + "; this reader knows " + VERSION);
    }
    fields.end();
  }

  static ObjectNode invocation(
      long id, long time, String process, String node, Invocation operation) {
    ObjectNode fields = event("invoke", id, time);
    fields.put("process", process).put("node", node);
    if (operation instanceof Invocation.Put put) {
      putBytes(fields.put("op", "put"), "key", put.key());
      putBytes(fields, "value", put.value());
    } else if (operation instanceof Invocation.StaleGet get) {
      putBytes(fields.put("op", "stale-get"), "key", get.key());
      fields.put("minRevision", get.minRevision());
    } else {
      fields.put("op", operation instanceof Invocation.Delete ? "delete" : "get");
      putBytes(fields, "key", operation.key());
    }
    return switch (operation.condition().kind()) {
      case NONE -> fields;
      case ABSENT -> fields.put("if", "absent");
      case PRESENT -> fields.put("if", "present");
      case MOD_REVISION -> fields.put("if", operation.condition().revision());
    };
  }

  static ObjectNode completion(long id, long time, Response outcome) {
    ObjectNode fields = event("complete", id, time);
    switch (outcome) {
      case Response.Applied applied -> {
        fields.put("result", "applied").put("revision", applied.revision());
        if (applied.previous() != null) {
          putSeen(fields, "previous", "previousRevision", applied.previous());
        }
      }
      case Response.NotFound _ -> fields.put("result", "not-found");
      case Response.ConditionFailed failed -> {
        fields.put("result", "condition-failed");
        putReported(fields, "modRevision", failed.modRevision());
      }
      case Response.Read read -> {
        fields.put("result", read.seen().absent() ? "absent" : "found");
        if (!read.seen().absent()) {
          putSeen(fields, "value", "modRevision", read.seen());
        }
        putReported(fields, "storeRevision", read.storeRevision());
      }
      case Response.Refused refused ->
          fields.put("result", "refused").put("reason", refused.reason());
      case Response.Unknown unknown ->
          fields.put("result", "unknown").put("reason", unknown.reason());
    }
    return fields;
  }

  private static ObjectNode event(String event, long id, long time) {
    return JsonNodeFactory.instance
        .objectNode()
        .put("event", event)
        .put("id", id)
        .put("time", time);
  }

  private static void putBytes(ObjectNode fields, String name, Bytes bytes) {
    bytes
        .text()
        .ifPresentOrElse(
            text -> fields.put(name, text), () -> fields.put(name + "64", bytes.toArray()));
  }

  private static void putSeen(
      ObjectNode fields, String name, String revisionName, ObservedKey seen) {
    if (seen.value() != null) {
      putBytes(fields, name, seen.value());
    }
    putReported(fields, revisionName, seen.modRevision());
  }

  private static void putReported(ObjectNode fields, String name, long revision) {
    if (revision != Response.UNREPORTED) {
      fields.put(name, revision);
    }
  }

  /** Decodes an operation from the type-specific fields of an invoke event. */
  static Invocation operation(JsonFields fields) {
    String op = fields.text("op");
    Bytes key = fields.bytes("key");
    return switch (op) {
      case "put" -> new Invocation.Put(key, fields.bytes("value"), condition(fields));
      case "delete" -> new Invocation.Delete(key, condition(fields));
      case "get" -> new Invocation.Get(key);
      case "stale-get" -> new Invocation.StaleGet(key, fields.number("minRevision"));
      default -> throw new IllegalArgumentException("unknown op \"" + op + "\"");
    };
  }

  private static Condition condition(JsonFields fields) {
    Object condition = fields.any("if");
    if (condition == null) {
      return Condition.NONE;
    }
    if (condition instanceof Long revision) {
      return Condition.modRevision(revision);
    }
    return switch (condition.toString()) {
      case "absent" -> Condition.ABSENT;
      case "present" -> Condition.PRESENT;
      default -> throw new IllegalArgumentException("unknown condition \"" + condition + "\"");
    };
  }

  /** Decodes an outcome from the type-specific fields of a completion event. */
  static Response outcome(JsonFields fields) {
    String result = fields.text("result");
    return switch (result) {
      case "applied" -> new Response.Applied(fields.number("revision"), previous(fields));
      case "not-found" -> new Response.NotFound();
      case "condition-failed" -> new Response.ConditionFailed(fields.reported("modRevision"));
      case "found" ->
          new Response.Read(
              new ObservedKey(fields.bytes("value"), fields.reported("modRevision")),
              fields.reported("storeRevision"));
      case "absent" -> new Response.Read(ObservedKey.ABSENT, fields.reported("storeRevision"));
      case "refused" -> new Response.Refused(fields.text("reason"));
      case "unknown" -> new Response.Unknown(fields.text("reason"));
      default -> throw new IllegalArgumentException("unknown result \"" + result + "\"");
    };
  }

  private static @Nullable ObservedKey previous(JsonFields fields) {
    long revision = fields.reported("previousRevision");
    if (fields.has("previous") || fields.has("previous64")) {
      return new ObservedKey(fields.bytes("previous"), revision);
    }
    return revision == Response.UNREPORTED ? null : new ObservedKey(null, revision);
  }
}
