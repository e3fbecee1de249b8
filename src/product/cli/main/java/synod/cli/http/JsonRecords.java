package synod.cli.http;

import static java.util.Objects.requireNonNullElse;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.exc.InvalidNullException;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads a node's JSON into the record from which the server wrote it. Thread-safe.
 *
 * <p>An unknown field is ignored, so that a command can read a node of a later release. A missing
 * field is an error unless its component is {@link Nullable}, so that no command shows a default as
 * if the node had reported it. A component that an earlier release does not send must therefore be
 * nullable.
 */
final class JsonRecords {
  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .annotationIntrospector(new RequiredUnlessNullable())
          .build();

  /** Jackson does not see JSpecify's annotations by itself, because they annotate types. */
  private static final class RequiredUnlessNullable extends JacksonAnnotationIntrospector {
    private static final long serialVersionUID = 1L;

    @Override
    public JsonSetter.Value findSetterInfo(Annotated member) {
      return member instanceof AnnotatedParameter parameter
              && isRequired(
                  parameter.getDeclaringClass().getRecordComponents()[parameter.getIndex()])
          ? JsonSetter.Value.forValueNulls(Nulls.FAIL)
          : super.findSetterInfo(member);
    }
  }

  private JsonRecords() {}

  /**
   * @throws IOException if the JSON does not fit the record; the message names the field
   */
  static <T extends Record> T read(byte[] json, Class<T> type) throws IOException {
    T value;
    try {
      value = MAPPER.readValue(json, type);
    } catch (JsonProcessingException e) {
      throw new IOException(explain(e), e);
    }
    if (value == null) {
      throw new IOException("the body is null");
    }
    return value;
  }

  static boolean isRequired(RecordComponent component) {
    return !component.getAnnotatedType().isAnnotationPresent(Nullable.class);
  }

  private static String explain(JsonProcessingException e) {
    if (!(e instanceof JsonMappingException mapping) || mapping.getPath().isEmpty()) {
      return "the body is not a JSON object";
    }
    String field =
        mapping.getPath().stream()
            .map(step -> requireNonNullElse(step.getFieldName(), Integer.toString(step.getIndex())))
            .collect(Collectors.joining("."));
    return "field " + field + (e instanceof InvalidNullException ? " is missing" : " is invalid");
  }
}
