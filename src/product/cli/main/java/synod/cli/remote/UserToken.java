package synod.cli.remote;

import static java.util.Objects.requireNonNullElse;

import java.net.http.HttpRequest;
import java.time.Duration;
import synod.cli.http.Http;
import synod.cli.http.HttpAnswer;
import synod.client.exception.RefusedException;
import synod.client.internal.Login;
import synod.model.Reason;

/**
 * Sends the requests of a {@link Login} for the commands. Thread-safe.
 *
 * @param nodes a client that sends no token
 */
record UserToken(HttpNodes nodes, Login login) implements Http.Token {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /**
   * Returns an empty string if the cluster has no users or no node can check the password now, for
   * example without a quorum. Endpoints that need no token can then still be used.
   *
   * @throws RefusedException if the password is wrong
   */
  @Override
  public synchronized String get() {
    // Users may be enabled at any time, and a client certificate would then name another user.
    login.refused("");
    if (login.token() == null) {
      logIn();
    }
    return requireNonNullElse(login.token(), "");
  }

  @Override
  public synchronized boolean replace(String rejected) {
    login.refused(rejected);
    return !get().equals(rejected);
  }

  private void logIn() {
    HttpAnswer answer;
    try {
      answer = nodes.askAny(false, Login.PATH, TIMEOUT, this::request);
    } catch (RefusedException unavailable) {
      return;
    }
    if (!login.answered(answer.status(), answer.text())) {
      throw new RefusedException(Reason.INVALID, "user " + login.user() + ": " + answer.problem());
    }
  }

  private HttpRequest.Builder request(String url) {
    return Http.request("POST", url, null).header("Authorization", login.credentials());
  }
}
