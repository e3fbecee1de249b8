package synod.paxos.learner;

import java.util.List;
import java.util.function.BiConsumer;

/** Read access to the values that {@link synod.paxos.Effect.RecordChosen} has added to the log. */
public interface ChosenLog {
  /** Bytes added to the size of each value, so that no-ops also count towards size limits. */
  int VALUE_OVERHEAD = 16;

  /** The number of bytes that {@link #replay} reads at a time. */
  int REPLAY_BYTES = 1 << 20;

  /**
   * Returns the chosen values of consecutive slots. May block on disk I/O.
   *
   * @param maxBytes reading stops once the total size of the values reaches this limit; at least
   *     one value is returned if there is any
   * @return an empty list if the log has no chosen value for slot {@code from}
   */
  List<byte[]> values(long from, int maxBytes);

  /** Whether the backlog of unwritten values is so large that the learner should pause. */
  default boolean isBacklogged() {
    return false;
  }

  /**
   * Reads the values of the slots after the given slot, up to the first gap. May block on disk I/O.
   *
   * @param apply receives each batch of consecutive values, with the slot of its first value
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
