package synod.membership;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;

/** Encodings that the records of this package share. */
final class MembershipCodecs {
  private MembershipCodecs() {}

  static void writeMap(ByteWriter to, SortedMap<String, String> map) {
    to.list(
        List.copyOf(map.entrySet()),
        (out, each) -> out.string(each.getKey()).string(each.getValue()));
  }

  static SortedMap<String, String> readMap(ByteReader from) {
    SortedMap<String, String> map = new TreeMap<>();
    from.list(in -> Map.entry(in.string(), in.string()))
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
