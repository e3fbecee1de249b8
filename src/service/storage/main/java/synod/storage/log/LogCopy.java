package synod.storage.log;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import synod.paxos.DurableRecord;
import synod.paxos.Entry;

/**
 * Copies a log and converts its values. The copy repeats the original's records in their order, so
 * it has the same promise, round, votes, ballots and chosen slots.
 */
public final class LogCopy {
  /** Small writes are combined up to this size, because each write is synced. */
  private static final int WRITE_BYTES = 1 << 20;

  private final WriteAheadLog copy;
  private final UnaryOperator<byte[]> conversion;
  private final List<DurableRecord> pending = new ArrayList<>();
  private long pendingBytes;

  private LogCopy(WriteAheadLog copy, UnaryOperator<byte[]> conversion) {
    this.copy = copy;
    this.conversion = conversion;
  }

  /**
   * Creates a durable copy. Blocks.
   *
   * @param directory must not exist yet
   */
  public static void create(
      WriteAheadLog original, Path directory, UnaryOperator<byte[]> conversion) throws IOException {
    try (WriteAheadLog copy = WriteAheadLog.open(directory)) {
      copy.stateIsDurable(original.stateSlot());
      LogCopy copying = new LogCopy(copy, conversion);
      original.forEachWrite(copying::add);
      copying.write();
    }
    // Opening a log syncs its mark.
    WriteAheadLog.open(directory).close();
  }

  private void add(List<DurableRecord> write) {
    List<DurableRecord> records = write.stream().map(this::convert).toList();
    pending.addAll(records);
    pendingBytes += RecordCodec.size(RecordCodec.encode(records));
    if (pendingBytes >= WRITE_BYTES) {
      write();
    }
  }

  private DurableRecord convert(DurableRecord record) {
    if (record instanceof DurableRecord.Accepted accepted) {
      Entry entry = accepted.entry();
      return new DurableRecord.Accepted(
          new Entry(entry.slot(), entry.ballot(), conversion.apply(entry.value())));
    } else if (record instanceof DurableRecord.Learned learned) {
      return new DurableRecord.Learned(learned.slot(), conversion.apply(learned.value()));
    }
    return record;
  }

  private void write() {
    copy.write(List.copyOf(pending));
    pending.clear();
    pendingBytes = 0;
  }
}
