package synod.api.http.io;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import synod.access.serving.QueryString;

/**
 * A request's target: the path, percent-encoded as sent, and the query parameters, decoded to bytes
 * on demand. Unknown and repeated parameters are refused, so that typos are noticed.
 */
public final class RequestTarget {
  /**
   * Printable characters that a URL must not contain. RFC 3986 excludes more, such as the vertical
   * bar and braces, but curl and browsers send those characters unencoded.
   */
  private static final String FORBIDDEN = "\"<>#";

  private final String path;
  private final String wildcard;
  private final Map<String, String> parameters;

  private RequestTarget(String path, String wildcard, Map<String, String> parameters) {
    this.path = path;
    this.wildcard = wildcard;
    this.parameters = parameters;
  }

  /**
   * @param wildcard see {@link #wildcard()}
   * @throws Problem if a query parameter is repeated
   */
  public static RequestTarget of(HttpRequest request, String wildcard) {
    return new RequestTarget(path(request), wildcard, parse(request.target()));
  }

  /** The decoded path segment that the {@code *} of the route matched, such as a lease ID. */
  public String wildcard() {
    return wildcard;
  }

  /**
   * Rejects a target that contains illegal characters, or whose host differs from the Host header.
   *
   * @throws Problem that describes the error
   */
  public static void check(HttpRequest request) {
    String raw = request.target();
    for (int i = 0; i < raw.length(); i++) {
      char c = raw.charAt(i);
      boolean isAllowed =
          c > ' '
              && c < 127
              && FORBIDDEN.indexOf(c) < 0
              && (c != '%' || PercentEncoding.isOctet(raw, i));
      if (!isAllowed) {
        throw Problem.invalid(
            "the URL has a character that must be percent-encoded: "
                + (c > ' ' ? "'" + c + "'" : "character " + (int) c)
                + " at position "
                + i);
      }
    }
    int scheme = raw.startsWith("/") ? -1 : raw.indexOf("://");
    if (scheme >= 0) {
      String authority = raw.substring(scheme + 3).split("[/?]", 2)[0];
      if (!request.getHeader("Host").orElse(authority).equalsIgnoreCase(authority)) {
        throw Problem.invalid("the host in the URL differs from the Host header");
      }
    }
  }

  /** The path, percent-encoded. Never fails. */
  public static String path(HttpRequest request) {
    return request.exchange().path();
  }

  /** The path, percent-encoded. */
  public String path() {
    return path;
  }

  /**
   * @throws Problem if the request has a query parameter that is not in {@code known}
   */
  public RequestTarget only(Set<String> known) {
    for (String name : parameters.keySet()) {
      if (!known.contains(name)) {
        throw Problem.invalid(
            "unknown query parameter "
                + name
                + (known.isEmpty()
                    ? "; there are none here"
                    : "; known here are " + new TreeSet<>(known)));
      }
    }
    return this;
  }

  public boolean has(String name) {
    return parameters.containsKey(name);
  }

  public byte[] bytes(String name) {
    return PercentEncoding.decodeQuery(parameters.getOrDefault(name, ""));
  }

  /** The parameter as text; null if it isn't given. */
  public @Nullable String text(String name) {
    if (!has(name)) {
      return null;
    }
    String text = PercentEncoding.text(bytes(name));
    if (text == null) {
      throw Problem.invalid("query parameter " + name + " is not UTF-8");
    }
    return text;
  }

  /** A parameter that is {@code true} or {@code false}; false if it isn't given. */
  public boolean flag(String name) {
    String text = text(name);
    if (text == null || text.equals("false")) {
      return false;
    }
    if (!text.equals("true")) {
      throw Problem.invalid("query parameter " + name + " must be true or false, not " + text);
    }
    return true;
  }

  public long number(String name, long smallest, long largest, long otherwise) {
    String text = text(name);
    return text == null
        ? otherwise
        : Parameters.number("query parameter " + name, text, smallest, largest);
  }

  /** The parameter as a duration; null if it isn't given. */
  public @Nullable Duration duration(String name) {
    String text = text(name);
    return text == null ? null : Parameters.duration("query parameter " + name, text);
  }

  private static Map<String, String> parse(String target) {
    Map<String, String> parameters = new LinkedHashMap<>();
    for (QueryString.Parameter parameter : QueryString.split(target)) {
      String name = PercentEncoding.text(PercentEncoding.decodeQuery(parameter.name()));
      if (parameters.put(name == null ? parameter.pair() : name, parameter.value()) != null) {
        throw Problem.invalid("query parameter " + name + " is given twice");
      }
    }
    return parameters;
  }
}
