package synod.api.etcd.kv;

import static java.util.Objects.requireNonNull;

import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Function;
import synod.api.etcd.stream.Element;
import synod.api.etcd.stream.StreamedMessage;
import synod.etcd.messages.LeaseLeasesResponse;
import synod.etcd.messages.LeaseStatus;
import synod.etcd.messages.LeaseTimeToLiveResponse;
import synod.etcd.messages.ResponseHeader;
import synod.model.KeyRange;
import synod.model.internal.Principal;
import synod.model.internal.Query;
import synod.store.NotPermittedException;
import synod.store.ReadView;

/** Builds the responses that list either a lease's keys or all leases. Used on reader threads. */
record LeaseResponses(ReadView view, Principal client, ResponseHeader header) {
  static final byte[] FIRST = {};

  /** Number of keys or leases read per page. No memory is reserved for a page. */
  private static final int PAGE = 64;

  /**
   * @param idleMillis the time that has passed without advancing the log time
   */
  StreamedMessage timeToLive(long id, boolean withKeys, long idleMillis) {
    Query.OpenLease lease = lease(id, FIRST, 0).found();
    LeaseTimeToLiveResponse.Builder fixed =
        LeaseTimeToLiveResponse.newBuilder().setHeader(header).setID(id);
    if (lease == null) {
      return StreamedMessage.of(fixed.setTTL(-1).build());
    }
    fixed
        .setTTL(LeaseService.seconds(Math.max(1, lease.remainingMillis() - idleMillis)))
        .setGrantedTTL(LeaseService.seconds(lease.ttlMillis()));
    StreamedMessage response = StreamedMessage.of(fixed.build());
    Iterable<byte[]> keys = pages(last -> readableKeys(id, last == null ? FIRST : last));
    return withKeys
        ? response.with(LeaseTimeToLiveResponse.KEYS_FIELD_NUMBER, keys, Element.Bytes::new)
        : response;
  }

  StreamedMessage leases() {
    Iterable<Query.OpenLease> leases = pages(last -> leasesAfter(last == null ? 0 : last.id()));
    return StreamedMessage.of(LeaseLeasesResponse.newBuilder().setHeader(header).build())
        .with(
            LeaseLeasesResponse.LEASES_FIELD_NUMBER,
            leases,
            lease -> StreamedMessage.of(LeaseStatus.newBuilder().setID(lease.id()).build()));
  }

  /**
   * Reads a page of leases. As in etcd, a user may list leases only if the user may read all keys
   * attached to them.
   */
  private List<Query.OpenLease> leasesAfter(long id) {
    List<Query.OpenLease> page =
        ((Query.LeasesAnswer) view.read(new Query.ListLeases(id, PAGE))).leases();
    for (Query.OpenLease lease : page) {
      NotPermittedException.require(
          view.access().authorizeAll(client, view.expiring().keys(lease.id()), false));
    }
    return page;
  }

  /**
   * Reads a page of a lease's keys. Returns the index's copies of the keys, because a response
   * keeps its page while it waits, and no budget counts that memory.
   */
  List<byte[]> readableKeys(long id, byte[] after) {
    List<byte[]> keys = lease(id, after, PAGE).keys();
    for (byte[] key : keys) {
      NotPermittedException.require(view.access().authorize(client, KeyRange.of(key), false));
    }
    return keys.stream().map(key -> requireNonNull(view.keys().get(key)).key()).toList();
  }

  private Query.LeaseAnswer lease(long id, byte[] after, int limit) {
    return (Query.LeaseAnswer) view.read(new Query.GetLease(id, after, limit));
  }

  /**
   * Iterates over the items of all pages.
   *
   * @param pageAfter returns the page that follows the given item, or the first page if the item is
   *     null; an empty page marks the end
   */
  private static <E> Iterable<E> pages(Function<E, List<E>> pageAfter) {
    return () ->
        new Iterator<>() {
          private List<E> page = pageAfter.apply(null);
          private int next;

          @Override
          public boolean hasNext() {
            if (next > 0 && next == page.size()) {
              page = pageAfter.apply(page.get(next - 1));
              next = 0;
            }
            return next < page.size();
          }

          @Override
          public E next() {
            if (!hasNext()) {
              throw new NoSuchElementException();
            }
            return page.get(next++);
          }
        };
  }
}
