package synod.paxos.proposer;

import java.util.TreeMap;

/**
 * Computes the factor by which a proposer extends its timeouts while large values are undecided.
 * Each promise and each accept request carries such a value in full, which delays subsequent
 * heartbeats. If the transfer takes longer than an election timeout, every campaign times out or is
 * preempted before its promises arrive, and the next campaign requests the same value again. The
 * backoff prevents this livelock of dueling proposers ("Paxos Made Simple" §2.4).
 *
 * <p>Invariant: small values and slots known to be chosen never extend a timeout. This class
 * affects only liveness, not safety.
 */
final class TimeoutBackoff {
  /**
   * The number of bytes that are expected to reach all acceptors within the configured timeouts.
   */
  static final int BYTES_PER_TIMEOUT = 128 << 10;

  /** For each undecided slot with a large value, the factor by which it extends the timeouts. */
  private final TreeMap<Long, Integer> factors = new TreeMap<>();

  private long chosenUpTo;

  /** Returns the timeout multiplier for a message that carries the given value. */
  static int factor(byte[] value) {
    return 1 + value.length / BYTES_PER_TIMEOUT;
  }

  /** Returns the timeout multiplier for the largest undecided value; 1 if there is none. */
  int factor() {
    int largest = 1;
    for (int factor : factors.values()) {
      largest = Math.max(largest, factor);
    }
    return largest;
  }

  /** Records that some proposer has proposed a value for a slot. */
  void proposed(long slot, byte[] value) {
    if (slot > chosenUpTo && factor(value) > 1) {
      factors.merge(slot, factor(value), Math::max);
    }
  }

  /** Records that every slot up to the given slot is chosen. */
  void chosen(long upTo) {
    chosenUpTo = Math.max(chosenUpTo, upTo);
    factors.headMap(chosenUpTo, true).clear();
  }
}
