package synod.client;

import java.util.Optional;
import synod.model.KeyValue;

/** The result of a put or delete that the store has executed. */
public sealed interface WriteResult {
  /**
   * Returns the log slot of the write. If the write was retried, this is the slot of the attempt
   * that was answered.
   */
  long slot();

  /**
   * The write was applied.
   *
   * @param revision the revision that the write created, which after a put is the key's mod
   *     revision
   * @param version the number of writes to the key since its creation; 0 after a delete
   * @param previous the previous value, if requested and the key existed
   */
  record Applied(long revision, long version, Optional<KeyValue> previous, long slot)
      implements WriteResult {}

  /** The key to delete didn't exist; nothing changed. */
  record NotFound(long slot) implements WriteResult {}

  /**
   * The condition didn't hold; nothing changed.
   *
   * @param modRevision the key's mod revision, 0 if it doesn't exist
   */
  record ConditionFailed(long modRevision, long slot) implements WriteResult {}

  /** Whether the write was applied. */
  default boolean isApplied() {
    return this instanceof Applied;
  }
}
