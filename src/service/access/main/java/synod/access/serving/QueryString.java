package synod.access.serving;

import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Splits the query of a request's target, such as {@code /v1/kv?prefix=a&limit=5}. */
public final class QueryString {
  private QueryString() {}

  /** One {@code name=value} pair. It stays percent-encoded, because a key need not be text. */
  public record Parameter(String pair) {
    public String name() {
      int equals = pair.indexOf('=');
      return equals < 0 ? pair : pair.substring(0, equals);
    }

    /** The empty string if the pair has only a name. */
    public String value() {
      int equals = pair.indexOf('=');
      return equals < 0 ? "" : pair.substring(equals + 1);
    }
  }

  /** Returns the parameters in their order, including repeated ones. */
  public static List<Parameter> split(String target) {
    int query = target.indexOf('?');
    return query < 0
        ? List.of()
        : Stream.of(target.substring(query + 1).split("&"))
            .filter(pair -> !pair.isEmpty())
            .map(Parameter::new)
            .toList();
  }

  /**
   * Returns the values of each parameter, decoded as UTF-8.
   *
   * @throws IllegalArgumentException if the percent-encoding is malformed
   */
  public static Map<String, List<String>> decode(String target) {
    Map<String, List<String>> values = new HashMap<>();
    for (Parameter parameter : split(target)) {
      values
          .computeIfAbsent(
              QueryStringDecoder.decodeComponent(parameter.name()), name -> new ArrayList<>())
          .add(QueryStringDecoder.decodeComponent(parameter.value()));
    }
    return values;
  }
}
