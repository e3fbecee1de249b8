package synod.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import synod.model.KeyChange;
import synod.model.KeyRange;

/**
 * The keys that a {@link Watch} follows, and its options:
 *
 * <pre>{@code
 * client.watchEach(WatchQuery.prefix("orders/").from(seen + 1).withPrevious(), this::handle)
 * }</pre>
 *
 * <p>Immutable: each method returns a modified copy. Strings are encoded as UTF-8.
 */
public final class WatchQuery {

  private final KeyRange keys;
  private final long startRevision;
  private final boolean wantsPrevious;
  private final boolean wantsProgress;

  /** Whether a namespace through which the query has passed is closed. */
  private final BooleanSupplier isAbandoned;

  private WatchQuery(
      KeyRange keys,
      long startRevision,
      boolean wantsPrevious,
      boolean wantsProgress,
      BooleanSupplier isAbandoned) {
    if (Objects.requireNonNull(keys, "keys").key().length == 0 || keys.isEmpty()) {
      throw new IllegalArgumentException(
          "the watch could never report a change: its key is empty, or its range ends before it starts");
    }
    if (startRevision < 0) {
      throw new IllegalArgumentException(
          "the start revision is " + startRevision + "; it must be at least 0");
    }
    this.keys = keys;
    this.startRevision = startRevision;
    this.wantsPrevious = wantsPrevious;
    this.wantsProgress = wantsProgress;
    this.isAbandoned = isAbandoned;
  }

  /** Returns the keys that are followed. */
  public KeyRange keys() {
    return keys;
  }

  /** Returns the first revision to report; 0 to report only new changes. */
  public long startRevision() {
    return startRevision;
  }

  boolean wantsPrevious() {
    return wantsPrevious;
  }

  boolean wantsProgress() {
    return wantsProgress;
  }

  boolean isAbandoned() {
    return isAbandoned.getAsBoolean();
  }

  /** Returns the query that a namespace passes on. */
  WatchQuery within(KeyRange stored, BooleanSupplier isStopped) {
    BooleanSupplier either = () -> isAbandoned() || isStopped.getAsBoolean();
    return new WatchQuery(stored, startRevision, wantsPrevious, wantsProgress, either);
  }

  /** Follows one key, which need not exist. */
  public static WatchQuery key(String key) {
    return of(KeyRange.of(key.getBytes(UTF_8)));
  }

  /** Follows the keys that start with a prefix. The empty prefix follows all keys. */
  public static WatchQuery prefix(String prefix) {
    return of(KeyRange.withPrefix(prefix.getBytes(UTF_8)));
  }

  /**
   * Follows the keys between {@code from} (inclusive) and {@code to} (exclusive). Neither bound may
   * be empty.
   */
  public static WatchQuery between(String from, String to) {
    return of(RangeQuery.between(from, to).keys());
  }

  /**
   * Follows the keys in a range, which may have binary bounds.
   *
   * @throws IllegalArgumentException if the range can contain no key
   */
  public static WatchQuery of(KeyRange keys) {
    return new WatchQuery(keys, 0, false, true, () -> false);
  }

  /**
   * Starts at a revision in the past or the future, instead of reporting only new changes.
   *
   * @throws IllegalArgumentException if the revision is negative
   */
  public WatchQuery from(long revision) {
    return new WatchQuery(keys, revision, wantsPrevious, wantsProgress, isAbandoned);
  }

  /** Adds the entry that each change replaced, which {@link KeyChange#previous} returns. */
  public WatchQuery withPrevious() {
    return new WatchQuery(keys, startRevision, true, wantsProgress, isAbandoned);
  }

  /** Calls the listener only if there are changes, so that an idle watch occupies no thread. */
  public WatchQuery withoutProgress() {
    return new WatchQuery(keys, startRevision, wantsPrevious, false, isAbandoned);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof WatchQuery that
        && keys.equals(that.keys)
        && startRevision == that.startRevision
        && wantsPrevious == that.wantsPrevious
        && wantsProgress == that.wantsProgress;
  }

  @Override
  public int hashCode() {
    return Objects.hash(keys, startRevision, wantsPrevious, wantsProgress);
  }

  @Override
  public String toString() {
    return "WatchQuery[keys="
        + keys
        + ", startRevision="
        + startRevision
        + ", wantsPrevious="
        + wantsPrevious
        + ", wantsProgress="
        + wantsProgress
        + "]";
  }
}
