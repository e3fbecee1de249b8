package synod.paxos.acceptor;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.Entry;
import synod.paxos.learner.ChosenLog;
import synod.paxos.learner.ChosenRange;

/**
 * An in-memory log. Like a disk, it performs no validation. Each batch passed to {@link #write} is
 * stored atomically.
 */
public final class MemoryAcceptorLog implements AcceptorLog, ChosenLog {
  private final TreeMap<Long, Entry> entries = new TreeMap<>();
  private final TreeMap<Long, byte[]> learned = new TreeMap<>();
  private ChosenRange chosen = ChosenRange.NONE;
  private Ballot promised = Ballot.NONE;
  private long round;
  private long trimmedBelow = 1;
  private long discardedBelow = 1;

  /** Makes the records of one write durable. */
  public void write(List<DurableRecord> records) {
    for (DurableRecord record : records) {
      switch (record) {
        case DurableRecord.Promised raised -> promised = raised.ballot();
        case DurableRecord.Accepted accepted ->
            entries.put(accepted.entry().slot(), accepted.entry());
        case DurableRecord.Trimmed trimmed -> trimmedBelow = trimmed.below();
        case DurableRecord.ChosenTrimmed trimmed when trimmed.votesToo() -> {
          discardedBelow = Math.max(discardedBelow, trimmed.below());
          entries.headMap(discardedBelow).clear();
        }
        case DurableRecord.Learned value -> learned.put(value.slot(), value.value());
        case DurableRecord.Round used -> round = used.round();
        case DurableRecord.Chosen _, DurableRecord.ChosenTrimmed _ -> {}
      }
      chosen = chosen.after(record);
    }
    entries
        .headMap(chosen.isEmpty() ? trimmedBelow : Math.min(trimmedBelow, chosen.from()))
        .clear();
    learned.headMap(chosen.from()).clear();
  }

  /**
   * Returns a copy of the log's current contents, as a new process would open them. Its {@link
   * #discardedBelow} therefore starts again at 1.
   */
  public MemoryAcceptorLog copy() {
    MemoryAcceptorLog copy = new MemoryAcceptorLog();
    copy.entries.putAll(entries);
    copy.learned.putAll(learned);
    copy.chosen = chosen;
    copy.promised = promised;
    copy.round = round;
    copy.trimmedBelow = trimmedBelow;
    return copy;
  }

  /** The highest round that the node's proposer has used. */
  public long round() {
    return round;
  }

  @Override
  public Ballot promised() {
    return promised;
  }

  @Override
  public long trimmedBelow() {
    return trimmedBelow;
  }

  @Override
  public long discardedBelow() {
    return discardedBelow;
  }

  @Override
  public long lastSlot() {
    return entries.ceilingKey(trimmedBelow) == null ? 0 : entries.lastKey();
  }

  @Override
  public long chosenUpTo() {
    return chosen.upTo();
  }

  @Override
  public long learnedUpTo() {
    return chosen.learnedUpTo(learned.isEmpty() ? 0 : learned.lastKey());
  }

  @Override
  public Optional<Entry> entry(long slot) {
    return Optional.ofNullable(slot < trimmedBelow ? null : entries.get(slot));
  }

  @Override
  public List<Entry> entries(long from, int maxBytes) {
    List<Entry> part = new ArrayList<>();
    long bytes = 0;
    for (Entry entry : entries.tailMap(Math.max(from, trimmedBelow), true).values()) {
      part.add(entry);
      bytes += entry.value().length;
      if (bytes >= maxBytes) {
        break;
      }
    }
    return part;
  }

  /** The slots that are recorded as chosen. */
  public ChosenRange chosen() {
    return chosen;
  }

  @Override
  public List<byte[]> values(long from, int maxBytes) {
    List<byte[]> values = new ArrayList<>();
    long bytes = 0;
    for (long slot = from; chosen.covers(slot, slot) && bytes < Math.max(1, maxBytes); slot++) {
      byte[] value =
          learned.containsKey(slot) ? learned.get(slot) : requireNonNull(entries.get(slot)).value();
      values.add(value);
      bytes += value.length + VALUE_OVERHEAD;
    }
    return values;
  }
}
