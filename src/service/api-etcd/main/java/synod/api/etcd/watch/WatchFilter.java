package synod.api.etcd.watch;

import java.util.Arrays;
import java.util.Comparator;
import synod.etcd.messages.WatchCreateRequest;
import synod.etcd.messages.WatchCreateRequest.FilterType;
import synod.model.KeyRange;
import synod.store.mvcc.KeyVersion;

/**
 * A watch's key range and filters. Watches with equal filters get the same events. Filters are
 * ordered by their first key. They are kept in trees, because a client can choose keys whose hash
 * codes collide.
 *
 * @param previous whether events include the previous version of the key
 */
record WatchFilter(KeyRange range, boolean puts, boolean deletes, boolean previous)
    implements Comparable<WatchFilter> {
  private static final byte[] FIRST_KEY = {0};

  private static final Comparator<WatchFilter> ORDER =
      Comparator.<WatchFilter, byte[]>comparing(
              filter -> filter.range.key(), Arrays::compareUnsigned)
          .thenComparing(filter -> filter.range.end(), Arrays::compareUnsigned)
          .thenComparing(WatchFilter::puts)
          .thenComparing(WatchFilter::deletes)
          .thenComparing(WatchFilter::previous);

  /** A request without a key watches all keys. */
  static WatchFilter of(WatchCreateRequest request) {
    byte[] key = request.getKey().isEmpty() ? FIRST_KEY : request.getKey().toByteArray();
    return new WatchFilter(
        new KeyRange(key, request.getRangeEnd().toByteArray()),
        !request.getFiltersList().contains(FilterType.NOPUT),
        !request.getFiltersList().contains(FilterType.NODELETE),
        request.getPrevKv());
  }

  /** The level of detail that the watch needs for each matching change. */
  LoadedChange.Need need() {
    return previous ? LoadedChange.Need.PREVIOUS : LoadedChange.Need.VALUE;
  }

  /** The level of detail that the watch needs for the change that created the given version. */
  LoadedChange.Need need(KeyVersion version) {
    return (version.isDeleted() ? deletes : puts) && range.contains(version.key())
        ? need()
        : LoadedChange.Need.NOTHING;
  }

  @Override
  public int compareTo(WatchFilter other) {
    return ORDER.compare(this, other);
  }
}
