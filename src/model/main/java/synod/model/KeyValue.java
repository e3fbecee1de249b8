package synod.model;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;

/**
 * A key with its value and metadata, as in etcd.
 *
 * @param createRevision the revision that created the key
 * @param modRevision the revision of the key's latest change
 * @param version 1 when the key is created, and incremented by each change
 * @param lease the id of the key's lease; 0 for none
 */
public record KeyValue(
    byte[] key, byte[] value, long createRevision, long modRevision, long version, long lease) {
  public KeyValue {
    Objects.requireNonNull(key, "key");
    Objects.requireNonNull(value, "value");
  }

  /** Returns the key decoded as UTF-8. */
  public String keyText() {
    return new String(key, StandardCharsets.UTF_8);
  }

  /** Returns the value decoded as UTF-8. */
  public String text() {
    return new String(value, StandardCharsets.UTF_8);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof KeyValue that
        && Arrays.equals(key, that.key)
        && Arrays.equals(value, that.value)
        && createRevision == that.createRevision
        && modRevision == that.modRevision
        && version == that.version
        && lease == that.lease;
  }

  @Override
  public int hashCode() {
    return Objects.hash(
        Arrays.hashCode(key), Arrays.hashCode(value), createRevision, modRevision, version, lease);
  }

  /** Omits the value, which may be large or secret. */
  @Override
  public String toString() {
    return keyText() + " (" + value.length + " bytes, revision " + modRevision + ")";
  }
}
