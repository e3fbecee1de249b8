package synod.store;

import java.util.Objects;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.model.internal.Command;
import synod.store.backend.StoreKeys;
import synod.store.backend.StoreReader;
import synod.store.log.EntryCodec;

/**
 * A set of members and the first slot that they decide. {@link Command.ChangeMembers} starts the
 * next epoch.
 *
 * @param number 0 for the members that formed the cluster
 * @param from the epoch's first slot
 * @param members the encoded members, opaque to the store; empty in epoch 0
 */
public record Epoch(long number, long from, byte[] members) {
  private static final int VERSION = 1;

  public static final Epoch FIRST = new Epoch(0, 1, new byte[0]);

  public Epoch {
    Objects.requireNonNull(members, "members");
  }

  /** Reads the current epoch from the store. */
  public static Epoch load(StoreReader store) {
    byte[] stored = store.get(StoreKeys.epoch());
    return stored == null ? FIRST : decode(stored);
  }

  /**
   * Returns the epoch after the given entry, which is this object unless the entry ends this epoch.
   */
  Epoch after(long slot, byte[] entry) {
    Command.ChangeMembers change = EntryCodec.change(entry, number);
    return change == null ? this : new Epoch(number + 1, slot + 1, change.members());
  }

  private static Epoch decode(byte[] stored) {
    ByteReader record = new ByteReader(stored);
    record.version(VERSION, "the stored members");
    Epoch epoch = new Epoch(record.varint(), record.varint(), record.bytes());
    record.end();
    return epoch;
  }

  byte[] encode() {
    return new ByteWriter(24 + members.length)
        .oneByte(VERSION)
        .varint(number)
        .varint(from)
        .bytes(members)
        .toBytes();
  }
}
