package synod.cli.local;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.Set;
import javax.net.ssl.SSLException;
import synod.cli.http.Http;
import synod.cli.http.HttpAnswer;
import synod.cli.io.CancellableWaits;
import synod.cli.io.CommandFailedException;
import synod.membership.Member;
import synod.node.security.LocalAccess;
import synod.platform.concurrent.Causes;
import synod.store.log.Descriptions;

/**
 * Finds out whether an ordinary put would succeed, without changing a key. It sends a put with a
 * condition that never holds, which passes all limits and goes through the log like any other.
 */
public final class PutCheck {
  private static final String TARGET = "/v1/kv/" + Descriptions.CHECK_KEY;
  private static final int CONDITION_FAILED = 412;
  private static final Set<Integer> NOT_PERMITTED = Set.of(401, 403);
  private static final Set<Integer> MAY_PASS = Set.of(503, 504);

  /** Covers an election, and the first slow requests of a new JVM. */
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private static final Duration PAUSE = Duration.ofMillis(200);

  private PutCheck() {}

  /**
   * Checks through one node, which must have a gateway. Blocks.
   *
   * @return a line that says that puts are accepted, or that the credentials for the check are
   *     missing
   * @throws CommandFailedException if puts fail; the message says why
   */
  public static String run(Member node, LocalAccess access) {
    String url = node.url(access.ca().isPresent());
    HttpAnswer answer;
    try {
      Http http = new Http(TIMEOUT, access.token().map(token -> () -> token), access.trust());
      answer =
          CancellableWaits.repeat(
              TIMEOUT, PAUSE, () -> http.ask(put(url)), last -> !MAY_PASS.contains(last.status()));
    } catch (SSLException e) {
      return unchecked(Causes.message(e));
    } catch (IOException e) {
      throw new CommandFailedException(
          "the nodes are running, but a put at " + url + " gets no answer: " + Causes.message(e),
          e);
    }
    if (answer.status() == CONDITION_FAILED) {
      return "the cluster accepts puts";
    } else if (NOT_PERMITTED.contains(answer.status())) {
      return unchecked(answer.problem());
    }
    throw new CommandFailedException("the nodes are running, but puts fail: " + answer.problem());
  }

  private static HttpRequest.Builder put(String url) {
    return Http.request(url + TARGET)
        .header("If-Match", "\"" + Descriptions.CHECK_CONDITION.revision() + "\"")
        .PUT(HttpRequest.BodyPublishers.ofString("value"));
  }

  private static String unchecked(String why) {
    return "puts were not checked, because the node's settings have no credentials for them: "
        + why;
  }
}
