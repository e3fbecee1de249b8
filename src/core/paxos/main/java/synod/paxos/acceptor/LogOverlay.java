package synod.paxos.acceptor;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import synod.paxos.DurableRecord;
import synod.paxos.Entry;
import synod.paxos.Message.VoteReport;
import synod.paxos.simple.Acceptor;

/**
 * Everything that an acceptor has accepted: the entries in its log, overlaid with the entries that
 * are still being written.
 */
final class LogOverlay implements Acceptor.Votes {
  private final AcceptorLog log;
  private final int partBytes;

  /** The entries not yet known to be durable. Each overrides the log's entry at its slot. */
  private final TreeMap<Long, Entry> pending = new TreeMap<>();

  private final Deque<PendingWrite> pendingWrites = new ArrayDeque<>();

  /** An upper bound on the slots of all accepted entries. */
  private long lastSlot;

  /**
   * The trim point. Invariant: never decreases, and is at least the durable trim point. Every slot
   * below it is chosen, even if a crash loses a trim that is still being written.
   */
  private long trimmedBelow;

  private record PendingWrite(long id, Entry entry) {}

  LogOverlay(AcceptorLog log, int partBytes) {
    this.log = log;
    this.partBytes = partBytes;
    this.trimmedBelow = log.trimmedBelow();
    this.lastSlot = Math.max(log.lastSlot(), trimmedBelow - 1);
  }

  long lastSlot() {
    return lastSlot;
  }

  long trimmedBelow() {
    return trimmedBelow;
  }

  void trim(long below) {
    trimmedBelow = below;
  }

  @Override
  public void put(Entry vote) {
    lastSlot = Math.max(lastSlot, vote.slot());
    pending.put(vote.slot(), vote);
  }

  /** Notes the write that will make these records durable. */
  void writing(long id, List<DurableRecord> records) {
    for (DurableRecord record : records) {
      if (record instanceof DurableRecord.Accepted accepted) {
        pendingWrites.add(new PendingWrite(id, accepted.entry()));
      }
    }
  }

  /** Records that all writes up to the given ID are durable. */
  void persisted(long id) {
    while (!pendingWrites.isEmpty() && pendingWrites.peek().id() <= id) {
      Entry durable = pendingWrites.remove().entry();
      pending.remove(durable.slot(), durable);
    }
  }

  @Override
  public Optional<Entry> at(long slot) {
    return mustReadLog(slot) ? log.entry(slot) : Optional.ofNullable(pending.get(slot));
  }

  /** Whether {@link #at} has to read the log for the given slot. */
  boolean mustReadLog(long slot) {
    return slot <= lastSlot && !pending.containsKey(slot);
  }

  /**
   * Reads untrimmed entries, starting at the given slot, until the total size of their values
   * reaches the size of a part. The report may include entries and a trim point that are still
   * being written, because it is sent only after they are durable.
   */
  @Override
  public VoteReport from(long from) {
    List<Entry> durable = log.entries(from, partBytes);
    long lastRead = durable.isEmpty() ? 0 : durable.get(durable.size() - 1).slot();
    boolean whole = durable.isEmpty() || lastRead >= log.lastSlot();
    TreeMap<Long, Entry> part = new TreeMap<>();
    durable.forEach(entry -> part.put(entry.slot(), entry));
    part.putAll(whole ? pending.tailMap(from, true) : pending.subMap(from, true, lastRead, true));
    List<Entry> reported = new ArrayList<>();
    long next = whole ? 0 : lastRead + 1;
    long bytes = 0;
    for (Entry entry : part.tailMap(trimmedBelow, true).values()) {
      if (bytes >= partBytes) {
        next = entry.slot(); // Many entries may be pending if the disk is stalled.
        break;
      }
      reported.add(entry);
      bytes += entry.value().length;
    }
    return new VoteReport(from, reported, next, trimmedBelow);
  }
}
