package synod.client;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.Objects;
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
 *
 * @param startRevision the first revision to report; 0 to report only new changes
 * @param wantsPrevious whether each change includes its {@link KeyChange#previous} entry
 * @param wantsProgress whether the listener is also called when only other keys have changed
 */
public record WatchQuery(
    KeyRange keys, long startRevision, boolean wantsPrevious, boolean wantsProgress) {
  /**
   * Checks the arguments.
   *
   * @throws IllegalArgumentException if the range can contain no key, or the revision is negative
   */
  public WatchQuery {
    if (Objects.requireNonNull(keys, "keys").key().length == 0 || keys.isEmpty()) {
      throw new IllegalArgumentException(
          "the watch could never report a change: its key is empty, or its range ends before it starts");
    }
    if (startRevision < 0) {
      throw new IllegalArgumentException(
          "the start revision is " + startRevision + "; it must be at least 0");
    }
  }

  WatchQuery withKeys(KeyRange other) {
    return new WatchQuery(other, startRevision, wantsPrevious, wantsProgress);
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
    return of(RangeQuery.between(from, to).selection().range());
  }

  /** Follows the keys in a range, which may have binary bounds. */
  public static WatchQuery of(KeyRange keys) {
    return new WatchQuery(keys, 0, false, true);
  }

  /** Starts at a revision in the past or the future, instead of reporting only new changes. */
  public WatchQuery from(long revision) {
    return new WatchQuery(keys, revision, wantsPrevious, wantsProgress);
  }

  /** Adds the entry that each change replaced, which {@link KeyChange#previous} returns. */
  public WatchQuery withPrevious() {
    return new WatchQuery(keys, startRevision, true, wantsProgress);
  }

  /** Calls the listener only if there are changes, so that an idle watch occupies no thread. */
  public WatchQuery withoutProgress() {
    return new WatchQuery(keys, startRevision, wantsPrevious, false);
  }
}
