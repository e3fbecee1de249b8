package synod.paxos.proposer;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import synod.paxos.Quorums;

/**
 * Estimates how fast a leader's network and its acceptors' disks would be without load. A slow
 * network or slow disks call for more slots in flight and for shared votes. A lack of CPU time
 * delays the answers just as much, but calls for the opposite: fewer messages and larger batches.
 *
 * <p>The network is therefore judged by the shortest round trips of a long window, as in TCP's BBR.
 * Whatever a heartbeat takes beyond them is waiting time. That time varies widely, so a steady
 * delay shows at once that the network has changed. Times are in nanoseconds.
 */
final class QuorumSpeed {
  /** A round trip is remembered for at least this long, and for at most twice as long. */
  static final long WINDOW = Duration.ofSeconds(30).toNanos();

  /** A slot that is chosen within this time, apart from waiting, shows that the disks are fast. */
  private static final long QUICK_SLOT = Duration.ofMillis(4).toNanos();

  /** For this long afterwards, slower slots are taken for outliers. */
  private static final long QUICK_FOR = Duration.ofSeconds(1).toNanos();

  /** A slot waits for a CPU where a heartbeat does, and again before and after the sync. */
  private static final int WAITS_PER_SLOT = 2;

  private static final int KEPT_HEARTBEATS = 64;

  private final Quorums quorums;

  /** When the latest heartbeats were sent, by nonce. */
  private final TreeMap<Long, Long> sentAt = new TreeMap<>();

  private final Map<String, RoundTrips> acceptors = new HashMap<>();
  private long shortestRoundTrip;
  private long latestRoundTrip;
  private long quickUntil = Long.MIN_VALUE;

  /** The round trips to one acceptor. */
  private static final class RoundTrips {
    private static final int RECENT = 16;

    long latest;
    private final Deque<Long> recent = new ArrayDeque<>();
    private long shortestBefore = Long.MAX_VALUE;
    private long shortestSince = Long.MAX_VALUE;
    private long windowEndsAt = Long.MIN_VALUE;

    void add(long roundTrip, long now) {
      if (now >= windowEndsAt) {
        shortestBefore = shortestSince;
        shortestSince = Long.MAX_VALUE;
        windowEndsAt = now + WINDOW;
      }
      shortestSince = Math.min(shortestSince, roundTrip);
      latest = roundTrip;
      recent.add(roundTrip);
      if (recent.size() > RECENT) {
        recent.remove();
        long least = Collections.min(recent);
        if (recent.stream().filter(each -> each < 2 * least).count() >= RECENT * 3 / 4) {
          shortestBefore = least;
          shortestSince = least;
        }
      }
    }

    long shortest() {
      return Math.min(shortestBefore, shortestSince);
    }
  }

  QuorumSpeed(Quorums quorums) {
    this.quorums = quorums;
  }

  /**
   * Notes a heartbeat, and updates the estimates from the answers to the earlier ones.
   *
   * @param isSilent whether an acceptor is left out, so that the quorum may need a distant one
   */
  void heartbeatSent(long nonce, Predicate<String> isSilent, long now) {
    sentAt.put(nonce, now);
    if (sentAt.size() > KEPT_HEARTBEATS) {
      sentAt.pollFirstEntry();
    }
    long[] shortest = new long[acceptors.size()];
    long[] latest = new long[acceptors.size()];
    int count = 0;
    for (Map.Entry<String, RoundTrips> acceptor : acceptors.entrySet()) {
      if (!isSilent.test(acceptor.getKey())) {
        shortest[count] = acceptor.getValue().shortest();
        latest[count++] = acceptor.getValue().latest;
      }
    }
    if (count >= quorums.phase2()) {
      shortestRoundTrip = ofQuorum(shortest, count);
      latestRoundTrip = ofQuorum(latest, count);
    }
  }

  private long ofQuorum(long[] roundTrips, int count) {
    Arrays.sort(roundTrips, 0, count);
    return roundTrips[quorums.phase2() - 1];
  }

  void acknowledged(String acceptor, long nonce, long now) {
    Long sent = sentAt.get(nonce);
    if (sent != null && quorums.acceptors().contains(acceptor)) {
      acceptors.computeIfAbsent(acceptor, _ -> new RoundTrips()).add(now - sent, now);
    }
  }

  /** The round trip to a phase-2 quorum without load; 0 until it has been measured. */
  long shortestRoundTrip() {
    return shortestRoundTrip;
  }

  /** Notes how long it has taken to choose a slot. */
  void chosen(long duration, long now) {
    long waiting = WAITS_PER_SLOT * (latestRoundTrip - shortestRoundTrip);
    if (duration - waiting < QUICK_SLOT && shortestRoundTrip < VoteSharing.MIN_ROUND_TRIP) {
      quickUntil = now + QUICK_FOR;
    }
  }

  /** Whether the network and the disks are so fast that only the load delays a slot. */
  boolean isQuick(long now) {
    return now < quickUntil;
  }
}
