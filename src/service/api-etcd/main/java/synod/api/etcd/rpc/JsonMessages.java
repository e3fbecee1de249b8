package synod.api.etcd.rpc;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import synod.access.read.ExactBytes;
import synod.model.internal.RequestLimits;

/**
 * The subset of protobuf's JSON mapping that etcd's messages need. Responses use the field names of
 * the .proto files, encode 64-bit numbers as strings, and omit zero and empty fields. Requests may
 * also use camelCase names, and strings or numbers for integers and enums. Unknown fields are
 * ignored.
 */
public final class JsonMessages {
  /** Maximum length of a parser's error message, which may quote the request. */
  private static final int MAX_SHOWN = 200;

  /**
   * Field names are not canonicalized, because Jackson would keep the names from all requests in a
   * shared table.
   */
  public static final JsonFactory JSON =
      JsonFactory.builder()
          .disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
          .streamReadConstraints(
              // In a nested transaction, every second level of messages is also wrapped in a JSON
              // array.
              StreamReadConstraints.builder()
                  .maxNestingDepth(ParseBudget.MAX_DEPTH * 3 / 2)
                  .maxStringLength(ParseBudget.MAX_TEXT_LENGTH)
                  .build())
          .build();

  private JsonMessages() {}

  /**
   * @param isResult whether to wrap the message in a "result" line, as in a stream
   */
  static byte[] write(Message message, boolean isResult) {
    return ExactBytes.of(bytes -> write(bytes, message, isResult));
  }

  private static void write(OutputStream bytes, Message message, boolean isResult)
      throws IOException {
    try (JsonGenerator to = JSON.createGenerator(bytes)) {
      if (isResult) {
        to.writeStartObject();
        to.writeFieldName("result");
      }
      write(to, message);
      if (isResult) {
        to.writeEndObject();
        to.writeRaw('\n');
      }
    }
  }

  private static void write(JsonGenerator to, Message message) throws IOException {
    to.writeStartObject();
    for (Map.Entry<FieldDescriptor, Object> entry : message.getAllFields().entrySet()) {
      writeField(to, entry.getKey(), entry.getValue());
    }
    to.writeEndObject();
  }

  /** Writes a field's name and value. */
  public static void writeField(JsonGenerator to, FieldDescriptor field, Object value)
      throws IOException {
    to.writeFieldName(field.getName());
    if (field.isRepeated()) {
      to.writeStartArray();
      for (Object element : (List<?>) value) {
        write(to, field, element);
      }
      to.writeEndArray();
    } else {
      write(to, field, value);
    }
  }

  private static void write(JsonGenerator to, FieldDescriptor field, Object value)
      throws IOException {
    switch (field.getType()) {
      case MESSAGE -> write(to, (Message) value);
      case BYTES -> to.writeBinary(((ByteString) value).newInput(), ((ByteString) value).size());
      case ENUM -> to.writeString(((EnumValueDescriptor) value).getName());
      case STRING -> to.writeString((String) value);
      case BOOL -> to.writeBoolean((Boolean) value);
      case INT64 -> to.writeString(Long.toString((Long) value));
      case UINT64 -> to.writeString(Long.toUnsignedString((Long) value));
      case UINT32 -> to.writeNumber(Integer.toUnsignedLong((Integer) value));
      default -> throw new IllegalStateException("no message has such a field: " + field);
    }
  }

  /**
   * @param json the request; empty input gives an empty message
   * @throws EtcdError if the JSON is invalid
   */
  @SuppressWarnings("unchecked") // a builder creates messages of the same class
  static <Q extends Message> Q read(ByteBuffer json, Q example, RequestLimits limits) {
    Message.Builder message = example.newBuilderForType();
    JsonText text = new JsonText(json);
    try (JsonParser from = JSON.createParser(text)) {
      if (from.nextToken() != null) {
        read(from, text, message, new ParseBudget(example, limits));
      }
      if (from.nextToken() != null) {
        throw new IllegalArgumentException("this method takes one request, but more text follows");
      }
    } catch (IOException | IllegalArgumentException e) {
      throw new EtcdError(
          EtcdError.Code.INVALID_ARGUMENT, "the request is not valid JSON: " + shown(e));
    }
    return (Q) message.build();
  }

  /** The error message without the source location, which Jackson puts on separate lines. */
  private static String shown(Exception e) {
    String line = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
    return line.length() > MAX_SHOWN ? line.substring(0, MAX_SHOWN) + "..." : line;
  }

  private static void read(JsonParser from, JsonText source, Message.Builder to, ParseBudget budget)
      throws IOException {
    if (!from.isExpectedStartObjectToken()) {
      throw new IllegalArgumentException("an object is expected, not " + from.currentToken());
    }
    while (from.nextToken() != JsonToken.END_OBJECT) {
      FieldDescriptor field = field(to, from.currentName());
      JsonToken value = from.nextToken();
      if (field == null) {
        from.skipChildren();
      } else if (value != JsonToken.VALUE_NULL) {
        if (field.isRepeated()) {
          readAll(from, source, to, field, budget);
        } else {
          to.setField(field, value(from, source, to, field, budget));
        }
      }
    }
  }

  private static @Nullable FieldDescriptor field(Message.Builder of, String name) {
    Descriptor type = of.getDescriptorForType();
    for (int i = 0; i < type.getFieldCount(); i++) {
      FieldDescriptor field = type.getField(i);
      if (field.getName().equals(name) || field.getJsonName().equals(name)) {
        return field;
      }
    }
    return null;
  }

  private static void readAll(
      JsonParser from,
      JsonText source,
      Message.Builder to,
      FieldDescriptor field,
      ParseBudget budget)
      throws IOException {
    if (!from.isExpectedStartArrayToken()) {
      throw new IllegalArgumentException(field.getName() + " is a list");
    }
    while (from.nextToken() != JsonToken.END_ARRAY) {
      to.addRepeatedField(field, value(from, source, to, field, budget));
    }
  }

  private static Object value(
      JsonParser from,
      JsonText source,
      Message.Builder of,
      FieldDescriptor field,
      ParseBudget budget)
      throws IOException {
    if (field.isRepeated() || field.getType() == FieldDescriptor.Type.MESSAGE) {
      budget.spend(1);
    }
    if (field.getType() == FieldDescriptor.Type.MESSAGE) {
      Message.Builder inner = of.newBuilderForField(field);
      read(from, source, inner, budget);
      return inner.build();
    }
    if (!from.currentToken().isScalarValue() || from.hasToken(JsonToken.VALUE_NULL)) {
      throw new IllegalArgumentException(field.getName() + " is a single value");
    }
    if (field.getType() == FieldDescriptor.Type.BYTES) {
      return source.bytes(from);
    }
    String text = text(from);
    return switch (field.getType()) {
      case ENUM -> enumValue(field, text);
      case STRING -> text;
      case BOOL -> flag(field, text);
      case INT64 -> Long.parseLong(text);
      case UINT64 -> Long.parseUnsignedLong(text);
      case UINT32 -> Integer.parseUnsignedInt(text);
      default -> throw new IllegalStateException("no message has such a field: " + field);
    };
  }

  private static String text(JsonParser from) throws IOException {
    try {
      return from.getText();
    } catch (StreamConstraintsException e) {
      throw EtcdError.TOO_LARGE;
    }
  }

  private static boolean flag(FieldDescriptor field, String text) {
    if (!text.equals("true") && !text.equals("false")) {
      throw new IllegalArgumentException(field.getName() + " is true or false");
    }
    return text.equals("true");
  }

  /** All unknown numbers become one, because protobuf keeps each of them in a global table. */
  private static EnumValueDescriptor enumValue(FieldDescriptor field, String text) {
    EnumDescriptor type = field.getEnumType();
    EnumValueDescriptor named = type.findValueByName(text);
    EnumValueDescriptor known =
        named != null ? named : type.findValueByNumber(Integer.parseInt(text));
    return known != null ? known : type.findValueByNumberCreatingIfUnknown(-1);
  }
}
