package synod.client;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.model.internal.Command.Condition;

/**
 * Options of a put or delete; {@link #DEFAULT} is unconditional.
 *
 * @param condition the condition under which the write is applied
 * @param previous whether to return the previous value
 * @param lease the id of the lease to attach the key to in a put; 0 for none
 * @param timeout the timeout, or null for the client's default
 */
public record WriteOptions(
    Condition condition, boolean previous, long lease, @Nullable Duration timeout) {
  public static final WriteOptions DEFAULT = new WriteOptions(Condition.NONE, false, 0, null);

  public WriteOptions {
    Objects.requireNonNull(condition, "condition");
  }

  /** Requires that the key does not exist. */
  public WriteOptions ifAbsent() {
    return new WriteOptions(Condition.ABSENT, previous, lease, timeout);
  }

  /** Requires that the key exists. */
  public WriteOptions ifPresent() {
    return new WriteOptions(Condition.PRESENT, previous, lease, timeout);
  }

  /** Requires that the key has this mod revision. */
  public WriteOptions ifRevision(long modRevision) {
    return new WriteOptions(new Condition.ModRevision(modRevision), previous, lease, timeout);
  }

  public WriteOptions withPrevious() {
    return new WriteOptions(condition, true, lease, timeout);
  }

  /**
   * Attaches the key to a lease, so that the key is deleted when the lease ends. A later put
   * without a lease detaches the key.
   */
  public WriteOptions withLease(Lease owner) {
    return new WriteOptions(condition, previous, owner.id(), timeout);
  }

  public WriteOptions withTimeout(Duration value) {
    return new WriteOptions(condition, previous, lease, value);
  }
}
