package synod.api.etcd.watch;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;
import synod.access.read.Slices;
import synod.api.etcd.rpc.RpcResponder;
import synod.api.etcd.stream.Element;
import synod.api.etcd.stream.StreamedMessage;
import synod.etcd.messages.Event;
import synod.etcd.messages.WatchResponse;
import synod.store.mvcc.Change;
import synod.store.mvcc.ChangeCursor;
import synod.store.mvcc.KeyVersion;
import synod.store.mvcc.MvccView;

/**
 * The changes in a single revision that match one watch. The revision may be of any size, because
 * the changes are encoded in bounded memory, either as one response or as fragments. Used by one
 * reader thread at a time.
 */
final class LargeRevision implements Iterable<Change> {
  /** A batch is full once the metadata of its changes reaches this size. */
  private static final int BATCH_BYTES = 32 << 10;

  private final MvccView keys;
  private final ChangeIndexRange span;
  private final WatchFilter filter;

  /** All response fields except the events. */
  private final WatchResponse fields;

  /** Requires that the revision is stored and that at least one of its changes matches. */
  LargeRevision(MvccView keys, ChangeIndexRange span, WatchFilter filter, WatchResponse fields) {
    this.keys = keys;
    this.span = span;
    this.filter = filter;
    this.fields = fields;
  }

  /** Iterates in batches, so that no cursor stays open while the client reads. */
  @Override
  public Iterator<Change> iterator() {
    return new Iterator<>() {
      private final Deque<Change> batch = new ArrayDeque<>();
      private int position = span.first();
      private long batchBytes;
      private boolean hasScannedAll;

      @Override
      public boolean hasNext() {
        if (batch.isEmpty() && !hasScannedAll) {
          batchBytes = 0;
          try (ChangeCursor cursor = keys.changes(span.revision(), position)) {
            while (!hasScannedAll && batchBytes < BATCH_BYTES) {
              take(cursor.next());
            }
          }
        }
        return !batch.isEmpty();
      }

      private void take(@Nullable Change change) {
        if (change == null || span.endsBefore(change.version())) {
          hasScannedAll = true;
        } else {
          position = change.version().position() + 1;
          if (filter.need(change.version()) != LoadedChange.Need.NOTHING) {
            batch.add(change);
            batchBytes += new LoadedChange(change, LoadedChange.Need.NOTHING).bytes();
          }
        }
      }

      @Override
      public Change next() {
        if (!hasNext()) {
          throw new NoSuchElementException();
        }
        return batch.remove();
      }
    };
  }

  /** Encodes all events as a single response. */
  Slices<byte[]> asOneResponse(RpcResponder.Encoding encoding) {
    return StreamedMessage.of(fields)
        .with(WatchResponse.EVENTS_FIELD_NUMBER, this, this::event)
        .slices(encoding);
  }

  private StreamedMessage event(Change change) {
    KeyVersion version = change.version();
    StreamedMessage event =
        version.isDeleted()
            ? StreamedMessage.of(LoadedChange.deletion(version))
            : StreamedMessage.of(Event.getDefaultInstance())
                .with(Event.KV_FIELD_NUMBER, new Element.Stored(keys, version, true));
    return filter.previous() && change.previous() != null
        ? event.with(Event.PREV_KV_FIELD_NUMBER, new Element.Stored(keys, change.previous(), true))
        : event;
  }

  /**
   * Returns one response per slice. All responses but the last are marked as fragments.
   *
   * @param memoryFor see {@link RpcResponder#memoryFor}
   */
  Slices<WatchResponse> asFragments(LongUnaryOperator memoryFor) {
    Iterator<Change> changes = iterator();
    List<LoadedChange> planned = new ArrayList<>();
    return new Slices<>() {
      @Override
      public long plan() {
        long bytes = 0;
        while (bytes < TARGET_BYTES && planned.size() < MAX_ENTRIES && changes.hasNext()) {
          LoadedChange change = new LoadedChange(changes.next(), filter.need());
          planned.add(change);
          bytes += change.bytes();
        }
        return memoryFor.applyAsLong(bytes);
      }

      @Override
      public boolean isLast() {
        return !changes.hasNext();
      }

      @Override
      public WatchResponse read() {
        WatchResponse.Builder fragment = fields.toBuilder().setFragment(!isLast());
        for (LoadedChange change : planned) {
          change.load(keys);
          fragment.addEvents(requireNonNull(change.event(filter.need())));
        }
        planned.clear();
        return fragment.build();
      }
    };
  }
}
