package synod.storage.snapshot;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import synod.paxos.Snapshot;
import synod.paxos.learner.Snapshots;
import synod.store.KvStateMachine;
import synod.store.backend.MemoryStore;

/**
 * An in-memory snapshot store. It holds the node's own snapshots and the downloaded part of a
 * snapshot being fetched.
 */
public final class MemorySnapshots implements Snapshots {
  private final TreeMap<Long, Own> own = new TreeMap<>();
  private @Nullable Snapshot incoming;
  private byte[] incomingBytes = {};
  private int incomingWrittenBytes;

  private record Own(Snapshot snapshot, byte[] bytes) {}

  /** Adds a snapshot of the given state and makes it available to peers. */
  public Snapshot add(MemoryStore state) {
    byte[] bytes = state.toBytes();
    long slot = new KvStateMachine(state).applied();
    Snapshot snapshot = new Snapshot(slot, name(bytes), bytes.length);
    own.put(slot, new Own(snapshot, bytes));
    return snapshot;
  }

  public void removeOwnIf(Predicate<Snapshot> unneeded) {
    own.values().removeIf(old -> unneeded.test(old.snapshot()));
  }

  /** The last slot applied in the node's oldest snapshot; 0 if there is none. */
  public long oldestSlot() {
    return own.isEmpty() ? 0 : own.firstKey();
  }

  @Override
  public Optional<Snapshot> newest() {
    return own.isEmpty() ? Optional.empty() : Optional.of(own.lastEntry().getValue().snapshot());
  }

  @Override
  public Optional<byte[]> read(Snapshot snapshot, long offset, int length) {
    Own found = own.get(snapshot.slot());
    if (found == null || !found.snapshot().equals(snapshot)) {
      return Optional.empty();
    }
    int end = (int) Math.min(offset + length, found.bytes().length);
    return Optional.of(Arrays.copyOfRange(found.bytes(), (int) offset, end));
  }

  @Override
  public long writtenBytes(Snapshot snapshot) {
    return snapshot.equals(incoming) ? incomingWrittenBytes : 0;
  }

  /**
   * Appends a part and returns the number of bytes stored so far. A part that does not directly
   * follow the stored bytes is ignored. If parts of another snapshot arrived in between, the result
   * is below {@code offset}, which the caller must report as an error.
   */
  public long write(Snapshot snapshot, long offset, byte[] bytes) {
    if (!snapshot.equals(incoming)) {
      incoming = snapshot;
      incomingBytes = new byte[(int) snapshot.bytes()];
      incomingWrittenBytes = 0;
    }
    if (offset == incomingWrittenBytes) {
      System.arraycopy(bytes, 0, incomingBytes, (int) offset, bytes.length);
      incomingWrittenBytes += bytes.length;
    }
    return incomingWrittenBytes;
  }

  /**
   * Whether the fetched snapshot is complete and its content matches its name. An invalid snapshot
   * is deleted.
   */
  public boolean verify(Snapshot snapshot) {
    boolean whole = writtenBytes(snapshot) == snapshot.bytes();
    if (whole && name(incomingBytes).equals(snapshot.name())) {
      return true;
    }
    incoming = null;
    return false;
  }

  /** Removes a complete snapshot and returns its state. */
  public MemoryStore takeIncoming(Snapshot snapshot) {
    if (writtenBytes(snapshot) < snapshot.bytes()) {
      throw new IllegalStateException("not all is there of " + snapshot);
    }
    incoming = null;
    return MemoryStore.read(incomingBytes);
  }

  private static String name(byte[] bytes) {
    try {
      return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }
}
