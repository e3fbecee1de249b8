package synod.api.http.io;

import static java.util.Objects.requireNonNull;

import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An error response in the format of RFC 9457. Clients should match on {@code type} and {@code
 * status}, never on the text of {@code detail}. The exception has no stack trace, because it is
 * caused by the client or by the cluster's state, not by a bug.
 */
public final class Problem extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /** The problem types. They are part of the HTTP API and must never be renamed. */
  public enum Type {
    INVALID_REQUEST(400, "The request is not valid"),
    UNAUTHORIZED(401, "Authentication is required"),
    FORBIDDEN(403, "The request is not allowed"),
    CHAOS_OFF(403, "Chaos over HTTP is off at this node"),
    NOT_FOUND(404, "There is no such resource"),
    KEY_NOT_FOUND(404, "The key does not exist"),
    LEASE_NOT_FOUND(404, "The lease is unknown or has ended"),
    METHOD_NOT_ALLOWED(405, "The resource does not take this method"),
    REQUEST_TIMEOUT(408, "The request did not arrive in time"),
    CONFLICT(409, "The request conflicts with the current state"),
    ALREADY_ACKNOWLEDGED(409, "The result was acknowledged and is gone"),
    SESSION_EXPIRED(410, "The session is unknown or expired: outcome unknown"),
    COMPACTED(410, "The requested changes were compacted"),
    CONDITION_FAILED(412, "The condition does not hold"),
    TOO_LARGE(413, "The request is too large"),
    UNSUPPORTED_MEDIA_TYPE(415, "The body must be JSON"),
    INTERNAL(500, "Internal error"),
    OVERLOADED(503, "Too many requests: certainly not applied"),
    UNAVAILABLE(503, "Not available now: certainly not applied"),
    NOT_LIVE(503, "A role of this node has failed permanently"),
    NOT_READY(503, "This node is not ready"),
    TOO_MANY_SESSIONS(503, "Too many sessions are open"),
    OUTCOME_UNKNOWN(504, "Outcome unknown: may or may not be applied"),
    QUOTA_EXCEEDED(507, "A disk quota is used up: certainly not applied");

    private final int status;
    private final String title;

    Type(int status, String title) {
      this.status = status;
      this.title = title;
    }

    private String uri() {
      return "urn:synod:" + name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
  }

  /**
   * Maximum length of the detail text. The text may quote the request, and no memory is reserved
   * for the response.
   */
  private static final int MAX_DETAIL_LENGTH = 2_000;

  private final Type type;
  private final transient Map<String, Object> fields = new LinkedHashMap<>();

  private final transient Map<String, String> headers = new LinkedHashMap<>();

  public Problem(Type type, String detail) {
    super(detail, null, false, false);
    this.type = type;
    if (type.status == 503) {
      withHeader("Retry-After", "1");
    }
  }

  public static Problem invalid(String detail) {
    return new Problem(Type.INVALID_REQUEST, detail);
  }

  public Type type() {
    return type;
  }

  /** Adds a field to the JSON; null becomes a JSON null. */
  public Problem with(String field, @Nullable Object value) {
    fields.put(field, value);
    return this;
  }

  public Problem withHeader(String name, String value) {
    headers.put(name, value);
    return this;
  }

  public HttpResponse toResponse() {
    HttpResponse response = render(type.status, type.uri(), type.title, getMessage(), fields);
    headers.forEach(response::addHeader);
    return response;
  }

  /**
   * A problem without a specific type, because the HTTP status describes it fully.
   *
   * @param status any error status
   */
  public static HttpResponse plain(int status, String title, String detail) {
    return render(status, "about:blank", title, detail, Map.of());
  }

  private static HttpResponse render(
      int status, String type, String title, String detail, Map<String, Object> fields) {
    Map<String, Object> body = new LinkedHashMap<>();
    body.put("type", type);
    body.put("title", title);
    body.put("status", status);
    body.put(
        "detail",
        detail.length() <= MAX_DETAIL_LENGTH
            ? detail
            : detail.substring(0, MAX_DETAIL_LENGTH) + "... (shortened)");
    body.putAll(fields);
    return HttpResponse.create()
        .withStatus(status)
        .withEntity("application/problem+json", Json.bytes(body));
  }

  @Override
  public String getMessage() {
    return requireNonNull(super.getMessage());
  }
}
