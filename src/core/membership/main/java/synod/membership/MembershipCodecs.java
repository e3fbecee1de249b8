package synod.membership;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import synod.bytes.ByteReader;
import synod.bytes.ByteWriter;

/** Encodings that the records of this package share. */
final class MembershipCodecs {
  private MembershipCodecs() {}

  static <V> void writeMap(
      ByteWriter to, SortedMap<String, V> map, BiConsumer<V, ByteWriter> write) {
    to.list(
        List.copyOf(map.entrySet()),
        (out, each) -> write.accept(each.getValue(), out.string(each.getKey())));
  }

  static <V> SortedMap<String, V> readMap(ByteReader from, Function<ByteReader, V> read) {
    SortedMap<String, V> map = new TreeMap<>();
    from.list(in -> Map.entry(in.string(), read.apply(in)))
        .forEach(each -> map.put(each.getKey(), each.getValue()));
    return map;
  }

  static <V> SortedMap<String, V> frozen(Map<String, V> map) {
    return Collections.unmodifiableSortedMap(new TreeMap<>(map));
  }

  static <E extends Enum<E>> E readEnum(ByteReader from, E[] values) {
    int ordinal = from.oneByte();
    if (ordinal >= values.length) {
      throw from.malformed("not a known constant: " + ordinal);
    }
    return values[ordinal];
  }
}
