package synod.storage.log;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import synod.paxos.Ballot;
import synod.paxos.DurableRecord;
import synod.paxos.Entry;
import synod.paxos.learner.ChosenLog;
import synod.paxos.learner.ChosenRange;

/**
 * The learner's part of a node's log: it records which values are chosen. If the acceptor has
 * already written a value, only a reference is recorded; any other value is written in full as a
 * learned value. These records are added to the next write of another role, so they normally cost
 * no write of their own. Values are read from memory until their records are durable.
 *
 * <p>Invariant: a record refers to an accepted entry only if that entry was queued before the
 * record, with a ballot at least as high as the chosen entry's ballot. The log keeps a prefix of
 * the queued writes, so a crash can lose chosen records, but cannot leave a record that refers to
 * the wrong value.
 *
 * <p>This object belongs to the process, not to a role, so it is unaffected when a role stops.
 * Thread-safe. Only {@link #values} and {@link #replay} block.
 */
public final class WalAppender implements ChosenLog {
  /** The total size of learned values that triggers a write without waiting for another role. */
  static final int WRITE_BYTES = 1 << 20;

  /** Estimated heap size of an entry, without its value. */
  private static final int ENTRY_BYTES = 96;

  /**
   * Maximum size of {@link #accepted}, which would otherwise keep growing while the learner is
   * down. If an evicted entry is later chosen, its value is written to the log again.
   */
  private static final int MAX_ACCEPTED = 1 << 14;

  /** The total size of in-memory values at which the learner has to wait for the disk. */
  private final int backlogBytes;

  private final ChosenLog stored;
  private final BiConsumer<List<DurableRecord>, Runnable> writer;

  /**
   * The ballots of the untrimmed accepted entries, queued or durable, in slots after {@link
   * #queued}.
   */
  private final TreeMap<Long, Ballot> accepted = new TreeMap<>();

  /** The chosen entries at the end of {@link #range} whose records are not durable yet. */
  private final TreeMap<Long, Entry> tail = new TreeMap<>();

  private long tailBytes;
  private ChosenRange range;

  /** The last slot whose record has been passed to the writer. */
  private long queued;

  /**
   * The total size of the values after slot {@link #queued} that must be written in full, because
   * the acceptor had no matching entry when they were appended.
   */
  private long learnedBytes;

  /** The last slot of {@link #range} at the previous {@link #tick}. */
  private long upToAtTick;

  private boolean failed;

  /** The acceptor's trim point, queued or durable. */
  private long trimmedBelow;

  /** The slot below which values are released as soon as the acceptor has trimmed them. */
  private long releasableBelow;

  /**
   * @param range the slots that {@code stored} holds
   * @param trimmedBelow the acceptor's durable trim point
   * @param bufferBytes see {@link synod.paxos.PaxosSettings#bufferBytes}
   * @param stored reads the durable records
   * @param writer queues an atomic write after all earlier ones, and runs the callback once it is
   *     durable; must not block
   */
  public WalAppender(
      ChosenRange range,
      long trimmedBelow,
      int bufferBytes,
      ChosenLog stored,
      BiConsumer<List<DurableRecord>, Runnable> writer) {
    this.range = range;
    this.trimmedBelow = trimmedBelow;
    this.backlogBytes = bufferBytes / 2;
    this.stored = stored;
    this.writer = writer;
    this.queued = range.upTo();
  }

  /** Queues the records of another role, together with the chosen records that are waiting. */
  public synchronized void write(List<DurableRecord> records, Runnable onDurable) {
    enqueue(records, onDurable);
    for (DurableRecord record : records) {
      if (record instanceof DurableRecord.Trimmed trimmed) {
        trimmedBelow = trimmed.below();
        releaseTrimmed();
      }
    }
  }

  private void releaseTrimmed() {
    release(Math.min(Math.min(trimmedBelow, releasableBelow), range.upTo() + 1), false);
  }

  /**
   * Reports that the learner no longer needs the values below a slot. A node that votes keeps them
   * until its acceptor has trimmed them, so that a peer that lags can fetch these values instead of
   * a whole snapshot.
   *
   * @param below at most one more than the last slot that is durable in the learner's state
   * @param votes whether this node's acceptor may have a vote. If not, its votes are deleted too
   */
  public synchronized void releaseApplied(long below, boolean votes) {
    if (votes) {
      releasableBelow = Math.max(releasableBelow, below);
      releaseTrimmed();
    } else {
      release(below, true);
    }
  }

  private void enqueue(List<DurableRecord> records, Runnable onDurable) {
    for (DurableRecord record : records) {
      if (record instanceof DurableRecord.Accepted vote && vote.entry().slot() > queued) {
        accepted.put(vote.entry().slot(), vote.entry().ballot());
        if (accepted.size() > MAX_ACCEPTED) {
          accepted.pollFirstEntry();
        }
      } else if (record instanceof DurableRecord.Trimmed trimmed) {
        accepted.headMap(trimmed.below()).clear(); // the trimmed entries' files may now be deleted
      }
    }
    if (queued == range.upTo()) {
      writer.accept(records, onDurable);
      return;
    }
    List<DurableRecord> all = new ArrayList<>(records);
    all.addAll(waitingRecords());
    long upTo = range.upTo();
    queued = upTo;
    learnedBytes = 0;
    accepted.headMap(upTo, true).clear();
    writer.accept(
        all,
        () -> {
          dropBelow(upTo + 1);
          onDurable.run();
        });
  }

  private List<DurableRecord> waitingRecords() {
    List<DurableRecord> records = new ArrayList<>();
    for (Entry entry : tail.tailMap(queued, false).values()) {
      int last = records.size() - 1;
      if (!isAccepted(entry)) {
        records.add(new DurableRecord.Learned(entry.slot(), entry.value()));
      } else if (last >= 0 && records.get(last) instanceof DurableRecord.Chosen run) {
        records.set(last, new DurableRecord.Chosen(run.from(), entry.slot()));
      } else {
        records.add(new DurableRecord.Chosen(entry.slot(), entry.slot()));
      }
    }
    return records;
  }

  /** Whether the acceptor's entry for this slot is certain to hold the chosen value. */
  private boolean isAccepted(Entry chosen) {
    Ballot held = accepted.get(chosen.slot());
    return held != null && !chosen.ballot().equals(Ballot.NONE) && !held.isBelow(chosen.ballot());
  }

  /**
   * Records values as chosen. Slots that are already recorded are ignored.
   *
   * @param entries as in {@link synod.paxos.Effect.RecordChosen}. They may follow a gap only if the
   *     learner's state durably holds all earlier slots.
   */
  public synchronized void append(List<Entry> entries) {
    for (Entry entry : entries) {
      if (entry.slot() > range.upTo() && !failed) {
        range = range.with(entry.slot(), entry.slot());
        tail.put(entry.slot(), entry);
        tailBytes += size(entry);
        learnedBytes += isAccepted(entry) ? 0 : size(entry);
        dropBelow(range.from());
        if (learnedBytes >= WRITE_BYTES) {
          flush(); // A write is read back as a whole, so it must not contain a long run.
        }
      }
    }
    if (isBacklogged()) {
      flush();
    }
  }

  /**
   * Records that the learner's state durably holds the slots up to the given one, if they reach
   * beyond the log, as after the installation of a snapshot. The acceptor must know of these slots.
   */
  public synchronized void skipTo(long applied) {
    if (applied > range.upTo() && !failed) {
      release(applied + 1, false);
    }
  }

  /**
   * Releases the values below a slot, so that they can be deleted.
   *
   * @param below at most one more than the last slot that is durable in the learner's state, unless
   *     the log has been {@linkplain #abandon abandoned}
   * @param votesToo whether this node's acceptor has no vote, and therefore never trims its entries
   */
  public synchronized void release(long below, boolean votesToo) {
    if (below > range.from()) {
      DurableRecord trimmed = new DurableRecord.ChosenTrimmed(below, votesToo);
      range = range.after(trimmed);
      dropBelow(below);
      write(List.of(trimmed), () -> {});
    }
  }

  /**
   * Reports that the learner has failed permanently. From now on, values are released as soon as
   * the acceptor trims them; otherwise the log would grow for as long as the acceptor votes. Other
   * learners hold those slots durably, and this node's next learner fetches any slots that its
   * state lacks.
   */
  public synchronized void abandon() {
    releasableBelow = Long.MAX_VALUE;
  }

  /**
   * Writes the records that have been pending since the previous call. Must be called periodically
   * while the log {@link #hasPending}.
   */
  public synchronized void tick() {
    if (queued < upToAtTick) {
      flush();
    }
    upToAtTick = range.upTo();
  }

  /** Whether records of chosen slots wait for a write. */
  public synchronized boolean hasPending() {
    return queued < range.upTo();
  }

  /** Passes the pending records to the writer immediately. */
  public synchronized void flush() {
    if (hasPending()) {
      write(List.of(), () -> {});
    }
  }

  /**
   * Reports that the log can no longer be written. The learner continues without recording values,
   * so the log will have a gap after the next start.
   */
  public synchronized void writesFailed() {
    failed = true;
    queued = range.upTo();
  }

  /** The slots that can be read, whether or not their records are durable. */
  public synchronized ChosenRange range() {
    return range;
  }

  @Override
  public synchronized boolean isBacklogged() {
    return tailBytes >= backlogBytes && !failed;
  }

  @Override
  public List<byte[]> values(long from, int maxBytes) {
    synchronized (this) {
      if (!range.covers(from, from)) {
        return List.of();
      } else if (tail.containsKey(from)) {
        return valuesInMemory(from, maxBytes);
      }
    }
    return stored.values(from, maxBytes);
  }

  private List<byte[]> valuesInMemory(long from, int maxBytes) {
    List<byte[]> values = new ArrayList<>();
    long bytes = 0;
    for (Entry entry : tail.tailMap(from).values()) {
      values.add(entry.value());
      bytes += entry.value().length + VALUE_OVERHEAD;
      if (bytes >= maxBytes) {
        break;
      }
    }
    return values;
  }

  private synchronized void dropBelow(long slot) {
    while (!tail.isEmpty() && tail.firstKey() < slot) {
      tailBytes -= size(tail.pollFirstEntry().getValue());
    }
  }

  private static long size(Entry entry) {
    return entry.value().length + ENTRY_BYTES;
  }
}
