package synod.paxos.acceptor;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import synod.paxos.Entry;

/**
 * Everything that an acceptor has accepted: the entries in its log, overlaid with the entries that
 * are still being written.
 */
final class LogOverlay {
  private final AcceptorLog log;

  /** The entries not yet known to be durable. Each overrides the log's entry at its slot. */
  private final TreeMap<Long, Entry> pending = new TreeMap<>();

  private final Deque<PendingWrite> pendingWrites = new ArrayDeque<>();

  /** An upper bound on the slots of all accepted entries. */
  private long lastSlot;

  private record PendingWrite(long id, Entry entry) {}

  /**
   * The entries for one part of a promise.
   *
   * @param next the slot at which the next part begins; 0 if this is the last part
   */
  record Part(List<Entry> entries, long next) {}

  LogOverlay(AcceptorLog log, long lastSlot) {
    this.log = log;
    this.lastSlot = lastSlot;
  }

  long lastSlot() {
    return lastSlot;
  }

  /** Adds an entry that will become durable when the write with the given ID completes. */
  void add(long id, Entry entry) {
    lastSlot = Math.max(lastSlot, entry.slot());
    pending.put(entry.slot(), entry);
    pendingWrites.add(new PendingWrite(id, entry));
  }

  /** Records that all writes up to the given ID are durable. */
  void persisted(long id) {
    while (!pendingWrites.isEmpty() && pendingWrites.peek().id() <= id) {
      Entry durable = pendingWrites.remove().entry();
      pending.remove(durable.slot(), durable);
    }
  }

  Optional<Entry> at(long slot) {
    return mustReadLog(slot) ? log.entry(slot) : Optional.ofNullable(pending.get(slot));
  }

  /** Whether {@link #at} has to read the log for the given slot. */
  boolean mustReadLog(long slot) {
    return slot <= lastSlot && !pending.containsKey(slot);
  }

  /**
   * Reads untrimmed entries, starting at the given slot, until the total size of their values
   * reaches {@code maxBytes}.
   */
  Part read(long from, long trimmedBelow, int maxBytes) {
    List<Entry> durable = log.entries(from, maxBytes);
    long lastRead = durable.isEmpty() ? 0 : durable.get(durable.size() - 1).slot();
    boolean whole = durable.isEmpty() || lastRead >= log.lastSlot();
    TreeMap<Long, Entry> part = new TreeMap<>();
    durable.forEach(entry -> part.put(entry.slot(), entry));
    part.putAll(whole ? pending.tailMap(from, true) : pending.subMap(from, true, lastRead, true));
    List<Entry> reported = new ArrayList<>();
    long next = whole ? 0 : lastRead + 1;
    long bytes = 0;
    for (Entry entry : part.tailMap(trimmedBelow, true).values()) {
      if (bytes >= maxBytes) {
        next = entry.slot(); // Many entries may be pending if the disk is stalled.
        break;
      }
      reported.add(entry);
      bytes += entry.value().length;
    }
    return new Part(reported, next);
  }
}
