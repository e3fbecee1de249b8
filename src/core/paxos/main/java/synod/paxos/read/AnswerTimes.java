package synod.paxos.read;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures how quickly each acceptor answers a node's reads, so that the nearest acceptors are
 * asked first. Who is asked affects only latency. Times are in nanoseconds.
 */
final class AnswerTimes {
  /** The shortest wait for an answer. Load alone causes shorter delays. */
  static final long MIN_TIMEOUT = Duration.ofMillis(10).toNanos();

  /** How long an acceptor may go unasked before it is measured again. */
  static final long PROBE_INTERVAL = Duration.ofSeconds(1).toNanos();

  /** The weight of the earlier measurements against the latest one. */
  private static final int HISTORY = 3;

  private final String node;
  private final long maxTimeout;
  private final Map<String, Long> lastAskedAt = new HashMap<>();
  private final Map<String, Long> roundTrips = new HashMap<>();

  /** When each acceptor was first asked since its latest answer. */
  private final Map<String, Long> awaitedSince = new HashMap<>();

  /**
   * @param maxTimeout bounds waits and measurements, so that one very late answer does little harm
   */
  AnswerTimes(String node, long maxTimeout) {
    this.node = node;
    this.maxTimeout = maxTimeout;
  }

  void asked(String acceptor, long now) {
    awaitedSince.putIfAbsent(acceptor, now);
    lastAskedAt.put(acceptor, now);
  }

  /** The time since an acceptor was last asked; 0 if it has never been asked. */
  long sinceAsked(String acceptor, long now) {
    return now - lastAskedAt.getOrDefault(acceptor, now);
  }

  /** Notes an answer, even if its round has ended. */
  void answered(String acceptor, long now) {
    Long since = awaitedSince.remove(acceptor);
    if (since != null) {
      roundTrips.putIfAbsent(acceptor, Math.min(now - since, maxTimeout));
    }
  }

  /** Notes the exact round trip of a question. */
  void measured(String acceptor, long roundTrip) {
    roundTrips.merge(
        acceptor,
        Math.min(roundTrip, maxTimeout),
        (old, latest) -> (HISTORY * old + latest) / (HISTORY + 1));
  }

  /** How long an answer of this acceptor may take before others are asked. */
  long timeout(String acceptor) {
    return Math.max(MIN_TIMEOUT, Math.min(2 * roundTrips.getOrDefault(acceptor, 0L), maxTimeout));
  }

  boolean isOverdue(String acceptor, long now) {
    return now - awaitedSince.getOrDefault(acceptor, now) >= timeout(acceptor);
  }

  /**
   * Returns the acceptors in the order in which they are asked. This node's acceptor costs no
   * message. The leader's acceptor is preferred to others at a similar distance, because a learner
   * counts no votes without it.
   */
  List<String> nearestFirst(Collection<String> acceptors, String leader, long now) {
    List<String> sorted = new ArrayList<>(acceptors);
    sorted.sort(Comparator.comparingLong(acceptor -> rank(acceptor, leader, now)));
    return sorted;
  }

  private long rank(String acceptor, String leader, long now) {
    if (isOverdue(acceptor, now)) {
      return Long.MAX_VALUE;
    }
    long roundTrip = roundTrips.getOrDefault(acceptor, 0L);
    return acceptor.equals(node) ? -1 : acceptor.equals(leader) ? roundTrip / 2 : roundTrip;
  }
}
