package synod.api.etcd.kv;

import synod.api.etcd.rpc.EtcdError;
import synod.api.etcd.stream.Element;
import synod.api.etcd.stream.RangeStreamSlices;
import synod.api.etcd.stream.StreamedMessage;
import synod.etcd.messages.RangeResponse;
import synod.etcd.messages.ResponseHeader;
import synod.model.internal.Query;
import synod.model.internal.Selection;
import synod.store.mvcc.KeyVersion;
import synod.store.mvcc.MvccView;
import synod.store.mvcc.RangeScan;

/** A key range in a read view whose values have not been read yet. */
public record FoundRange(MvccView keys, RangeScan scan, boolean withValues) {
  /**
   * Returns the range that a transaction read. The view must {@link MvccView#has contain} the
   * range's data.
   */
  static FoundRange of(MvccView keys, Query.Range query) {
    return new FoundRange(
        keys, keys.range(query), query.selection().content() == Selection.Content.ALL);
  }

  /**
   * Returns the range that a client requested.
   *
   * @throws EtcdError if the requested revision is compacted or in the future
   */
  public static FoundRange requested(MvccView keys, Query.Range query) {
    if (query.revision() != Query.Range.LATEST && !keys.isCurrentOrUncompacted(query.revision())) {
      throw query.revision() > keys.revision() ? EtcdError.FUTURE : EtcdError.COMPACTED;
    }
    return of(keys, query);
  }

  /** Like {@link #responseStream}, this requires that the scan has been summarized. */
  StreamedMessage response(ResponseHeader header) {
    return addTo(StreamedMessage.of(summary(header)), RangeResponse.KVS_FIELD_NUMBER);
  }

  /** Requires that {@link RangeScan#summarize} has returned true. */
  RangeStreamSlices responseStream(ResponseHeader header) {
    return new RangeStreamSlices(summary(header), scan, this::element);
  }

  /** Adds the keys to a message, as a field of type {@code KeyValue}. */
  StreamedMessage addTo(StreamedMessage message, int field) {
    return message.with(field, scan, this::element);
  }

  private RangeResponse summary(ResponseHeader header) {
    return RangeResponse.newBuilder()
        .setHeader(header)
        .setMore(scan.more())
        .setCount(scan.count())
        .build();
  }

  private Element element(KeyVersion version) {
    return new Element.Stored(keys, version, withValues);
  }
}
