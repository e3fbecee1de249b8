package synod.model;

import java.util.Arrays;
import java.util.Objects;

/**
 * One change of a key. The changes of a transaction have one revision in common, in which a key
 * changes at most once. Keys and values are shared bytes: nobody writes to them.
 *
 * @param value null if the key was deleted
 * @param createRevision the revision that created the key; 0 if it was deleted
 * @param version the key's version after it; 0 if it was deleted
 * @param lease the lease that the key belongs to after it; 0 for none
 */
public record KeyChange(
    long revision, byte[] key, byte[] value, long createRevision, long version, long lease) {
  public KeyChange {
    Objects.requireNonNull(key, "key");
  }

  /** One after which the key belongs to no lease. */
  public KeyChange(long revision, byte[] key, byte[] value, long createRevision, long version) {
    this(revision, key, value, createRevision, version, 0);
  }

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
