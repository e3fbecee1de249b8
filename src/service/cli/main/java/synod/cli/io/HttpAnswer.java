package synod.cli.io;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpHeaders;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;
import synod.model.Reason;

/** A complete HTTP response, with any status. */
public record HttpAnswer(URI uri, int status, HttpHeaders headers, byte[] body) {
  private static final int OUTCOME_UNKNOWN = 504;
  private static final int QUOTA_EXCEEDED = 507;

  public boolean isOk() {
    return status / 100 == 2;
  }

  public String text() {
    return new String(body, UTF_8);
  }

  /** Parses the body as JSON. Returns Jackson's {@code MissingNode} if the body is not JSON. */
  public JsonNode json() {
    try {
      return JsonOutput.parse(body);
    } catch (IOException e) {
      return MissingNode.getInstance();
    }
  }

  /** Returns the server's error message, or the status code if there is no message. */
  public String problem() {
    String detail = json().path("detail").asText();
    return detail.isEmpty() ? uri.getAuthority() + " answered " + status : detail;
  }

  /**
   * Returns this response if it indicates success. Intended for callers that handle all failures
   * alike.
   *
   * @throws IOException if the request failed; the message contains the URL, status and body
   */
  public HttpAnswer requireOk() throws IOException {
    if (!isOk()) {
      throw new IOException((uri + " answered " + status + " " + text()).strip());
    }
    return this;
  }

  /**
   * Returns this response if it indicates success. Intended for commands that show the error to the
   * user.
   *
   * @throws RefusedException if the request failed; the message is the {@link #problem}
   */
  public HttpAnswer expectOk() {
    if (!isOk()) {
      throw new RefusedException(status < 500 ? Reason.INVALID : Reason.UNAVAILABLE, problem());
    }
    return this;
  }

  /**
   * Checks the response to a write, and returns it if the write succeeded.
   *
   * @throws RefusedException if the write was definitely not applied
   * @throws UnknownOutcomeException if the write may have been applied
   */
  public HttpAnswer expectWritten() {
    if (status == OUTCOME_UNKNOWN) {
      throw new UnknownOutcomeException(problem());
    } else if (status == QUOTA_EXCEEDED) {
      throw new RefusedException(Reason.QUOTA_EXCEEDED, problem());
    } else if (status >= 500) {
      throw new UnknownOutcomeException("the write may or may not be applied: " + problem());
    }
    return expectOk();
  }
}
