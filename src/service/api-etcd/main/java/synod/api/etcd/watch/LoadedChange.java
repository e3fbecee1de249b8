package synod.api.etcd.watch;

import org.jspecify.annotations.Nullable;
import synod.api.etcd.kv.Conversion;
import synod.etcd.messages.Event;
import synod.etcd.messages.KeyValue;
import synod.store.mvcc.Change;
import synod.store.mvcc.KeyVersion;
import synod.store.mvcc.MvccView;

/**
 * A change together with the values that watches need. Its events are built once and shared by all
 * watches. An instance is loaded on a reader thread, and is then confined to the event loop.
 */
final class LoadedChange {
  /** The level of detail that a watch needs for a change, in increasing order. */
  enum Need {
    NOTHING,
    VALUE,
    PREVIOUS
  }

  /** Upper bound on the heap and message size of one version, without its key and value. */
  private static final int VERSION_OVERHEAD_BYTES = 160;

  private final Change change;
  private final Need need;
  private @Nullable Event plain;
  private @Nullable Event withPrevious;

  LoadedChange(Change change, Need need) {
    this.change = change;
    this.need = need;
  }

  KeyVersion version() {
    return change.version();
  }

  /** The size in bytes that the change will have once loaded. Reads no values. */
  long bytes() {
    long bytes = bytes(version(), need != Need.NOTHING);
    KeyVersion previous = previous();
    return previous == null ? bytes : bytes + bytes(previous, true);
  }

  private static long bytes(KeyVersion version, boolean withValue) {
    return VERSION_OVERHEAD_BYTES + version.key().length + (withValue ? version.valueBytes() : 0L);
  }

  private @Nullable KeyVersion previous() {
    return need == Need.PREVIOUS ? change.previous() : null;
  }

  /** Reads the values. May block on the disk. */
  void load(MvccView keys) {
    if (need == Need.NOTHING) {
      return;
    }
    plain =
        version().isDeleted()
            ? deletion(version())
            : Event.newBuilder().setKv(Conversion.keyValue(keys.keyValue(version()))).build();
    KeyVersion previous = previous();
    withPrevious =
        previous != null
            ? plain.toBuilder().setPrevKv(Conversion.keyValue(keys.keyValue(previous))).build()
            : plain;
  }

  /** The event for a tombstone, without the previous version. */
  static Event deletion(KeyVersion tombstone) {
    return Event.newBuilder()
        .setType(Event.EventType.DELETE)
        .setKv(
            KeyValue.newBuilder()
                .setKey(Conversion.shared(tombstone.key()))
                .setModRevision(tombstone.modRevision()))
        .build();
  }

  /** Returns the event for a watch, or null if the watch needs values that were not loaded. */
  @Nullable Event event(Need wanted) {
    if (wanted.compareTo(need) > 0) {
      return null;
    }
    return wanted == Need.PREVIOUS ? withPrevious : plain;
  }
}
