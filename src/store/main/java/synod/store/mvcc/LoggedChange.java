package synod.store.mvcc;

import java.util.ArrayList;
import java.util.List;
import synod.bytes.ByteReader;
import synod.bytes.ByteWriter;

/**
 * A change as the {@link History} stores it: not with the new version of the key, which is stored
 * with the key until the next change ends it, but with the one that it ended.
 *
 * @param valueBytes the size of the new value; -1 if the key was deleted
 * @param ended the record of the key's version before the change; null if the key had none
 */
record LoggedChange(long revision, byte[] key, int valueBytes, byte[] ended) {
  private static final int DELETES = 1;
  private static final int ENDS_VERSION = 2;

  /** Of the revision after the previous change's. Without this it is of the same one. */
  private static final int NEXT_REVISION = 4;

  boolean isDelete() {
    return valueBytes < 0;
  }

  /**
   * @param changes at least one, each of its predecessor's revision or the next
   */
  static byte[] encode(int formatVersion, List<LoggedChange> changes) {
    int size = 16;
    for (LoggedChange change : changes) {
      size += 16 + change.key().length + (change.ended() == null ? 0 : change.ended().length);
    }
    long revision = changes.get(0).revision();
    ByteWriter to = new ByteWriter(size).oneByte(formatVersion).varint(revision);
    for (LoggedChange change : changes) {
      int flags = change.isDelete() ? DELETES : 0;
      flags |= change.ended() != null ? ENDS_VERSION : 0;
      flags |= change.revision() > revision ? NEXT_REVISION : 0;
      revision = change.revision();
      to.oneByte(flags).bytes(change.key());
      if (!change.isDelete()) {
        to.varint(change.valueBytes());
      }
      if (change.ended() != null) {
        to.bytes(change.ended());
      }
    }
    return to.toBytes();
  }

  /** Reads to the end. */
  static List<LoggedChange> read(ByteReader from) {
    List<LoggedChange> changes = new ArrayList<>();
    long revision = from.varint();
    while (from.remaining() > 0) {
      int flags = from.oneByte();
      revision += (flags & NEXT_REVISION) != 0 ? 1 : 0;
      byte[] key = from.bytes();
      int valueBytes = (flags & DELETES) != 0 ? -1 : from.intVarint();
      byte[] ended = (flags & ENDS_VERSION) != 0 ? from.bytes() : null;
      changes.add(new LoggedChange(revision, key, valueBytes, ended));
    }
    return changes;
  }
}
