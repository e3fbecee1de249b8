package synod.api.etcd.watch;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import synod.api.etcd.rpc.CommonFields;
import synod.etcd.messages.Event;
import synod.etcd.messages.ResponseHeader;
import synod.etcd.messages.WatchResponse;

/**
 * An ordered list of events for the watches that share a filter. The list contains either all of a
 * revision's matching events or none of them.
 */
final class EventBatch {
  /** The minimum heap size of an event. */
  private static final int OVERHEAD_BYTES = 100;

  private final List<Event> list = new ArrayList<>();
  private long bytes;

  /**
   * The events grouped by revision. Computed when the events are first sent; no events are added
   * after that.
   */
  private @Nullable List<EventBatch> byRevision;

  private @Nullable CommonFields<WatchResponse> answer;

  void add(Event event) {
    list.add(event);
    bytes += size(event);
  }

  /** Splits the events into one group per revision. */
  List<EventBatch> byRevision() {
    if (byRevision == null) {
      byRevision = firstRevision() == lastRevision() ? List.of(this) : split();
    }
    return byRevision;
  }

  private List<EventBatch> split() {
    List<EventBatch> parts = new ArrayList<>();
    EventBatch part = null;
    for (Event event : list) {
      if (part == null || part.lastRevision() != event.getKv().getModRevision()) {
        part = new EventBatch();
        parts.add(part);
      }
      part.add(event);
    }
    return parts;
  }

  /**
   * A response with these events, complete except for the watch ID. Requires at least one event.
   *
   * @param headers builds the header for a revision; must be the same for all calls
   */
  CommonFields<WatchResponse> asAnswer(LongFunction<ResponseHeader> headers) {
    if (answer == null) {
      ResponseHeader header = headers.apply(lastRevision());
      answer =
          new CommonFields<>(
              WatchResponse.newBuilder().setHeader(header).addAllEvents(list).build());
    }
    return answer;
  }

  /** Returns the events at or after the given revision. Requires at least one event. */
  EventBatch from(long revision) {
    if (revision <= firstRevision()) {
      return this;
    }
    EventBatch later = new EventBatch();
    if (revision <= lastRevision()) {
      list.stream().filter(event -> event.getKv().getModRevision() >= revision).forEach(later::add);
    }
    return later;
  }

  /** The revision of the first event. Requires at least one event. */
  long firstRevision() {
    return list.get(0).getKv().getModRevision();
  }

  /** The revision of the last event. Requires at least one event. */
  long lastRevision() {
    return list.get(list.size() - 1).getKv().getModRevision();
  }

  private static long size(Event event) {
    return OVERHEAD_BYTES + event.getSerializedSize();
  }

  List<Event> list() {
    return list;
  }

  boolean isEmpty() {
    return list.isEmpty();
  }

  long bytes() {
    return bytes;
  }
}
