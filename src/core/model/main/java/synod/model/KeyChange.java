package synod.model;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One change to a key. All changes made by a transaction share one revision, and a key changes at
 * most once per revision. Key and value arrays are shared and must not be modified.
 *
 * <p>As in etcd, a deletion has an empty value and version 0. Use {@link #entry} or {@link
 * #isDelete} to distinguish it from a put of an empty value.
 */
public final class KeyChange {
  private static final byte[] NO_VALUE = {};

  private final long revision;
  private final byte[] key;
  private final byte[] value;
  private final long createRevision;
  private final long version;
  private final long lease;
  private final Optional<KeyValue> previous;

  /** Creates a change, for example for a mock of the client. */
  public KeyChange(
      long revision,
      byte[] key,
      byte[] value,
      long createRevision,
      long version,
      long lease,
      Optional<KeyValue> previous) {
    this.revision = revision;
    this.key = Objects.requireNonNull(key, "key");
    this.value = Objects.requireNonNull(value, "value");
    this.createRevision = createRevision;
    this.version = version;
    this.lease = lease;
    this.previous = Objects.requireNonNull(previous, "previous");
  }

  /** Creates a change without a previous entry. */
  public KeyChange(
      long revision, byte[] key, byte[] value, long createRevision, long version, long lease) {
    this(revision, key, value, createRevision, version, lease, Optional.empty());
  }

  /** Returns the revision of the change. */
  public long revision() {
    return revision;
  }

  /** Returns the key that has changed. */
  public byte[] key() {
    return key;
  }

  /** Returns the key's value after the change; empty if it was deleted. */
  public byte[] value() {
    return value;
  }

  /** Returns the revision that created the key; 0 if it was deleted. */
  public long createRevision() {
    return createRevision;
  }

  /** Returns the key's version after the change; 0 if it was deleted. */
  public long version() {
    return version;
  }

  /** Returns the key's lease after the change; 0 for none. */
  public long lease() {
    return lease;
  }

  /**
   * Returns the entry that the change replaced; empty if the change created the key, or if the
   * watch did not request previous entries.
   */
  public Optional<KeyValue> previous() {
    return previous;
  }

  /** Returns the change that deletes a key. */
  public static KeyChange deletion(long revision, byte[] key) {
    return new KeyChange(revision, key, NO_VALUE, 0, 0, 0);
  }

  /** Returns a copy of this change with the entry that it replaced. */
  public KeyChange withPrevious(KeyValue entry) {
    return new KeyChange(revision, key, value, createRevision, version, lease, Optional.of(entry));
  }

  /** Returns the key decoded as UTF-8. */
  public String keyText() {
    return new String(key, StandardCharsets.UTF_8);
  }

  /** Returns the new value decoded as UTF-8; empty if the key was deleted. */
  public Optional<String> text() {
    return entry().map(KeyValue::text);
  }

  /** Returns the key's value and metadata after this change; empty if the key was deleted. */
  public Optional<KeyValue> entry() {
    return isDelete()
        ? Optional.empty()
        : Optional.of(new KeyValue(key, value, createRevision, revision, version, lease));
  }

  /** Whether this change deleted the key. */
  public boolean isDelete() {
    return version == 0;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof KeyChange that
        && revision == that.revision
        && createRevision == that.createRevision
        && version == that.version
        && lease == that.lease
        && previous.equals(that.previous)
        && Arrays.equals(key, that.key)
        && Arrays.equals(value, that.value);
  }

  @Override
  public int hashCode() {
    return Objects.hash(
        revision, Arrays.hashCode(key), Arrays.hashCode(value), createRevision, version, lease);
  }

  /** Omits the values, which may be large or secret. */
  @Override
  public String toString() {
    return (isDelete() ? "DELETE " : "PUT ") + keyText() + " at revision " + revision;
  }
}
