package synod.paxos;

import java.time.Duration;

/**
 * The protocol's times and bounds, the same for all roles of a node.
 *
 * @param heartbeatInterval between two heartbeats of a leader
 * @param electionTimeoutMin a leader that is silent for this long is suspected to be down; one that
 *     hears no phase-2 quorum for this long steps down
 * @param electionTimeoutMax each wait before a campaign is drawn between the minimum and this
 * @param retransmitInterval before the first repeat of an unanswered message; doubles up to {@link
 *     #MAX_BACKOFF} times that
 * @param pipelineDepth how many slots with new values may be in flight at once
 * @param maxBatchBytes a batch for one slot is closed when it reaches this size
 * @param partBytes bound on the values in one part of a promise or of fetched values; one value may
 *     exceed it
 */
public record PaxosSettings(
    Duration heartbeatInterval,
    Duration electionTimeoutMin,
    Duration electionTimeoutMax,
    Duration retransmitInterval,
    int pipelineDepth,
    int maxBatchBytes,
    int partBytes) {

  /**
   * A replica has caught up if it knows of at most this many chosen slots that it hasn't applied: a
   * new leader recovers that many as fast as one.
   */
  public static final int CAUGHT_UP_SLOTS = 32;

  /** The longest interval between two repeats, in retransmit intervals. */
  public static final int MAX_BACKOFF = 10;

  /**
   * A leader tells a learner within this time that a slot is chosen, even if no accept goes to its
   * node and nobody there waits. Long enough that the next write of a busy client comes first, so
   * that no notice wakes a node by itself; short enough that stale reads and watches at other nodes
   * are hardly later.
   */
  public static final Duration NOTICE_DELAY = Duration.ofMillis(10);

  public PaxosSettings {
    if (electionTimeoutMin.compareTo(heartbeatInterval) <= 0
        || electionTimeoutMax.compareTo(electionTimeoutMin) <= 0
        || retransmitInterval.isNegative()
        || retransmitInterval.isZero()
        || pipelineDepth < 1
        || maxBatchBytes < 1
        || partBytes < 1) {
      throw new IllegalArgumentException("settings that can't work: " + this);
    }
  }
}
