package synod.paxos.proposer;

import java.util.TreeMap;

/**
 * By how much a proposer stretches its timeouts while large values are undecided. Each promise and
 * each accept carries such a value whole, and heartbeats wait behind it. If that takes longer than
 * an election timeout, every campaign is given up or outbid before its promises have come, and asks
 * for the same value again: the duel of "Paxos Made Simple" §2.4, without an end.
 *
 * <p>Invariant: nothing is stretched for small values, nor for a slot that is known to be chosen.
 * Only progress depends on it.
 */
final class TimeoutBackoff {
  /** So much is expected to reach all acceptors within the configured timeouts. */
  static final int BYTES_PER_TIMEOUT = 128 << 10;

  /** Factors above 1, by slot. */
  private final TreeMap<Long, Integer> factors = new TreeMap<>();

  private long chosenUpTo;

  /** How many times longer than configured one waits for a message with this value. */
  static int factor(byte[] value) {
    return 1 + value.length / BYTES_PER_TIMEOUT;
  }

  /** That of the largest undecided value; 1 if there is none. */
  int factor() {
    int largest = 1;
    for (int factor : factors.values()) {
      largest = Math.max(largest, factor);
    }
    return largest;
  }

  /** A value was proposed for a slot, by whichever proposer. */
  void proposed(long slot, byte[] value) {
    if (slot > chosenUpTo && factor(value) > 1) {
      factors.merge(slot, factor(value), Math::max);
    }
  }

  /** Every slot up to this one is chosen. */
  void chosen(long upTo) {
    chosenUpTo = Math.max(chosenUpTo, upTo);
    factors.headMap(chosenUpTo, true).clear();
  }
}
