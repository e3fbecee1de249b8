package synod.cli.remote;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.Base64;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.cli.http.Http;
import synod.cli.http.HttpAnswer;
import synod.client.exception.RefusedException;
import synod.model.Reason;

/**
 * Obtains tokens by logging in with a user's password. Logs in again periodically, because each
 * node expires a token after five minutes without use. Thread-safe.
 */
final class UserToken implements Supplier<String> {
  private static final Duration RENEWED_AFTER = Duration.ofMinutes(2);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int CONFLICT = 409;

  private final HttpNodes nodes;
  private final String user;
  private final String credentials;

  /** The current token; null until a login has succeeded. */
  private @Nullable String token;

  private long since;

  /**
   * @param nodes a client that sends no token
   */
  UserToken(HttpNodes nodes, String user, String password) {
    this.nodes = nodes;
    this.user = user;
    credentials =
        "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8));
  }

  /**
   * Returns the token. Returns an empty string if authentication is disabled or login is currently
   * impossible, for example without a quorum. In that case, endpoints that need no token can still
   * be used.
   *
   * @throws RefusedException if the password is wrong
   */
  @Override
  public synchronized String get() {
    // Don't cache an empty token, because authentication may be enabled at any time.
    if (token == null || token.isEmpty() || System.nanoTime() - since > RENEWED_AFTER.toNanos()) {
      token = login();
      since = System.nanoTime();
    }
    return token == null ? "" : token;
  }

  /** Logs in. Returns null if no node can check the password now. */
  private @Nullable String login() {
    HttpAnswer answer;
    try {
      answer =
          nodes.askAny(
              false,
              "/v1/token",
              TIMEOUT,
              url -> Http.request("POST", url, null).header("Authorization", credentials));
    } catch (RefusedException e) {
      return null;
    }
    if (answer.isOk()) {
      return answer.text();
    }
    if (answer.status() == CONFLICT) {
      return "";
    }
    throw new RefusedException(Reason.INVALID, "user " + user + ": " + answer.problem());
  }
}
