package synod.lab.workload;

import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import synod.cli.io.HttpNode;

/**
 * Sends a request to random nodes, one after the other, until one gives a definite answer. Not
 * thread-safe.
 */
public final class Failover {
  /** Pause before the first retry; doubles each time, to let nodes recover. */
  private static final long SHORTEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(400);
  private static final int UNAVAILABLE = 503;
  private static final int OUTCOME_UNKNOWN = 504;

  private final Timeouts timeouts;
  private final Random random;

  /**
   * For each unresponsive node, the time until which it is avoided unless all nodes are
   * unresponsive.
   */
  private final Map<HttpNode, Long> silentUntil = new HashMap<>();

  /**
   * A client's timeouts.
   *
   * @param attempt the timeout of one request
   * @param whole the timeout of an operation with all its retries
   * @param silence how long an unresponsive node is avoided
   */
  public record Timeouts(Duration attempt, Duration whole, Duration silence) {}

  /** One request to one node. */
  public interface Attempt {
    HttpResponse<byte[]> at(HttpNode node) throws IOException;
  }

  /**
   * The result of a request, after any retries.
   *
   * @param node the last node contacted
   * @param response null if no definite response arrived in time
   * @param sentNanos the start time of the last attempt
   * @param lost whether an earlier attempt may still take effect
   */
  public record Answer(
      HttpNode node, HttpResponse<byte[]> response, long sentNanos, boolean lost) {}

  public Failover(Timeouts timeouts, Random random) {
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

  /**
   * @param at the nodes to choose from
   */
  public Answer ask(List<? extends HttpNode> at, Attempt attempt) {
    return ask(choose(at), at, attempt);
  }

  /**
   * @param first the node to ask first
   * @param at the nodes to choose from afterwards
   */
  Answer ask(HttpNode first, List<? extends HttpNode> at, Attempt attempt) {
    long start = System.nanoTime();
    HttpNode node = first;
    boolean lost = false;
    long pause = SHORTEST_PAUSE_NANOS;
    while (true) {
      long sent = System.nanoTime();
      try {
        HttpResponse<byte[]> response = attempt.at(node);
        if (response.statusCode() != UNAVAILABLE && response.statusCode() != OUTCOME_UNKNOWN) {
          return new Answer(node, response, sent, lost);
        }
        lost |= response.statusCode() == OUTCOME_UNKNOWN;
      } catch (IOException e) {
        // The node is down, or its answer was lost: try the next one.
        lost = true;
        silentUntil.put(node, System.nanoTime() + timeouts.silence().toNanos());
      }
      if (System.nanoTime() - start >= timeouts.whole().toNanos()) {
        return new Answer(node, null, sent, lost);
      }
      LockSupport.parkNanos(pause);
      pause = Math.min(2 * pause, LONGEST_PAUSE_NANOS);
      node = choose(at);
    }
  }
}
