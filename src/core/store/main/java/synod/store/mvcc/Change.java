package synod.store.mvcc;

import org.jspecify.annotations.Nullable;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;

/**
 * A put or delete as stored in the history. It references the old and new values but does not
 * contain them.
 *
 * @param version the version that the change created; a tombstone for a delete
 * @param replaced the version or tombstone that the change replaced; null if there was none
 */
public record Change(KeyVersion version, @Nullable KeyVersion replaced) {
  private static final int FORMAT = 1;

  /** The key's version before the change; null if the key did not exist. */
  public @Nullable KeyVersion previous() {
    return replaced == null || replaced.isDeleted() ? null : replaced;
  }

  /**
   * The previous version if this change makes its value obsolete, because no later version
   * references it; otherwise null.
   */
  @Nullable KeyVersion obsoleteValue() {
    KeyVersion old = previous();
    return old == null
            || (version.valueRevision() == old.valueRevision()
                && version.valuePosition() == old.valuePosition())
        ? null
        : old;
  }

  byte[] encode() {
    ByteWriter to = new ByteWriter(128 + version.key().length).oneByte(FORMAT);
    version.write(to.bytes(version.key()));
    return to.optional(replaced, (writer, old) -> old.write(writer)).toBytes();
  }

  /** Decodes a record of the history. */
  public static Change decode(byte[] record) {
    ByteReader from = new ByteReader(record);
    from.version(FORMAT, "a stored change");
    byte[] key = from.bytes();
    Change change =
        new Change(
            KeyVersion.read(key, from), from.optional(reader -> KeyVersion.read(key, reader)));
    from.end();
    return change;
  }
}
