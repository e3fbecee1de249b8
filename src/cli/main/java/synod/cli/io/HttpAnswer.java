package synod.cli.io;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpHeaders;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;
import synod.model.request.Outcome.Reason;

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

  /** Parses the body. Returns a missing node if it is not JSON. */
  public JsonNode json() {
    try {
      return JsonOutput.parse(body);
    } catch (IOException e) {
      return MissingNode.getInstance();
    }
  }

  /** The server's description of the error, or else the status code. */
  public String problem() {
    String detail = json().path("detail").asText();
    return detail.isEmpty() ? uri.getAuthority() + " answered " + status : detail;
  }

  /**
   * Returns this answer if it is a success, for callers that handle all failures alike.
   *
   * @throws IOException with the URL, status and body otherwise
   */
  public HttpAnswer requireOk() throws IOException {
    if (!isOk()) {
      throw new IOException((uri + " answered " + status + " " + text()).strip());
    }
    return this;
  }

  /**
   * Returns this answer if it is a success, for commands that show the error to the user.
   *
   * @throws RefusedException with the {@link #problem} otherwise
   */
  public HttpAnswer expectOk() {
    if (!isOk()) {
      throw new RefusedException(status < 500 ? Reason.INVALID : Reason.UNAVAILABLE, problem());
    }
    return this;
  }

  /**
   * Returns this answer to a write if it is a success.
   *
   * @throws RefusedException if the write was definitely not applied
   * @throws UnknownOutcomeException if it may have been applied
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
