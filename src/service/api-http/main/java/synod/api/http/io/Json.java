package synod.api.http.io;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.exc.UnrecognizedPropertyException;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import synod.access.read.ExactBytes;
import synod.platform.concurrent.Causes;

/**
 * Reads and writes the JSON of requests and responses. Reading is strict: an unknown or repeated
 * field, a wrong type or trailing data is refused with a message that names the field and the
 * position.
 */
public final class Json {
  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .disable(MapperFeature.ALLOW_COERCION_OF_SCALARS)
          .build();

  /** Limit on the tokens in a body, because two bytes of input can allocate an object. */
  private static final int MAX_TOKENS = 16_384;

  private Json() {}

  public static ObjectMapper mapper() {
    return MAPPER;
  }

  public static HttpResponse response(int status, Object body) {
    return HttpResponse.create().withStatus(status).withEntity(HttpResponse.JSON, bytes(body));
  }

  /**
   * @param json the request's body
   * @throws Problem if the content type isn't JSON, or the body isn't an object of this type
   */
  public static <T> T read(HttpRequest request, byte[] json, Class<T> as) {
    String type = request.getHeader("Content-Type").orElse("");
    if (!type.split(";", 2)[0].strip().equalsIgnoreCase(HttpResponse.JSON)) {
      throw new Problem(
          Problem.Type.UNSUPPORTED_MEDIA_TYPE,
          "the content type must be application/json, not " + (type.isEmpty() ? "none" : type));
    }
    // Use a new factory. A shared factory would keep the field names of all requests in its symbol
    // table.
    JsonFactory factory =
        JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .streamReadConstraints(
                StreamReadConstraints.builder()
                    .maxTokenCount(MAX_TOKENS)
                    .maxNestingDepth(16)
                    .build())
            .build();
    try (JsonParser parser = factory.createParser(json)) {
      T value = MAPPER.readValue(parser, as);
      if (value == null) {
        throw Problem.invalid("the body must be a JSON object, not null");
      }
      return value;
    } catch (JsonProcessingException e) {
      throw Problem.invalid("the body is not the JSON that is expected here: " + explain(e));
    } catch (IOException e) {
      throw Problem.invalid("the body is not valid text: " + Causes.message(e));
    }
  }

  /** Parses JSON that another node has sent. */
  public static <T> T parse(byte[] json, Class<T> type) {
    try {
      return MAPPER.readValue(json, type);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  public static byte[] bytes(Object body) {
    return ExactBytes.of(to -> MAPPER.writeValue(to, body));
  }

  private static String explain(JsonProcessingException e) {
    JsonLocation at = e.getLocation();
    String position =
        at == null ? "" : " (line " + at.getLineNr() + ", column " + at.getColumnNr() + ")";
    if (e instanceof UnrecognizedPropertyException unknown) {
      return "unknown field "
          + unknown.getPropertyName()
          + position
          + "; known are "
          + unknown.getKnownPropertyIds();
    }
    String field = e instanceof JsonMappingException mapping ? field(mapping) : "";
    return (field.isEmpty() ? "" : "field " + field + ": ") + firstLine(e) + position;
  }

  /** The path to the field, for example {@code roles[0]}. */
  private static String field(JsonMappingException e) {
    StringBuilder path = new StringBuilder();
    for (JsonMappingException.Reference step : e.getPath()) {
      if (step.getFieldName() == null) {
        path.append('[').append(step.getIndex()).append(']');
      } else {
        path.append(path.isEmpty() ? "" : ".").append(step.getFieldName());
      }
    }
    return path.toString();
  }

  /** The first line of Jackson's message, without names of Java types. */
  private static String firstLine(JsonProcessingException e) {
    String message = e.getOriginalMessage().lines().findFirst().orElse("malformed");
    return message
        .replaceAll(", from `StreamReadConstraints[^`]*`", "")
        .replaceAll("`?java\\.(?:lang|util)\\.([A-Za-z.<>]+)`?", "$1")
        .replaceAll("`?synod\\.[A-Za-z.$]+`?", "object");
  }
}
