package synod.teaching.workload;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import synod.cli.http.Http;
import synod.cli.http.HttpAnswer;
import synod.cli.http.HttpNode;

/**
 * Sends a request to random nodes, one after another, until a node returns a definite result.
 * Unlike a client's failover, it scatters retries on purpose, so that a checked history has copies
 * of one write from many gateways. Not thread-safe.
 */
public final class FailoverSender {
  /** Backoff before the first retry. The backoff doubles with each retry, to let nodes recover. */
  private static final long SHORTEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(400);
  private static final int UNAVAILABLE = 503;
  private static final int OUTCOME_UNKNOWN = 504;
  private static final int NO_SPACE = 507;

  private final Http http;
  private final Timeouts timeouts;
  private final Random random;

  /**
   * For each unresponsive node, the time until which the node is avoided. Ignored if all nodes are
   * unresponsive.
   */
  private final Map<HttpNode, Long> silentUntil = new HashMap<>();

  /**
   * A client's timeouts.
   *
   * @param attempt the node's timeout for one request
   * @param margin extra time to wait for a response, so that the node's own timeout comes first
   * @param whole the timeout of an operation with all its retries
   * @param silence how long an unresponsive node is avoided
   */
  public record Timeouts(Duration attempt, Duration margin, Duration whole, Duration silence) {
    /** Returns a GET request builder for a single attempt. The path may include a query string. */
    public HttpRequest.Builder request(HttpNode node, String path) {
      return Http.request(Http.withTimeout(node.url() + path, attempt))
          .timeout(attempt.plus(margin));
    }
  }

  /** One request to one node. */
  interface Attempt {
    HttpAnswer at(HttpNode node) throws IOException;
  }

  /**
   * The result of a request, after any retries.
   *
   * @param response null if no definite response arrived in time
   */
  public record FinalResponse(@Nullable HttpAnswer response) {
    /** The HTTP status; 0 if no definite response arrived in time. */
    public int status() {
      return response == null ? 0 : response.status();
    }
  }

  public FailoverSender(Http http, Timeouts timeouts, Random random) {
    this.http = http;
    this.timeouts = timeouts;
    this.random = random;
  }

  /** Chooses a random node, avoiding recently unresponsive nodes if possible. */
  HttpNode choose(List<? extends HttpNode> at) {
    long now = System.nanoTime();
    List<? extends HttpNode> answering =
        at.stream().filter(node -> silentUntil.getOrDefault(node, now) - now <= 0).toList();
    List<? extends HttpNode> choice = answering.isEmpty() ? at : answering;
    return choice.get(random.nextInt(choice.size()));
  }

  /** Sends a request with a text body, which may be empty, to one of the given nodes. */
  public FinalResponse send(List<? extends HttpNode> at, String method, String path, String body) {
    return ask(
        choose(at),
        at,
        node ->
            http.ask(timeouts.request(node, path).method(method, BodyPublishers.ofString(body))));
  }

  /** Sends a request to {@code first}, and retries it at random nodes from {@code at}. */
  FinalResponse ask(HttpNode first, List<? extends HttpNode> at, Attempt attempt) {
    long start = System.nanoTime();
    HttpNode node = first;
    long pause = SHORTEST_PAUSE_NANOS;
    while (true) {
      try {
        HttpAnswer response = attempt.at(node);
        if (response.status() != UNAVAILABLE
            && response.status() != OUTCOME_UNKNOWN
            && response.status() != NO_SPACE) {
          return new FinalResponse(response);
        }
      } catch (IOException e) {
        // The node is down or its response was lost, so try another node.
        silentUntil.put(node, System.nanoTime() + timeouts.silence().toNanos());
      }
      if (System.nanoTime() - start >= timeouts.whole().toNanos()) {
        return new FinalResponse(null);
      }
      LockSupport.parkNanos(pause);
      pause = Math.min(2 * pause, LONGEST_PAUSE_NANOS);
      node = choose(at);
    }
  }
}
