package synod.paxos.learner;

import java.util.List;
import java.util.function.BiConsumer;

/** Read access to the values that a node's log records as chosen. */
public interface ChosenLog {
  /** Bytes added to the size of each value, so that no-ops also count towards size limits. */
  int VALUE_OVERHEAD = 16;

  /** The number of bytes that {@link #replay} reads at a time. */
  int REPLAY_BYTES = 1 << 20;

  /**
   * The values of consecutive slots, all chosen. May block on the disk.
   *
   * @param maxBytes stop after the value that brings the total to this many bytes; at least one
   *     value is returned if there is any
   * @return an empty list if the log doesn't hold the slot as chosen
   */
  List<byte[]> values(long from, int maxBytes);

  /** Whether the backlog of unwritten values is so large that the learner should pause. */
  default boolean isBacklogged() {
    return false;
  }

  /**
   * Reads all values that follow a slot without a gap. May block on the disk.
   *
   * @param apply receives each run of values, with the slot of its first value
   */
  default void replay(long after, BiConsumer<Long, List<byte[]>> apply) {
    long next = after + 1;
    for (List<byte[]> run = values(next, REPLAY_BYTES);
        !run.isEmpty();
        run = values(next, REPLAY_BYTES)) {
      apply.accept(next, run);
      next += run.size();
    }
  }
}
