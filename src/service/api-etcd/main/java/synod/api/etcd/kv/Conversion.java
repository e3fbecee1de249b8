package synod.api.etcd.kv;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import synod.api.etcd.rpc.EtcdError;
import synod.etcd.messages.KeyValue;
import synod.etcd.messages.RangeRequest;
import synod.model.KeyRange;
import synod.model.internal.Selection;

/** Converts between etcd's key-value messages and the store's types. */
public final class Conversion {
  private Conversion() {}

  /**
   * @throws EtcdError if the key is missing
   */
  static KeyRange range(ByteString key, ByteString end) {
    if (key.isEmpty()) {
      throw EtcdError.KEY_MISSING;
    }
    return new KeyRange(key.toByteArray(), end.toByteArray());
  }

  /**
   * @throws EtcdError if the request is invalid
   */
  static Selection selection(RangeRequest request) {
    return new Selection(
        range(request.getKey(), request.getRangeEnd()),
        (int) Math.max(0, Math.min(request.getLimit(), Integer.MAX_VALUE)),
        order(request.getSortTarget()),
        isDescending(request.getSortOrder()),
        bounds(request.getMinModRevision(), request.getMaxModRevision()),
        bounds(request.getMinCreateRevision(), request.getMaxCreateRevision()),
        request.getCountOnly()
            ? Selection.Content.COUNT
            : request.getKeysOnly() ? Selection.Content.KEYS : Selection.Content.ALL);
  }

  private static Selection.SortTarget order(RangeRequest.SortTarget target) {
    return switch (target) {
      case KEY -> Selection.SortTarget.KEY;
      case VERSION -> Selection.SortTarget.VERSION;
      case CREATE -> Selection.SortTarget.CREATE_REVISION;
      case MOD -> Selection.SortTarget.MOD_REVISION;
      case VALUE -> Selection.SortTarget.VALUE;
      case UNRECOGNIZED -> throw EtcdError.INVALID_SORT;
    };
  }

  private static boolean isDescending(RangeRequest.SortOrder order) {
    return switch (order) {
      case NONE, ASCEND -> false;
      case DESCEND -> true;
      case UNRECOGNIZED -> throw EtcdError.INVALID_SORT;
    };
  }

  private static Selection.Bounds bounds(long min, long max) {
    // Revisions are never negative, so a negative maximum matches nothing.
    return max < 0
        ? new Selection.Bounds(Long.MAX_VALUE, 0)
        : new Selection.Bounds(Math.max(0, min), max);
  }

  public static KeyValue keyValue(synod.model.KeyValue entry) {
    return KeyValue.newBuilder()
        .setKey(shared(entry.key()))
        .setCreateRevision(entry.createRevision())
        .setModRevision(entry.modRevision())
        .setVersion(entry.version())
        .setValue(shared(entry.value()))
        .setLease(entry.lease())
        .build();
  }

  /** Wraps the bytes without copying them, which is safe because keys and values are immutable. */
  public static ByteString shared(byte[] bytes) {
    return UnsafeByteOperations.unsafeWrap(bytes);
  }
}
