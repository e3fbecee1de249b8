package synod.cli.remote;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.Base64;
import java.util.function.Supplier;
import synod.client.exception.RefusedException;
import synod.model.request.Outcome.Reason;

/**
 * Gets tokens for a user's password: a new one now and then, since a node forgets a token five
 * minutes after its last use there. Thread-safe.
 */
final class UserToken implements Supplier<String> {
  private static final Duration RENEWED_AFTER = Duration.ofMinutes(2);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final int CONFLICT = 409;

  private final HttpNodes nodes;
  private final String user;
  private final String credentials;

  /** Null if there is none. */
  private String token;

  private long since;

  /**
   * @param nodes are asked without a token
   */
  UserToken(HttpNodes nodes, String user, String password) {
    this.nodes = nodes;
    this.user = user;
    credentials =
        "Basic " + Base64.getEncoder().encodeToString((user + ":" + password).getBytes(UTF_8));
  }

  /**
   * The token; empty if the nodes have no users, or can't look for one now, as without a quorum:
   * what they tell everybody is to be had then too.
   *
   * @throws RefusedException if the password is wrong
   */
  @Override
  public synchronized String get() {
    // Without users there is no token to keep: they may be enabled at any time.
    if (token == null || token.isEmpty() || System.nanoTime() - since > RENEWED_AFTER.toNanos()) {
      token = login();
      since = System.nanoTime();
    }
    return token == null ? "" : token;
  }

  /**
   * @return null if no node can say now
   */
  private String login() {
    HttpNodes.Answer answer;
    try {
      answer =
          nodes.askAny(
              false,
              TIMEOUT,
              (node, limit) ->
                  HttpRequest.newBuilder(node.uri("/v1/token?timeout=" + limit.toMillis() + "ms"))
                      .header("Authorization", credentials)
                      .POST(BodyPublishers.noBody()));
    } catch (RefusedException e) {
      return null;
    }
    if (answer.isOk()) {
      return new String(answer.response().body(), UTF_8);
    }
    if (answer.status() == CONFLICT) {
      return "";
    }
    throw new RefusedException(Reason.INVALID, "user " + user + ": " + answer.problem());
  }
}
