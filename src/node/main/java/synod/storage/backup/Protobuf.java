package synod.storage.backup;

import static synod.storage.backup.BoltReader.require;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import synod.bytes.ByteWriter;

/**
 * A Protocol Buffers message in etcd's files. These messages have only a few fields, all of them
 * numbers or byte strings, so an embedded node does not need a protobuf library. Unknown fields are
 * ignored. Reading throws {@link synod.storage.snapshot.SnapshotException} if the message is
 * malformed.
 */
final class Protobuf {
  private static final int VARINT = 0;
  private static final int FIXED_64 = 1;
  private static final int BYTES = 2;
  private static final int FIXED_32 = 5;
  private static final String MALFORMED = "a record is malformed";

  private final byte[] message;
  private int position;

  /** The value of the current field if it is a number; otherwise its length. */
  private long value;

  Protobuf(byte[] message) {
    this.message = message;
  }

  /** Appends a number, unless it has the default value. */
  static ByteWriter number(ByteWriter to, int field, long value) {
    return value == 0 ? to : to.varint((long) field << 3 | VARINT).varint(value);
  }

  static ByteWriter bytes(ByteWriter to, int field, byte[] value) {
    return length(to, field, value.length).raw(value);
  }

  /** Appends the tag and length of a byte string. The caller must append the content. */
  static ByteWriter length(ByteWriter to, int field, int length) {
    return to.varint((long) field << 3 | BYTES).varint(length);
  }

  /** Returns a number; 0 if the field is absent. */
  long number(int field) {
    long found = 0;
    for (position = 0; advanceTo(field, VARINT); ) {
      found = value;
    }
    return found;
  }

  /** Returns a byte string; empty if the field is absent. */
  byte[] bytes(int field) {
    byte[] found = {};
    for (position = 0; advanceTo(field, BYTES); ) {
      found = content();
    }
    return found;
  }

  /** Returns all values of a repeated field. */
  List<byte[]> repeated(int field) {
    List<byte[]> found = new ArrayList<>();
    for (position = 0; advanceTo(field, BYTES); ) {
      found.add(content());
    }
    return found;
  }

  /** Returns the highest number of any field in the message; 0 if the message is empty. */
  long highestField() {
    long highest = 0;
    for (position = 0; position < message.length; ) {
      highest = Math.max(highest, advance() >>> 3);
    }
    return highest;
  }

  private byte[] content() {
    return Arrays.copyOfRange(message, position - (int) value, position);
  }

  /** Moves to the end of the next occurrence of a field, and returns false if there is none. */
  private boolean advanceTo(int field, int expectedType) {
    while (position < message.length) {
      long tag = advance();
      if (tag >>> 3 == field) {
        require((tag & 7) == expectedType, MALFORMED);
        return true;
      }
    }
    return false;
  }

  /** Moves to the end of the next field, and returns its tag. */
  private long advance() {
    long tag = varint();
    int type = (int) (tag & 7);
    require(type <= BYTES || type == FIXED_32, MALFORMED);
    value = type == FIXED_64 ? Long.BYTES : type == FIXED_32 ? Integer.BYTES : varint();
    if (type != VARINT) {
      require(value >= 0 && value <= message.length - position, MALFORMED);
      position += (int) value;
    }
    return tag;
  }

  private long varint() {
    long result = 0;
    for (int shift = 0; ; shift += 7) {
      require(position < message.length && shift < Long.SIZE, MALFORMED);
      byte next = message[position++];
      result |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return result;
      }
    }
  }
}
