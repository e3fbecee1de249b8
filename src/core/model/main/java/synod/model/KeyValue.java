package synod.model;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A key with its value and metadata, as in etcd. */
public final class KeyValue {

  private final byte[] key;
  private final byte[] value;
  private final long createRevision;
  private final long modRevision;
  private final long version;
  private final long lease;

  /** Creates an entry, for example for a mock of the client. */
  public KeyValue(
      byte[] key, byte[] value, long createRevision, long modRevision, long version, long lease) {
    this.key = Objects.requireNonNull(key, "key");
    this.value = Objects.requireNonNull(value, "value");
    this.createRevision = createRevision;
    this.modRevision = modRevision;
    this.version = version;
    this.lease = lease;
  }

  /** Returns the key. The array is shared and must not be modified. */
  public byte[] key() {
    return key;
  }

  /** Returns the value. The array is shared and must not be modified. */
  public byte[] value() {
    return value;
  }

  /** Returns the revision that created the key. */
  public long createRevision() {
    return createRevision;
  }

  /** Returns the revision of the key's latest change. */
  public long modRevision() {
    return modRevision;
  }

  /** Returns 1 when the key is created, and one more after each change. */
  public long version() {
    return version;
  }

  /** Returns the ID of the key's lease; 0 for none. */
  public long lease() {
    return lease;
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
  public boolean equals(@Nullable Object other) {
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
