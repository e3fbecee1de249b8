package synod.membership;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Asks all peers for a new report, by raising the number in this node's own report. Concurrent
 * requests share one poll, so further requests cost nothing.
 */
final class Polls {
  /** How long a poll waits for a node that is connected but may have stopped, in nanoseconds. */
  static final long TIMEOUT = Duration.ofSeconds(1).toNanos();

  private final List<Consumer<Map<String, Peer>>> waiting = new ArrayList<>();
  private long number;
  private long deadline;

  long number() {
    return number;
  }

  boolean isOpen() {
    return !waiting.isEmpty();
  }

  /**
   * @param then receives the members that have answered, including this node, by name
   */
  void start(long now, Consumer<Map<String, Peer>> then) {
    if (waiting.isEmpty()) {
      number++;
      deadline = now + TIMEOUT;
    }
    waiting.add(then);
  }

  /** Ends the poll if all connected members have answered, or if it has timed out. */
  void step(Map<String, Peer> connected, long incarnation, long now) {
    if (!isOpen()) {
      return;
    }
    Map<String, Peer> answered = new TreeMap<>(connected);
    answered
        .values()
        .removeIf(
            peer ->
                peer.report.incarnation() != incarnation
                    && peer.report
                        .echoOf(incarnation)
                        .filter(echo -> echo.poll() >= number)
                        .isEmpty());
    if (answered.size() == connected.size() || now - deadline >= 0) {
      List<Consumer<Map<String, Peer>>> ended = List.copyOf(waiting);
      waiting.clear();
      ended.forEach(then -> then.accept(answered));
    }
  }
}
