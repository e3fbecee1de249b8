package synod.page;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The accepted, chosen and applied events of the latest slots with clients' writes, for a reader
 * that arrives later. Internal slots never displace them. Not thread-safe.
 *
 * @param <T> an item that holds an event
 */
final class RecentWrites<T> {
  /** As many slots as the page's log shows. */
  static final int SLOTS = 40;

  /** Maximum length of each queue, which is enough for the events of nine nodes. */
  private static final int MAX_EVENTS = 1000;

  private final Function<T, StreamEvent> eventOf;
  private final NavigableSet<Long> slots = new TreeSet<>();

  /** The latest events of any slot, because a later event may reveal that it holds a write. */
  private final Deque<T> latest = new ArrayDeque<>();

  /** The events of writes that have left {@link #latest}. */
  private final Deque<T> older = new ArrayDeque<>();

  RecentWrites(Function<T, StreamEvent> eventOf) {
    this.eventOf = eventOf;
  }

  void add(T item) {
    StreamEvent event = eventOf.apply(item);
    if (event.from() == 0) {
      return;
    }
    if (EventJson.namesWrites(event) && slots.add(event.from()) && slots.size() > SLOTS) {
      slots.pollFirst();
    }
    // Commands contain values, which must not stay readable long after their deletion.
    if (!event.kind().equals("commands")) {
      latest.addLast(item);
    }
    if (latest.size() > MAX_EVENTS) {
      T oldest = latest.removeFirst();
      if (isOfWrite(oldest)) {
        older.addLast(oldest);
      }
    }
    if (older.size() > MAX_EVENTS) {
      older.removeFirst();
    }
  }

  /** Returns the items in the order in which they were added. */
  Stream<T> stream() {
    return Stream.concat(older.stream(), latest.stream()).filter(this::isOfWrite);
  }

  private boolean isOfWrite(T item) {
    StreamEvent event = eventOf.apply(item);
    Long slot = slots.ceiling(event.from());
    return slot != null && slot <= event.upTo();
  }
}
