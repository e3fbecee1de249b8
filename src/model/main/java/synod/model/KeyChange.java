package synod.model;

import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One change to a key. All changes made by a transaction share one revision, and a key changes at
 * most once per revision. Key and value arrays are shared and must not be modified.
 *
 * @param value null if the key was deleted
 * @param createRevision the revision that created the key; 0 if it was deleted
 * @param version the key's version after the change; 0 if it was deleted
 * @param lease the key's lease after the change; 0 for none
 */
public record KeyChange(
    long revision,
    byte[] key,
    byte @Nullable [] value,
    long createRevision,
    long version,
    long lease) {
  public KeyChange {
    Objects.requireNonNull(key, "key");
  }

  /** Creates a change that leaves the key without a lease. */
  public KeyChange(
      long revision, byte[] key, byte @Nullable [] value, long createRevision, long version) {
    this(revision, key, value, createRevision, version, 0);
  }

  /** Returns the key's value and metadata after this change; empty if the key was deleted. */
  public Optional<KeyValue> entry() {
    return value == null
        ? Optional.empty()
        : Optional.of(new KeyValue(key, value, createRevision, revision, version, lease));
  }

  /** Whether this change deleted the key. */
  public boolean isDelete() {
    return value == null;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof KeyChange that
        && revision == that.revision
        && createRevision == that.createRevision
        && version == that.version
        && lease == that.lease
        && Arrays.equals(key, that.key)
        && Arrays.equals(value, that.value);
  }

  @Override
  public int hashCode() {
    return Objects.hash(
        revision, Arrays.hashCode(key), Arrays.hashCode(value), createRevision, version, lease);
  }
}
