package synod.cli.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpHeaders;
import synod.api.http.io.ProblemJson;
import synod.cli.io.JsonOutput;
import synod.client.exception.RefusedException;
import synod.client.exception.UnknownOutcomeException;
import synod.model.Reason;
import synod.model.request.HttpRefusals;
import synod.platform.concurrent.Causes;

/** A complete HTTP response, with any status. */
public record HttpAnswer(URI uri, int status, HttpHeaders headers, byte[] body) {
  private static final int QUOTA_EXCEEDED = 507;

  public boolean isOk() {
    return status / 100 == 2;
  }

  public String text() {
    return new String(body, UTF_8);
  }

  /**
   * Reads the body into one of the server's records; see {@link JsonRecords}.
   *
   * @throws IOException if the body does not fit the record
   */
  public <T extends Record> T read(Class<T> type) throws IOException {
    try {
      return JsonRecords.read(body, type);
    } catch (IOException e) {
      throw new IOException(
          "cannot read the answer of %s (%s); check that it is a Synod node, and use the command of its release"
              .formatted(uri.getAuthority(), e.getMessage()),
          e);
    }
  }

  /**
   * Returns the body as the node sent it, including unknown fields, for {@code --json}. Returns
   * Jackson's {@code MissingNode} if the body is not JSON.
   */
  public JsonNode json() {
    try {
      return JsonOutput.parse(body);
    } catch (IOException e) {
      return MissingNode.getInstance();
    }
  }

  /** Returns the server's error message, or the status code if there is no message. */
  public String problem() {
    String detail;
    try {
      detail = read(ProblemJson.class).detail();
    } catch (IOException e) {
      // A proxy's error page has no such field.
      detail = "";
    }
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
   * Like {@link #expectOk}, but returns the body.
   *
   * @throws RefusedException if the request failed, or the body does not fit the record
   */
  public <T extends Record> T expect(Class<T> type) {
    try {
      return expectOk().read(type);
    } catch (IOException e) {
      throw new RefusedException(Reason.INVALID, Causes.message(e));
    }
  }

  /**
   * Checks that the response to a write is either a success or a node's own refusal.
   *
   * @throws UnknownOutcomeException for any other response, such as a proxy's error
   */
  public void expectKnownOutcome() {
    if (!isOk() && !HttpRefusals.isRefusal(status, text())) {
      throw new UnknownOutcomeException("the write may or may not be applied: " + problem());
    }
  }

  /**
   * Checks the response to a write, and returns its body if the write succeeded.
   *
   * @throws RefusedException if the write was definitely not applied
   * @throws UnknownOutcomeException if the write may have been applied
   */
  public <T extends Record> T expectWritten(Class<T> type) {
    expectKnownOutcome();
    if (status == QUOTA_EXCEEDED) {
      throw new RefusedException(Reason.QUOTA_EXCEEDED, problem());
    }
    try {
      return expectOk().read(type);
    } catch (IOException e) {
      throw new UnknownOutcomeException(Causes.message(e));
    }
  }
}
