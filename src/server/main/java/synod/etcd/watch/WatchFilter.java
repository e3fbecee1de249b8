package synod.etcd.watch;

import com.google.protobuf.ByteString;
import synod.etcd.messages.Event;
import synod.etcd.messages.WatchCreateRequest;
import synod.etcd.messages.WatchCreateRequest.FilterType;
import synod.model.KeyRange;

/**
 * A watch's key range and filters. Watches with equal filters get the same events.
 *
 * @param end the range end, as in {@link KeyRange}
 * @param previous whether events include the previous version of the key
 */
record WatchFilter(
    ByteString key, ByteString end, boolean puts, boolean deletes, boolean previous) {
  private static final ByteString FIRST_KEY = ByteString.copyFrom(new byte[] {0});

  /** A request without a key means all keys. */
  static WatchFilter of(WatchCreateRequest request) {
    return new WatchFilter(
        request.getKey().isEmpty() ? FIRST_KEY : request.getKey(),
        request.getRangeEnd(),
        !request.getFiltersList().contains(FilterType.NOPUT),
        !request.getFiltersList().contains(FilterType.NODELETE),
        request.getPrevKv());
  }

  /** Creates a new range object on each call. */
  KeyRange range() {
    return new KeyRange(key.toByteArray(), end.toByteArray());
  }

  boolean wants(Event.EventType type) {
    return type == Event.EventType.PUT ? puts : deletes;
  }
}
