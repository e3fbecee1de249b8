package synod.client;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.model.internal.Command.Condition;

/**
 * The options of a put or delete. Start from {@link #DEFAULT}; each method returns a modified copy.
 * A write has at most one condition, so a later condition replaces an earlier one. Immutable.
 */
public final class WriteOptions {
  /** An unconditional write without a lease, with the client's default timeout. */
  public static final WriteOptions DEFAULT = new WriteOptions(Condition.NONE, false, 0, null);

  final Condition condition;
  final boolean wantsPrevious;
  final long lease;
  final @Nullable Duration timeout;

  private WriteOptions(
      Condition condition, boolean wantsPrevious, long lease, @Nullable Duration timeout) {
    this.condition = condition;
    this.wantsPrevious = wantsPrevious;
    this.lease = lease;
    this.timeout = timeout;
  }

  /** Requires that the key does not exist. */
  public WriteOptions ifAbsent() {
    return new WriteOptions(Condition.ABSENT, wantsPrevious, lease, timeout);
  }

  /** Requires that the key exists. */
  public WriteOptions ifExists() {
    return new WriteOptions(Condition.PRESENT, wantsPrevious, lease, timeout);
  }

  /** Requires that the key has this mod revision. Revision 0 requires that it does not exist. */
  public WriteOptions ifRevision(long modRevision) {
    return modRevision == 0
        ? ifAbsent()
        : new WriteOptions(new Condition.ModRevision(modRevision), wantsPrevious, lease, timeout);
  }

  /** Requests the key's previous value, which {@link WriteResult#previous} returns. */
  public WriteOptions withPrevious() {
    return new WriteOptions(condition, true, lease, timeout);
  }

  /**
   * Attaches the key to a lease, so that the key is deleted when the lease ends. A later put
   * without a lease detaches the key. Only a put can have a lease.
   */
  public WriteOptions withLease(Lease owner) {
    return withLease(owner.id());
  }

  /** Like {@link #withLease(Lease)}, for a lease that another client may keep alive; 0 for none. */
  public WriteOptions withLease(long id) {
    return new WriteOptions(condition, wantsPrevious, id, timeout);
  }

  /** Overrides the client's default timeout, which covers all attempts. */
  public WriteOptions withTimeout(Duration value) {
    return new WriteOptions(
        condition, wantsPrevious, lease, Objects.requireNonNull(value, "timeout"));
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof WriteOptions that
        && Objects.equals(condition, that.condition)
        && wantsPrevious == that.wantsPrevious
        && lease == that.lease
        && Objects.equals(timeout, that.timeout);
  }

  @Override
  public int hashCode() {
    return Objects.hash(condition, wantsPrevious, lease, timeout);
  }
}
