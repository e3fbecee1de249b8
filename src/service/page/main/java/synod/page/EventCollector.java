package synod.page;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import synod.node.health.NodeEvent;
import synod.node.health.NodeEvents;
import synod.paxos.ProtocolEvent;
import synod.paxos.Role;

/**
 * Collects this node's events for readers. Rare events are kept even while there are no readers,
 * and are sent first to a new reader. On a verbose node, so are the events of the latest writes.
 * Per-slot events are all counted, but only a sample is sent when there are many. The node's actors
 * call this class on their own threads, and are delayed only by an append to a bounded queue.
 */
final class EventCollector implements AutoCloseable {
  /**
   * If at most this many slots occur between two calls to {@link #drain}, all of them are reported.
   * This rate is low enough for a person to follow.
   */
  private static final int FEW_SLOTS = 12;

  /**
   * Approximate number of slots to report per call of {@link #drain} when there are more than
   * {@link #FEW_SLOTS}.
   */
  private static final int SAMPLED_SLOTS = 2;

  /** Maximum number of pending events. Further events are only counted. */
  private static final int MAX_PENDING = 300;

  /** Maximum size of the pending events, which keeps a report well below LiveView.MAX_BYTES. */
  private static final int MAX_PENDING_BYTES = 64 << 10;

  private static final int RARE_KEPT = 100;

  /** Upper bound on the sampling interval: a power of two far above the slot rate of any store. */
  private static final long MAX_SAMPLING = 1 << 20;

  private final RecentLoad load = new RecentLoad(System::currentTimeMillis);
  private final LongAdder flushes = new LongAdder();
  private final Deque<StreamEvent> pending = new ArrayDeque<>();
  private int pendingBytes;
  private final Deque<StreamEvent> rare = new ArrayDeque<>();
  private final RecentWrites<StreamEvent> writes = new RecentWrites<>(event -> event);
  private final BooleanSupplier keepsWrites;
  private final NodeEvents events;
  private final Runnable stopListening;
  private volatile boolean watched;
  private volatile boolean hasLocalWatchers;
  private long number;

  /** This node's election while it leads, which is kept however many events follow it. */
  private @Nullable StreamEvent election;

  /** The numbers of accepted, chosen and applied slots since the last {@code drain()}. */
  private long[] slotsNow = new long[3];

  /** The numbers of accepted, chosen and applied slots since the last {@code rates()}. */
  private final long[] slots = new long[3];

  private long leftOut;

  /**
   * Only slots divisible by this number are reported. The number is a power of two, so that nodes
   * with different sampling rates still report some of the same slots.
   */
  private long sampling = 1;

  EventCollector(NodeEvents events, BooleanSupplier keepsWrites) {
    this.keepsWrites = keepsWrites;
    this.events = events;
    stopListening = events.listen(this::take);
  }

  void watched(boolean anywhere, boolean here) {
    hasLocalWatchers = here;
    events.wantEntries(here);
    if (watched != anywhere) {
      synchronized (this) {
        watched = anywhere;
        pending.clear();
        pendingBytes = 0;
        slotsNow = new long[3];
        leftOut = 0;
        sampling = 1;
      }
    }
  }

  RecentLoad load() {
    return load;
  }

  /** Removes and returns the events since the last call. */
  synchronized List<StreamEvent> drain() {
    List<StreamEvent> all = new ArrayList<>(pending);
    pending.clear();
    pendingBytes = 0;
    long most = Math.max(slotsNow[0], Math.max(slotsNow[1], slotsNow[2]));
    sampling = 1;
    while (most > FEW_SLOTS && most / sampling > SAMPLED_SLOTS && sampling < MAX_SAMPLING) {
      sampling *= 2;
    }
    for (int i = 0; i < slots.length; i++) {
      slots[i] += slotsNow[i];
    }
    slotsNow = new long[3];
    return all;
  }

  /** Returns the latest kept events that fit into the given size, oldest first. */
  synchronized List<StreamEvent> past(int maxBytes) {
    List<StreamEvent> all =
        Stream.of(Stream.ofNullable(election), rare.stream(), writes.stream())
            .flatMap(kept -> kept)
            .distinct()
            .sorted(Comparator.comparingLong(StreamEvent::number))
            .toList();
    int bytes = all.stream().mapToInt(StreamEvent::bytes).sum();
    int first = 0;
    while (bytes > maxBytes && first < all.size()) {
      bytes -= all.get(first++).bytes();
    }
    return all.subList(first, all.size());
  }

  /**
   * Returns an event with the counts accumulated since the last call.
   *
   * @param millis time since the last call
   */
  synchronized StreamEvent rates(String node, long millis) {
    ObjectNode json = EventJson.head("rates", node).put("millis", millis);
    json.put("accepted", slots[0]).put("chosen", slots[1]).put("applied", slots[2]);
    json.put("sampleInterval", sampling)
        .put("leftOut", leftOut)
        .put("flushes", flushes.sumThenReset());
    Arrays.fill(slots, 0);
    leftOut = 0;
    return StreamEvent.of(json);
  }

  @Override
  public void close() {
    stopListening.run();
  }

  private void take(NodeEvent event) {
    if (event instanceof NodeEvent.Protocol step) {
      takeStep(step);
    } else if (event instanceof NodeEvent.LogFlushed) {
      if (watched) {
        flushes.increment();
      }
    } else if (event instanceof NodeEvent.EntriesApplied applied) {
      takeEntries(applied);
    } else if (!(event instanceof NodeEvent.Tally)) {
      add(event);
    }
  }

  private void takeStep(NodeEvent.Protocol step) {
    ProtocolEvent event = step.event();
    boolean isWanted = watched || keepsWrites.getAsBoolean();
    if (event instanceof ProtocolEvent.EntryAccepted accepted) {
      if (isWanted) {
        addSlots(0, step, accepted.entry().slot(), accepted.entry().slot());
      }
    } else if (event instanceof ProtocolEvent.SlotChosen slot) {
      load.slotChosen();
      if (isWanted) {
        addSlots(1, step, slot.slot(), slot.slot());
      }
    } else if (event instanceof ProtocolEvent.SlotsApplied applied) {
      if (isWanted) {
        addSlots(2, step, applied.from(), applied.upTo());
      }
    } else if (!(event instanceof ProtocolEvent.MessagesRetransmitted
        || event instanceof ProtocolEvent.VotesCounted)) {
      add(step);
    }
  }

  private void takeEntries(NodeEvent.EntriesApplied applied) {
    long slot = applied.from();
    for (byte[] entry : applied.entries()) {
      boolean isReported = hasLocalWatchers && isSampled(slot, slot);
      if (isReported || keepsWrites.getAsBoolean()) {
        addOfSlot(EventJson.commands(applied.node(), nextNumber(), slot, entry), isReported);
      }
      slot++;
    }
  }

  private synchronized void addSlots(int kind, NodeEvent event, long from, long upTo) {
    slotsNow[kind] += upTo - from + 1;
    boolean isReported = isSampled(from, upTo);
    if (isReported || keepsWrites.getAsBoolean()) {
      addOfSlot(requireNonNull(EventJson.of(event, ++number)), isReported);
    }
    if (!isReported) {
      leftOut++;
    }
  }

  private synchronized void addOfSlot(StreamEvent event, boolean isReported) {
    if (keepsWrites.getAsBoolean()) {
      writes.add(event);
    }
    if (isReported) {
      append(event);
    }
  }

  /** Whether any slot in the given range is divisible by {@link #sampling}. */
  private synchronized boolean isSampled(long from, long upTo) {
    return upTo / sampling > (from - 1) / sampling;
  }

  private synchronized long nextNumber() {
    return ++number;
  }

  private synchronized void add(NodeEvent event) {
    StreamEvent added = EventJson.of(event, ++number);
    if (added == null) {
      return;
    }
    if (added.kind().equals("elected")) {
      election = added;
    } else if (added.kind().equals("stepped-down")
        || (event instanceof NodeEvent.RoleChange change && change.role() == Role.PROPOSER)) {
      election = null;
    }
    if (added.isRare()) {
      rare.addLast(added);
    }
    if (rare.size() > RARE_KEPT) {
      rare.removeFirst();
    }
    append(added);
  }

  private synchronized void append(StreamEvent event) {
    if (!watched) {
      return;
    }
    int bytes = event.bytes();
    if (pending.size() < MAX_PENDING && pendingBytes + bytes <= MAX_PENDING_BYTES) {
      pending.addLast(event);
      pendingBytes += bytes;
    } else {
      leftOut++;
    }
  }
}
