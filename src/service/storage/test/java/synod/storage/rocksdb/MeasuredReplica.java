package synod.storage.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.List;
import synod.model.internal.Command;
import synod.model.internal.Result;
import synod.store.KvStateMachine;
import synod.store.log.AppliedCommand;
import synod.store.mvcc.MvccWriter;
import synod.testsupport.ForwardingStore;

/**
 * A state machine on RocksDB that measures the live heap while it applies an entry. Each sample
 * follows a full garbage collection. Samples are taken between calls to the store, at growing
 * intervals, and at the commit.
 */
final class MeasuredReplica {
  private static final long CONSTANT_BYTES = 6 << 20;

  /** A command of a few bytes becomes several objects when it is decoded, and has a result. */
  private static final int BYTES_PER_ENTRY_BYTE = 32;

  /**
   * The heap budget for results that are stored for retries. A real node derives it from its heap
   * size.
   */
  private static final long REPEATED_BYTES = 4 << 20;

  private final Path directory;
  private StateStorage state;
  private KvStateMachine machine;

  private boolean isMeasuring;
  private long calls;
  private long peak;

  MeasuredReplica(Path directory) {
    this.directory = directory;
    NativeLibrary.load(directory.getParent());
    open();
  }

  private void open() {
    machine = null;
    state = StateStorage.open(directory);
    machine = new KvStateMachine(new SamplingStore());
  }

  KvStateMachine machine() {
    return machine;
  }

  List<Result> apply(byte[] entry) {
    List<AppliedCommand> applied =
        machine.apply(machine.applied() + 1, List.of(entry), origin -> true, REPEATED_BYTES);
    if (machine.wantsWrite()) {
      machine.write();
    }
    return applied.stream().map(AppliedCommand::result).toList();
  }

  /**
   * Applies an entry up to its commit and checks the heap usage. Then restarts, checks that the
   * entry left no trace, and replays the entry.
   *
   * @param changedKeys how many keys the entry changes; the previous view retains their versions
   */
  List<Result> measure(String name, byte[] entry, long changedKeys) {
    state.flush();
    Command.ReportState report = machine.report();
    long before = liveBytes();
    calls = 0;
    peak = before;
    isMeasuring = true;
    assertThatThrownBy(() -> apply(entry)).as(name).hasMessage("crash");
    isMeasuring = false;
    state.close();
    open();
    assertThat(machine.report()).as(name).isEqualTo(report);
    long began = System.nanoTime();
    List<Result> results = apply(entry);
    System.out.printf(
        "%-32s entry %,9d B, heap before %,11d B, more %,11d B, %,6d ms%n",
        name, entry.length, before, peak - before, (System.nanoTime() - began) / 1_000_000);
    long index = changedKeys * MvccWriter.INDEX_OVERHEAD_BYTES;
    assertThat(peak - before)
        .as(name)
        .isLessThan(CONSTANT_BYTES + (long) BYTES_PER_ENTRY_BYTE * entry.length + index);
    return results;
  }

  static long liveBytes() {
    ManagementFactory.getMemoryMXBean().gc();
    return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
  }

  private void sample() {
    if (isMeasuring && Long.bitCount(++calls) == 1 && Long.numberOfTrailingZeros(calls) % 2 == 1) {
      peak = Math.max(peak, liveBytes());
    }
  }

  private final class SamplingStore extends ForwardingStore {
    SamplingStore() {
      super(state);
    }

    @Override
    public byte[] get(byte[] key) {
      sample();
      return super.get(key);
    }

    @Override
    public void stage(List<Change> changes) {
      sample();
      super.stage(changes);
    }

    @Override
    public void commit(List<Change> changes) {
      if (isMeasuring) {
        peak = Math.max(peak, liveBytes());
        super.stage(changes);
        throw new IllegalStateException("crash");
      }
      super.commit(changes);
    }
  }
}
