package synod.store;

import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.model.internal.Command;
import synod.store.backend.StoreKeys;
import synod.store.backend.StoreReader;

/**
 * The attributes that members have published with {@link Command.SetMemberAttributes}. They are
 * stored separately from the {@link Epoch}, so that publishing does not require a leader change.
 *
 * @param revision the number of changes so far
 * @param encoded opaque to the store; empty before the first change
 */
public record MemberAttributes(long revision, byte[] encoded) {
  private static final int VERSION = 1;

  public static final MemberAttributes NONE = new MemberAttributes(0, new byte[0]);

  static MemberAttributes load(StoreReader store) {
    byte[] stored = store.get(StoreKeys.attributes());
    if (stored == null) {
      return NONE;
    }
    ByteReader record = new ByteReader(stored);
    record.version(VERSION, "the members' attributes");
    return new MemberAttributes(record.varint(), record.rest());
  }

  byte[] encode() {
    return new ByteWriter().oneByte(VERSION).varint(revision).raw(encoded).toBytes();
  }
}
