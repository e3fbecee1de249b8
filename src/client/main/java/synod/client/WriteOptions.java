package synod.client;

import java.time.Duration;
import java.util.Objects;
import synod.model.Command.Condition;

/**
 * Options of a put or delete; {@link #DEFAULT} has no condition.
 *
 * @param condition under which the write is applied
 * @param previous whether to return the previous value
 * @param lease the id of the lease that the key belongs to after a put; 0 for none
 * @param timeout the timeout; null for the client's setting
 */
public record WriteOptions(Condition condition, boolean previous, long lease, Duration timeout) {
  public static final WriteOptions DEFAULT = new WriteOptions(Condition.NONE, false, 0, null);

  public WriteOptions {
    Objects.requireNonNull(condition, "condition");
  }

  /** Only if the key doesn't exist. */
  public WriteOptions ifAbsent() {
    return new WriteOptions(Condition.ABSENT, previous, lease, timeout);
  }

  /** Only if the key exists. */
  public WriteOptions ifPresent() {
    return new WriteOptions(Condition.PRESENT, previous, lease, timeout);
  }

  /** Only if the key's mod revision is this one. */
  public WriteOptions ifRevision(long modRevision) {
    return new WriteOptions(new Condition.ModRevision(modRevision), previous, lease, timeout);
  }

  public WriteOptions withPrevious() {
    return new WriteOptions(condition, true, lease, timeout);
  }

  /** The key is deleted when the lease ends. A later put without a lease takes it out again. */
  public WriteOptions withLease(Lease owner) {
    return new WriteOptions(condition, previous, owner.id(), timeout);
  }

  public WriteOptions withTimeout(Duration value) {
    return new WriteOptions(condition, previous, lease, value);
  }
}
