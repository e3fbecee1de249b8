package synod.simulation.node;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import synod.paxos.Snapshot;
import synod.simulation.base.Swarm;
import synod.storage.snapshot.MemorySnapshotStore;
import synod.store.KvStateMachine;
import synod.store.backend.MemoryStore;

/**
 * The snapshots on a node's disk. Operations take simulated time, and a crash discards unfinished
 * operations. An old snapshot is deleted once a newer one exists, but deletion is usually postponed
 * while the old snapshot is being read.
 */
public final class SimSnapshots extends MemorySnapshotStore {
  private static final long READ_WITHIN = 300 * Swarm.MILLI;

  /** The approximate size of a log entry in the simulation. */
  private static final long BYTES_PER_SLOT = 100;

  private final World sim;
  private final Computer computer;
  private final Map<Snapshot, Long> readAt = new HashMap<>();

  /** The time at which the most recently started write completes. Writes complete in order. */
  private long writtenAt;

  /**
   * The slot up to which this node's state is durable. A crash must never roll the state back to an
   * earlier slot.
   */
  private long held;

  private long bytesSince;
  private boolean taking;
  private boolean isFailing;
  private boolean keepsAsInProduction;

  SimSnapshots(World sim, Computer computer) {
    this.sim = sim;
    this.computer = computer;
  }

  @Override
  public void countApplied(long bytes) {
    bytesSince += bytes;
  }

  /** A schedule is short, so it would hardly transfer a snapshot if the log kept as many slots. */
  @Override
  public long keptSlots() {
    long few = sim.swarm().snapshots().everySlots() / 6;
    return keepsAsInProduction ? super.keptSlots() : Math.min(few, super.keptSlots());
  }

  public void keepSlotsAsInProduction() {
    keepsAsInProduction = true;
  }

  @Override
  public boolean isDue() {
    return bytesSince >= sim.swarm().snapshots().everySlots() * BYTES_PER_SLOT && !taking;
  }

  @Override
  public boolean isTaking() {
    return taking;
  }

  @Override
  public void take(Consumer<Snapshot> onTaken, Consumer<String> onFailed) {
    computer.disk().state().flush();
    bytesSince = 0;
    taking = true;
    later(
        () -> {
          taking = false;
          if (isFailing || strikes(sim.swarm().snapshots().failurePerMille())) {
            sim.trace().say("%s  a snapshot fails", computer);
            if (!sim.mutant().hidesFailedSnapshots()) {
              onFailed.accept("no space is left");
            }
            return;
          }
          MemoryStore copy = computer.disk().freeze();
          held = new KvStateMachine(copy).applied();
          disk.removeOwnIf(this::isToGo);
          onTaken.accept(disk.add(sim.mutant().snapshotTaken(copy)));
        });
  }

  /** Sets whether every attempt to take a snapshot fails. */
  public void setFailing(boolean fails) {
    isFailing = fails;
  }

  private boolean strikes(int perMille) {
    return sim.random().nextInt(1000) < perMille && !sim.isHealed();
  }

  @Override
  protected void later(Runnable action) {
    long end = Math.max(sim.queue().now() + sim.diskLatency(), writtenAt + 1);
    writtenAt = end;
    computer.later(end - sim.queue().now(), action);
  }

  /**
   * Whether to delete an old snapshot. After the fault phase, snapshots that are being read are
   * kept.
   */
  private boolean isToGo(Snapshot old) {
    boolean read = sim.queue().now() - readAt.getOrDefault(old, -READ_WITHIN) < READ_WITHIN;
    return sim.random().nextInt(4) > 0 ? !read : !(read && sim.isHealed());
  }

  /** The slot up to which this node's state survives any crash. */
  public long held() {
    return held;
  }

  @Override
  public Optional<byte[]> read(Snapshot snapshot, long offset, int length) {
    readAt.put(snapshot, sim.queue().now());
    return super.read(snapshot, offset, length);
  }

  /** Stores a snapshot part, and occasionally corrupts it. */
  @Override
  public void write(
      Snapshot snapshot,
      long offset,
      byte[] bytes,
      LongConsumer onWritten,
      Consumer<String> onFailed) {
    byte[] written = bytes.clone();
    if (strikes(sim.swarm().snapshots().damagePerMille())) {
      written[0] ^= 1;
    }
    super.write(snapshot, offset, written, onWritten, onFailed);
  }

  @Override
  public void install(Snapshot snapshot) {
    held = snapshot.slot();
    disk.removeOwnIf(old -> true);
    computer.disk().become(disk.takeIncoming(snapshot));
  }

  /**
   * Deletes all of this node's snapshots, because it has another disk.
   *
   * @param slot the slot up to which that disk's state is durable
   */
  void wipe(long slot) {
    disk.removeOwnIf(any -> true);
    held = slot;
  }

  /** Abandons the snapshot in progress when the process crashes. */
  void crash() {
    taking = false;
  }
}
