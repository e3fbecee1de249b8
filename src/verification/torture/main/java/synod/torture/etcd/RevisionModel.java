package synod.torture.etcd;

import com.google.protobuf.ByteString;
import io.etcd.jetcd.api.Event;
import io.etcd.jetcd.api.KeyValue;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A model of the store's contents at every revision, built from the events of the reference watch.
 * The model is never compacted.
 */
final class RevisionModel {
  static final Comparator<ByteString> KEY_ORDER = ByteString.unsignedLexicographicalComparator();

  /** The range end that denotes a range with no upper bound. */
  static final ByteString UNBOUNDED = ByteString.copyFrom(new byte[1]);

  /** The events of each revision, indexed by revision. An empty store is at revision 1. */
  private final List<List<Event>> revisions = new ArrayList<>(List.of(List.of(), List.of()));

  private final NavigableMap<ByteString, NavigableMap<Long, Event>> keys = new TreeMap<>(KEY_ORDER);

  long last() {
    return revisions.size() - 1;
  }

  /** Adds the next revision. */
  void append(List<Event> events) {
    revisions.add(List.copyOf(events));
    Long revision = last();
    for (Event event : events) {
      keys.computeIfAbsent(event.getKv().getKey(), key -> new TreeMap<>()).put(revision, event);
    }
  }

  /** Returns the events of a revision, without previous values. */
  List<Event> events(long revision) {
    return revisions.get((int) revision);
  }

  /** Returns the key-value pair at the given revision, or null if the key did not exist. */
  @Nullable KeyValue get(ByteString key, long revision) {
    Map.Entry<Long, Event> latest =
        keys.getOrDefault(key, Collections.emptyNavigableMap()).floorEntry(revision);
    return latest == null || latest.getValue().getType() == Event.EventType.DELETE
        ? null
        : latest.getValue().getKv();
  }

  /** Returns a new map of the keys that were in the range at the given revision. */
  NavigableMap<ByteString, KeyValue> range(ByteString key, ByteString end, long revision) {
    NavigableMap<ByteString, KeyValue> found = new TreeMap<>(KEY_ORDER);
    for (ByteString each : keys.tailMap(key).keySet()) {
      if (!contains(key, end, each)) {
        break;
      }
      found.compute(each, (same, none) -> get(each, revision));
    }
    return found;
  }

  /** Returns the keys that were attached to a lease at the given revision, in key order. */
  List<ByteString> attached(long lease, long revision) {
    return range(UNBOUNDED, UNBOUNDED, revision).values().stream()
        .filter(kv -> kv.getLease() == lease)
        .map(KeyValue::getKey)
        .toList();
  }

  /** Returns whether a key is within the range defined by a request's key and range end. */
  static boolean contains(ByteString start, ByteString end, ByteString key) {
    return end.isEmpty()
        ? key.equals(start)
        : KEY_ORDER.compare(key, start) >= 0
            && (end.equals(UNBOUNDED) || KEY_ORDER.compare(key, end) < 0);
  }

  static Event deletion(ByteString key, long revision) {
    return Event.newBuilder()
        .setType(Event.EventType.DELETE)
        .setKv(KeyValue.newBuilder().setKey(key).setModRevision(revision))
        .build();
  }
}
