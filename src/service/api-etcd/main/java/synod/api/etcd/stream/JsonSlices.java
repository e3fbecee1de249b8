package synod.api.etcd.stream;

import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.Descriptors.FieldDescriptor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import synod.access.memory.MemoryBudget;
import synod.access.read.SlicedJson;
import synod.access.read.Slices;
import synod.api.etcd.rpc.JsonMessages;
import synod.store.mvcc.KeyVersion;

/** Encodes a message as JSON in a single pass, in the same format as {@link JsonMessages}. */
final class JsonSlices implements Slices<byte[]> {
  /** Approximate length of the JSON field names and numbers in one element. */
  private static final int ELEMENT_BYTES = 200;

  private final Walk walk;
  private final boolean isLine;
  private final SlicedJson output = new SlicedJson(JsonMessages.JSON);
  private final List<Walk.Token> planned = new ArrayList<>();
  private long plannedBytes;

  /**
   * @param isLine whether to wrap the message in a "result" line, as in a stream
   */
  JsonSlices(StreamedMessage message, boolean isLine) {
    walk = new Walk(message);
    this.isLine = isLine;
  }

  @Override
  public long plan() {
    while (!walk.isDone() && plannedBytes < TARGET_BYTES && planned.size() < MAX_ENTRIES) {
      if (!walk.isReady()) {
        return UNPLANNED;
      }
      Walk.Token token = walk.next();
      planned.add(token);
      if (token.kind() == Walk.Kind.LEAF) {
        plannedBytes += ELEMENT_BYTES + SlicedJson.base64Length(token.element().length());
      } else if (token.kind() == Walk.Kind.OPEN) {
        plannedBytes += ELEMENT_BYTES;
      }
    }
    // The slice is written in small segments, which are then copied into one array.
    return plannedBytes + MemoryBudget.regionsOf(plannedBytes);
  }

  @Override
  public boolean isLast() {
    return walk.isDone();
  }

  @Override
  public byte[] read() {
    byte[] slice =
        output.slice(
            isLast(),
            json -> {
              for (Walk.Token token : planned) {
                write(token, json);
              }
            });
    planned.clear();
    plannedBytes = 0;
    return slice;
  }

  private void write(Walk.Token token, JsonGenerator json) throws IOException {
    boolean isWrapped = isLine && token.field() == null;
    if (token.kind() == Walk.Kind.CLOSE) {
      endArray(json);
      writeFixed((StreamedMessage) token.element(), false, json);
      json.writeEndObject();
      if (isWrapped) {
        json.writeEndObject();
        json.writeRaw('\n');
      }
      return;
    }
    if (isWrapped) {
      json.writeStartObject();
      json.writeFieldName("result");
    } else if (token.field() != null) {
      beginElement(token.field(), json);
    }
    switch (token.element()) {
      case StreamedMessage opened -> {
        json.writeStartObject();
        writeFixed(opened, true, json);
      }
      case Element.Stored stored -> write(stored, json);
      case Element.Bytes plain -> json.writeBinary(plain.bytes());
    }
  }

  /** Writes a field's name, unless its array is already open. */
  private static void beginElement(FieldDescriptor field, JsonGenerator json) throws IOException {
    if (json.getOutputContext().inArray() && json.currentValue() == field) {
      return;
    }
    endArray(json);
    json.writeFieldName(field.getName());
    if (field.isRepeated()) {
      json.writeStartArray(field);
    }
  }

  private static void endArray(JsonGenerator json) throws IOException {
    if (json.getOutputContext().inArray()) {
      json.writeEndArray();
    }
  }

  /**
   * Writes the non-streamed fields. If {@code before} is true, writes the fields whose numbers
   * precede the streamed fields; otherwise writes the remaining fields.
   */
  private static void writeFixed(StreamedMessage message, boolean before, JsonGenerator json)
      throws IOException {
    int firstStreamed =
        message.fields.isEmpty()
            ? Integer.MAX_VALUE
            : message.fields.get(0).descriptor().getNumber();
    for (Map.Entry<FieldDescriptor, Object> field : message.fixed.getAllFields().entrySet()) {
      if ((field.getKey().getNumber() < firstStreamed) == before) {
        JsonMessages.writeField(json, field.getKey(), field.getValue());
      }
    }
  }

  private static void write(Element.Stored stored, JsonGenerator json) throws IOException {
    KeyVersion version = stored.version();
    json.writeStartObject();
    json.writeBinaryField("key", version.key());
    write("create_revision", version.createRevision(), json);
    write("mod_revision", version.modRevision(), json);
    write("version", version.version(), json);
    if (stored.hasValue()) {
      json.writeBinaryField("value", stored.keys().value(version));
    }
    write("lease", version.lease(), json);
    json.writeEndObject();
  }

  private static void write(String name, long number, JsonGenerator json) throws IOException {
    if (number != 0) {
      json.writeStringField(name, Long.toString(number));
    }
  }
}
