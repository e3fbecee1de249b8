package synod.cli.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.Map;
import synod.cli.io.JsonOutput;

/** Builds a node's answers for tests, which then need to spell out only the fields that matter. */
public final class Samples {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

  private Samples() {}

  /** Returns the JSON with an empty value for each required field that it lacks. */
  public static String json(Class<? extends Record> type, String partial) {
    try {
      JsonNode json = JsonOutput.parse(partial.getBytes(UTF_8));
      complete(json, type);
      return json.toString();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Like {@link #json}, but returns the record. */
  public static <T extends Record> T of(Class<T> type, String partial) {
    try {
      return JsonRecords.read(json(type, partial).getBytes(UTF_8), type);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void complete(JsonNode json, Type type) {
    if (type instanceof ParameterizedType container) {
      Type[] arguments = container.getActualTypeArguments();
      json.forEach(element -> complete(element, arguments[arguments.length - 1]));
    } else if (type instanceof Class<?> known
        && known.isRecord()
        && json instanceof ObjectNode object) {
      for (RecordComponent component : known.getRecordComponents()) {
        if (JsonRecords.isRequired(component)) {
          object.putIfAbsent(component.getName(), empty(component.getType()));
        }
        complete(object.path(component.getName()), component.getGenericType());
      }
    }
  }

  private static JsonNode empty(Class<?> type) {
    if (type.isRecord() || Map.class.isAssignableFrom(type)) {
      return NODES.objectNode();
    } else if (Iterable.class.isAssignableFrom(type)) {
      return NODES.arrayNode();
    } else if (type == boolean.class) {
      return NODES.booleanNode(false);
    }
    return type == String.class ? NODES.textNode("") : NODES.numberNode(0);
  }
}
