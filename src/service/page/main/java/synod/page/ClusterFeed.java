package synod.page;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The recent events of all nodes, in one numbered stream for any number of readers. Nothing is
 * queued per reader, so a slow reader costs nothing. Each reader takes the available events when it
 * is ready, and learns how many events it missed. Urgent events are delivered immediately. Other
 * events are delivered with the next urgent event, or after a delay. Thread-safe.
 */
final class ClusterFeed {
  private static final int KEPT = 4096;
  private static final int KEPT_BYTES = 2 << 20;
  private static final int RARE_KEPT = 400;

  /** Enough for the charts of nine nodes. */
  private static final int LOADS_KEPT = 9 * RecentLoad.SECONDS;

  /** Approximate maximum size of the events that a reader gets at a time. */
  private static final int CHUNK_BYTES = 32 << 10;

  /**
   * @param from the event number at which the next read starts
   * @param lost the number of events that were dropped before they were read
   */
  record Chunk(long from, long lost, List<Entry> events) {}

  /** An event with its number in the stream. */
  record Entry(long id, StreamEvent event) {}

  private record Waiting(
      long from, Predicate<StreamEvent> filter, CompletableFuture<Chunk> chunk, long since) {
    boolean hasWaited(long nanos) {
      return System.nanoTime() - since >= nanos;
    }
  }

  private final long paceNanos;
  private final Deque<Entry> entries = new ArrayDeque<>();

  /**
   * Rare events that are retained after being dropped from {@link #entries}. They are older than
   * all events in {@code entries}.
   */
  private final Deque<Entry> rare = new ArrayDeque<>();

  /** Load events, which are retained like {@link #rare} events but must not displace them. */
  private final Deque<Entry> loads = new ArrayDeque<>();

  private RecentWrites<Entry> writes = new RecentWrites<>(Entry::event);
  private final Map<String, Long> numbers = new HashMap<>();
  private final List<Waiting> waiting = new ArrayList<>();
  private String name = newName();
  private long bytes;
  private long next = 1;
  private boolean ended;

  /**
   * @param paceNanos minimum time between deliveries of events that aren't urgent
   */
  ClusterFeed(long paceNanos) {
    this.paceNanos = paceNanos;
  }

  /**
   * The stream's name, which distinguishes it from earlier streams and from other nodes' streams.
   */
  synchronized String name() {
    return name;
  }

  /**
   * Starts a new stream. Called when events were missed, so that the next events do not directly
   * follow the earlier ones.
   */
  synchronized void restart() {
    name = newName();
    entries.clear();
    rare.clear();
    loads.clear();
    writes = new RecentWrites<>(Entry::event);
    numbers.clear();
    bytes = 0;
    next = 1;
  }

  /**
   * Forgets a node's last event number, because a restarted node numbers its events from 1 again.
   */
  synchronized void forgetNumbers(String node) {
    numbers.remove(node);
  }

  synchronized void publish(List<StreamEvent> news) {
    List<StreamEvent> urgent = new ArrayList<>();
    for (StreamEvent event : news) {
      if (isNew(event)) {
        add(event);
        if (event.isUrgent()) {
          urgent.add(event);
        }
      }
    }
    answer(urgent);
  }

  /**
   * Delivers the available events to the readers for which the minimum delivery interval has
   * elapsed.
   */
  synchronized void answerDue() {
    answer(List.of());
  }

  private boolean isNew(StreamEvent event) {
    if (event.number() == 0) {
      return true;
    }
    Long last = numbers.get(event.node());
    if (last != null && event.number() <= last) {
      return false;
    }
    numbers.put(event.node(), event.number());
    return true;
  }

  private void add(StreamEvent event) {
    entries.addLast(new Entry(next++, event));
    writes.add(entries.getLast());
    bytes += event.bytes();
    while (entries.size() > KEPT || bytes > KEPT_BYTES) {
      Entry oldest = entries.removeFirst();
      bytes -= oldest.event.bytes();
      if (oldest.event.isRare()) {
        rare.addLast(oldest);
      } else if (oldest.event.kind().equals("load")) {
        loads.addLast(oldest);
      }
    }
    while (loads.size() > LOADS_KEPT) {
      loads.removeFirst();
    }
    while (rare.size() > RARE_KEPT) {
      rare.removeFirst();
    }
  }

  /**
   * Reads the matching events, starting at the given event number, and waits if there are none yet.
   * Returns an empty chunk if none arrive for a while.
   *
   * @return a future that completes with null once the stream has ended; a caller that stops
   *     waiting must complete the future itself
   */
  synchronized CompletionStage<Chunk> read(long from, Predicate<StreamEvent> filter) {
    CompletableFuture<Chunk> chunk = new CompletableFuture<>();
    if (ended) {
      chunk.complete(null);
      return chunk;
    }
    Chunk now = chunk(from, filter);
    if (now.events.isEmpty() && now.lost == 0) {
      waiting.removeIf(reader -> reader.chunk.isDone());
      waiting.add(new Waiting(now.from, filter, chunk, System.nanoTime()));
    } else {
      chunk.complete(now);
    }
    return chunk;
  }

  /** Delivers an empty chunk to the readers that have waited for the given time. */
  synchronized void release(long nanos) {
    waiting.removeIf(
        reader ->
            reader.hasWaited(nanos) && reader.chunk.complete(new Chunk(reader.from, 0, List.of())));
  }

  /** Ends the stream for all readers. */
  synchronized void end() {
    ended = true;
    waiting.forEach(reader -> reader.chunk.complete(null));
    waiting.clear();
  }

  private void answer(List<StreamEvent> urgent) {
    List<Waiting> all = new ArrayList<>(waiting);
    waiting.clear();
    for (Waiting reader : all) {
      if (!reader.hasWaited(paceNanos) && urgent.stream().noneMatch(reader.filter)) {
        waiting.add(reader);
        continue;
      }
      Chunk chunk = chunk(reader.from, reader.filter);
      if (chunk.events.isEmpty() && chunk.lost == 0) {
        waiting.add(new Waiting(chunk.from, reader.filter, reader.chunk, reader.since));
      } else {
        reader.chunk.complete(chunk);
      }
    }
  }

  private Chunk chunk(long from, Predicate<StreamEvent> filter) {
    List<Entry> events = new ArrayList<>();
    long oldest = entries.isEmpty() ? next : entries.peekFirst().id;
    long gone = Math.max(0, oldest - from);
    if (gone > 0) {
      List<Entry> retained =
          Stream.concat(Stream.concat(rare.stream(), loads.stream()), writes.stream())
              .filter(entry -> entry.id >= from && entry.id < oldest)
              .sorted(Comparator.comparingLong(Entry::id))
              .toList();
      gone -= retained.size();
      retained.stream().filter(entry -> filter.test(entry.event)).forEach(events::add);
    }
    // Search from the end of the queue, because readers are almost always nearly up to date.
    Deque<Entry> unread = new ArrayDeque<>();
    Iterator<Entry> backwards = entries.descendingIterator();
    for (long id = next - 1; id >= from && backwards.hasNext(); id--) {
      unread.addFirst(backwards.next());
    }
    int size = 0;
    while (!unread.isEmpty() && size <= CHUNK_BYTES) {
      Entry entry = unread.removeFirst();
      if (filter.test(entry.event)) {
        events.add(entry);
        size += entry.event.bytes();
      }
    }
    long upTo = unread.isEmpty() ? Math.max(from, next) : unread.getFirst().id;
    return new Chunk(upTo, gone, events);
  }

  private static String newName() {
    return UUID.randomUUID().toString().substring(0, 8);
  }
}
