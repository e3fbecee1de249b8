package synod.etcd.watch;

import java.util.Arrays;
import synod.etcd.messages.WatchCreateRequest;
import synod.etcd.messages.WatchCreateRequest.FilterType;
import synod.model.KeyRange;
import synod.store.mvcc.KeyVersion;

/**
 * A watch's key range and filters. Watches with equal filters get the same events.
 *
 * @param previous whether events include the previous version of the key
 */
record WatchFilter(KeyRange range, boolean puts, boolean deletes, boolean previous) {
  private static final byte[] FIRST_KEY = {0};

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

  /** The longest prefix shared by all keys in the range. */
  byte[] commonPrefix() {
    byte[] key = range.key();
    if (range.isOneKey()) {
      return key;
    }
    int length = range.isOpen() ? 0 : Arrays.mismatch(key, range.end());
    if (length < 0) {
      return key;
    }
    // If the range represents a prefix, its end is the prefix with the last byte incremented.
    boolean isOfPrefix =
        !range.isOpen()
            && length < key.length
            && length == range.end().length - 1
            && (byte) (key[length] + 1) == range.end()[length];
    int shared = isOfPrefix ? length + 1 : length;
    return shared == key.length ? key : Arrays.copyOf(key, shared);
  }
}
