package synod.client.internal;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The failover of the Java client and of the commands. A node stays in use until it fails, and then
 * the next node takes its turn. Once every node has failed a request, the request pauses. Only
 * {@link #troubles} is thread-safe.
 *
 * @param <N> a node
 */
public final class NodeRotation<N> {
  /** The pause after the first round of failures. It doubles with each further round. */
  private static final Duration BACKOFF = Duration.ofMillis(20);

  /** Maximum number of times that a timeout or backoff doubles. */
  static final int DOUBLINGS = 3;

  /**
   * Why a node has not served a request.
   *
   * @param connection null unless the connection has failed
   */
  public record Trouble(String why, @Nullable ConnectionFailure connection) {}

  private final Map<N, Trouble> troubles = new ConcurrentHashMap<>();
  private List<N> nodes;
  private int current;

  /**
   * @param first the index of the first node to use
   */
  public NodeRotation(List<N> nodes, int first) {
    this.nodes = List.copyOf(nodes);
    current = first;
  }

  /**
   * Returns how long a request waits before its next attempt.
   *
   * @param failures the number of its attempts so far, at least 1
   */
  public static Duration pause(int failures, int nodeCount) {
    return failures % nodeCount == 0
        ? BACKOFF.multipliedBy(1L << Math.min(failures / nodeCount - 1, DOUBLINGS))
        : Duration.ZERO;
  }

  public List<N> nodes() {
    return nodes;
  }

  public N current() {
    return nodes.get(current);
  }

  /** Replaces the nodes, and continues with the one at an index. */
  void use(List<N> all, int index) {
    nodes = List.copyOf(all);
    current = index;
  }

  /** Moves on to the next node, unless an earlier failure of this node has done so. */
  public void failed(N node, Trouble trouble) {
    troubles.put(node, trouble);
    if (node == current()) {
      current = (current + 1) % nodes.size();
    }
  }

  /** The latest trouble of each node that has failed. */
  public Map<N, Trouble> troubles() {
    return Collections.unmodifiableMap(troubles);
  }

  void forgetTroubles() {
    if (!troubles.isEmpty()) {
      troubles.clear();
    }
  }
}
