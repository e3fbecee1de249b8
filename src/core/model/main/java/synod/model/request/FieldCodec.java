package synod.model.request;

import java.util.Arrays;
import java.util.List;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.model.bytes.CodecException;
import synod.model.internal.KvLimits;
import synod.model.internal.Selection;
import synod.model.internal.SessionId;

/**
 * Encodes and decodes the fields that commands, results and queries have in common. The encoding
 * has no version byte; the enclosing record or message provides one. Malformed input causes a
 * {@link CodecException} and no other exception.
 */
public final class FieldCodec {

  private static final Selection.SortTarget[] SORT_TARGETS = Selection.SortTarget.values();
  private static final Selection.Content[] CONTENTS = Selection.Content.values();

  private FieldCodec() {}

  static void writeSelection(ByteWriter to, Selection selection) {
    writeRange(to, selection.range());
    to.varint(selection.limit());
    to.oneByte(selection.sortTarget().ordinal()).bool(selection.descending());
    writeBounds(to, selection.modified());
    writeBounds(to, selection.created());
    to.oneByte(selection.content().ordinal());
  }

  static Selection readSelection(ByteReader from) {
    return new Selection(
        readRange(from),
        readInt(from),
        readOne(from, SORT_TARGETS),
        from.bool(),
        readBounds(from),
        readBounds(from),
        readOne(from, CONTENTS));
  }

  static void writeRange(ByteWriter to, KeyRange range) {
    to.bytes(range.key()).bytes(range.end());
  }

  static KeyRange readRange(ByteReader from) {
    return new KeyRange(from.bytes(), from.bytes());
  }

  private static void writeBounds(ByteWriter to, Selection.Bounds bounds) {
    to.varint(bounds.min()).varint(bounds.max());
  }

  private static Selection.Bounds readBounds(ByteReader from) {
    return new Selection.Bounds(from.varint(), from.varint());
  }

  /** Reads an enum constant by its ordinal, which is therefore part of the format. */
  static <T> T readOne(ByteReader from, T[] values) {
    return readOne(from, Arrays.asList(values));
  }

  /** Reads one of the values by its index. */
  static <T> T readOne(ByteReader from, List<T> values) {
    int ordinal = from.oneByte();
    if (ordinal >= values.size()) {
      throw from.malformed("there is no option " + ordinal + " here");
    }
    return values.get(ordinal);
  }

  /** Reads an int, which may be negative; {@link KvLimits} checks its range later. */
  static int readInt(ByteReader from) {
    long value = from.varint();
    if (value != (int) value) {
      throw from.malformed(value + " is out of range");
    }
    return (int) value;
  }

  static void writeKeyValue(ByteWriter to, KeyValue entry) {
    to.bytes(entry.key()).bytes(entry.value()).varint(entry.createRevision());
    to.varint(entry.modRevision()).varint(entry.version()).varint(entry.lease());
  }

  static KeyValue readKeyValue(ByteReader from) {
    return new KeyValue(
        from.bytes(), from.bytes(), from.varint(), from.varint(), from.varint(), from.varint());
  }

  public static void writeSessionId(ByteWriter to, SessionId session) {
    to.varint(session.slot()).varint(session.index());
  }

  public static SessionId readSessionId(ByteReader from) {
    return new SessionId(from.varint(), from.intVarint());
  }
}
