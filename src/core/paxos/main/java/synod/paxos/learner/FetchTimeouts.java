package synod.paxos.learner;

import java.util.HashMap;
import java.util.Map;
import synod.paxos.PaxosSettings;

/**
 * Per-peer fetch timeouts, in nanoseconds. A timeout adapts to the round-trip time, because
 * retrying too early fills a slow connection with duplicates. Each peer has its own timeout, so
 * that a slow peer does not extend the wait for peers that are down.
 */
final class FetchTimeouts {
  private final long least;
  private final Map<String, Long> timeouts = new HashMap<>();

  /** When the oldest unanswered request was sent to each peer. */
  private final Map<String, Long> askedAt = new HashMap<>();

  FetchTimeouts(PaxosSettings settings) {
    least = settings.retransmitInterval().toNanos();
  }

  long of(String peer) {
    return timeouts.getOrDefault(peer, least);
  }

  void asked(String peer, long now) {
    askedAt.putIfAbsent(peer, now);
  }

  void answered(String peer, long now) {
    Long since = askedAt.remove(peer);
    if (since != null) {
      // Limit the new timeout to twice the current timeout, so that a single late or lost message
      // has little effect.
      long next = 2 * Math.min(now - since, of(peer));
      timeouts.put(peer, Math.max(least, Math.min(next, PaxosSettings.MAX_BACKOFF * least)));
    }
  }

  /** Forgets the unanswered requests, which would otherwise count as very slow round trips. */
  void caughtUp() {
    askedAt.clear();
  }
}
