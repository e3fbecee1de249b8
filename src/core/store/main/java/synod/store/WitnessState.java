package synod.store;

import java.util.List;
import synod.bytes.ByteReader;
import synod.bytes.ByteWriter;
import synod.bytes.CodecException;
import synod.store.backend.OrderedStore;
import synod.store.backend.StoreKeys;
import synod.store.log.EntryCodec;

/**
 * The state of a witness, which is an acceptor without a replica. A witness runs a learner, but
 * derives only the epoch and the leader history from the chosen entries. It keeps the entries in
 * its log for voters that have missed them.
 *
 * <p>Invariant: the stored state is never ahead of the durable log, except for skipped slots.
 * Otherwise a crash would leave a witness that has reached an epoch without the entries before it.
 * {@link #apply} therefore changes only memory. When the state {@link #wantsSync}, the caller takes
 * a {@link #checkpoint}, syncs the log, and then calls {@link #save}. After a restart, the caller
 * replays the log from {@link #applied} + 1.
 *
 * <p>Not thread-safe. The constructor, {@link #save} and {@link #skipTo} block on disk I/O.
 */
public final class WitnessState {
  /** Bounds the replay after a restart while the log is not trimmed. */
  static final long MAX_UNSAVED_SLOTS = 100_000;

  private static final int VERSION = 1;

  /** The state after one slot. */
  public record Checkpoint(LeaderHistory leaderHistory, Epoch epoch) {
    private long slot() {
      return leaderHistory.applied();
    }

    /** Whether all slots before the epoch have been applied or skipped. */
    private boolean isInEpoch() {
      return slot() >= epoch.from() - 1;
    }
  }

  private final OrderedStore store;
  private Checkpoint current;
  private Checkpoint saved;

  /** The latest epoch that a saved checkpoint was in. */
  private Epoch reached;

  /**
   * Loads the state from a store. A new store is at slot 0, and has reached epoch 0.
   *
   * @throws CodecException if the stored state is malformed
   */
  public WitnessState(OrderedStore store) {
    this.store = store;
    byte[] stored = store.get(StoreKeys.witness());
    if (stored == null) {
      saved = new Checkpoint(LeaderHistory.EMPTY, Epoch.FIRST);
      reached = Epoch.FIRST;
    } else {
      ByteReader from = new ByteReader(stored);
      from.version(VERSION, "the stored state of a witness");
      saved = new Checkpoint(LeaderHistory.read(from), Epoch.decode(from.bytes()));
      reached = Epoch.decode(from.bytes());
      from.end();
    }
    current = saved;
  }

  /** The last slot that was applied or skipped; 0 if there is none. */
  public long applied() {
    return current.slot();
  }

  /** The latest known epoch, for the learner. After a skip, it may begin after the next slot. */
  public Epoch epoch() {
    return current.epoch();
  }

  public LeaderHistory leaderHistory() {
    return current.leaderHistory();
  }

  /**
   * The epoch that the acceptor may enter, which is durable and never decreases. The log durably
   * holds all entries from a trim point up to this epoch's first slot.
   *
   * <p>Until a later epoch is reached, the acceptor must keep answering in this epoch, even after a
   * restart. Its votes may be the only remaining copy of the entries that end the epoch.
   */
  public Epoch reachedEpoch() {
    return reached;
  }

  /** Whether {@link #epoch} is the {@link #reachedEpoch}. */
  public boolean hasReachedEpoch() {
    return reached.number() == epoch().number();
  }

  /**
   * Applies chosen entries in memory.
   *
   * @param entries the entries of consecutive slots, which the caller has appended to its log
   * @throws IllegalStateException if {@code firstSlot} is not the next slot
   * @throws CodecException if an entry cannot be decoded; nothing has changed
   */
  public void apply(long firstSlot, List<byte[]> entries) {
    if (firstSlot != applied() + 1) {
      throw new IllegalStateException(
          "slot " + firstSlot + " can't be applied: the next one is " + (applied() + 1));
    }
    LeaderHistory leaderHistory = leaderHistory();
    Epoch epoch = epoch();
    for (byte[] entry : entries) {
      leaderHistory = after(leaderHistory, entry);
      epoch = epoch.after(leaderHistory.applied(), entry);
    }
    current = new Checkpoint(leaderHistory, epoch);
  }

  private static LeaderHistory after(LeaderHistory leaderHistory, byte[] entry) {
    if (EntryCodec.isNoOp(entry)) {
      return leaderHistory.afterNoOp();
    }
    EntryCodec.Contents contents = EntryCodec.decode(entry);
    return leaderHistory.after(
        contents.author(),
        contents.batches().stream()
            .flatMap(batch -> batch.commands().stream())
            .anyMatch(sent -> LeaderHistory.isWrite(sent.command())));
  }

  /**
   * Durably skips entries that an acceptor has trimmed. A slot or an epoch that is not ahead of
   * this state is ignored, so a late or repeated call is harmless.
   *
   * @param slot a slot below an acceptor's trim point
   * @param epoch a voter's epoch, read when that voter had trimmed or applied the slot
   * @return whether the state has changed, in which case the caller needs a new learner
   */
  public boolean skipTo(long slot, Epoch epoch) {
    boolean isLater = epoch.number() > epoch().number();
    if (slot > applied()) {
      current = new Checkpoint(leaderHistory().skipTo(slot), isLater ? epoch : epoch());
      write(current);
      return true;
    } else if (isLater) {
      current = new Checkpoint(leaderHistory(), epoch);
      write(new Checkpoint(saved.leaderHistory(), epoch));
    }
    return isLater;
  }

  /**
   * Whether a checkpoint should be saved, because that would reach an epoch or release values.
   *
   * @param trimmedBelow the trim point of this node's acceptor
   */
  public boolean wantsSync(long trimmedBelow) {
    return (current.isInEpoch() && !hasReachedEpoch())
        || releasableBelow() < Math.min(trimmedBelow, applied() + 1)
        || applied() - saved.slot() >= MAX_UNSAVED_SLOTS;
  }

  /** Returns the current state, to be passed to {@link #save}. */
  public Checkpoint checkpoint() {
    return current;
  }

  /**
   * Durably saves a checkpoint, unless a skip has overtaken it.
   *
   * @param checkpoint the log must be durable through the checkpoint's slot
   */
  public void save(Checkpoint checkpoint) {
    if (checkpoint.slot() >= saved.slot()
        && checkpoint.epoch().number() >= saved.epoch().number()) {
      write(checkpoint);
    }
  }

  private void write(Checkpoint checkpoint) {
    Epoch nextReached = checkpoint.isInEpoch() ? checkpoint.epoch() : reached;
    ByteWriter to = new ByteWriter().oneByte(VERSION);
    checkpoint.leaderHistory().write(to);
    to.bytes(checkpoint.epoch().encode()).bytes(nextReached.encode());
    store.commit(List.of(new OrderedStore.Change(StoreKeys.witness(), to.toBytes())));
    store.flush();
    saved = checkpoint;
    reached = nextReached;
  }

  /**
   * The first slot that a restart replays. Earlier values may be released once they are trimmed.
   */
  public long releasableBelow() {
    return saved.slot() + 1;
  }
}
