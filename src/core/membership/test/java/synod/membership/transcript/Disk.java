package synod.membership.transcript;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import synod.membership.NodeRecord;
import synod.model.bytes.ByteReader;
import synod.model.bytes.ByteWriter;
import synod.store.Epoch;
import synod.store.LeaderHistory;

/**
 * What survives a crash of a node. Immutable, so a reference is a copy.
 *
 * @param log the applied entries, beginning with slot 1
 */
record Disk(NodeRecord stored, List<Entry> log) {
  /**
   * @param author the leadership that has created the entry
   * @param isWrite whether the entry is a client's write, as opposed to a change of the members
   * @param epoch the epoch that is in force after the entry
   */
  record Entry(long author, boolean isWrite, Epoch epoch) {}

  static Disk of(NodeRecord stored) {
    return new Disk(stored, List.of());
  }

  long applied() {
    return log.size();
  }

  Epoch epoch() {
    return log.isEmpty() ? Epoch.FIRST : log.get(log.size() - 1).epoch();
  }

  /** Whether the other log continues this log. */
  boolean isBehind(Disk other) {
    return applied() < other.applied() && log.equals(other.log.subList(0, log.size()));
  }

  /** Stores a record as a node does, so that a field that the encoding loses is noticed. */
  Disk with(NodeRecord next) {
    NodeRecord decoded = NodeRecord.decode(next.encode()).withCopy(next.isCopy());
    return new Disk(decoded, log);
  }

  Disk withLogOf(Disk other) {
    return new Disk(stored, other.log);
  }

  Disk appended(Entry entry) {
    List<Entry> longer = new ArrayList<>(log);
    longer.add(entry);
    return new Disk(stored, List.copyOf(longer));
  }

  /** Only the state machine can extend a {@link LeaderHistory}, so this writes its encoding. */
  LeaderHistory history() {
    int lastWrite = slots().filter(slot -> entry(slot).isWrite()).max().orElse(0);
    List<Integer> runs =
        slots()
            .filter(slot -> slot == 1 || entry(slot).author() != entry(slot - 1).author())
            .boxed()
            .toList();
    ByteWriter to = new ByteWriter().varint(applied()).varint(lastWrite).varint(1);
    to.list(runs, (run, first) -> run.varint(entry(first).author()).varint(first).varint(0));
    return LeaderHistory.read(new ByteReader(to.toBytes()));
  }

  private IntStream slots() {
    return IntStream.rangeClosed(1, log.size());
  }

  private Entry entry(int slot) {
    return log.get(slot - 1);
  }
}
