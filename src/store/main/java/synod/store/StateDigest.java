package synod.store;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import synod.store.backend.OrderedStore;
import synod.store.backend.StateRecord;
import synod.store.backend.StoreKeys;

/**
 * The SHA-256 of everything that replicas hold in common at a slot: keys with their metadata, their
 * history, leases, sessions with their results, users, the members, restores and the {@link
 * StateRecord}. Not of the chosen log, which replicas may have trimmed differently. Replicas at the
 * same slot have the same digest, or one of them is damaged.
 *
 * <p>It is computed in steps, between which the state may change: all of them read it as it was at
 * the beginning.
 */
public final class StateDigest implements AutoCloseable {
  private static final byte[] SPACES = {
    StoreKeys.LEASED,
    StoreKeys.EPOCH,
    StoreKeys.LEASES,
    StoreKeys.HISTORY,
    StoreKeys.KEYS,
    StoreKeys.RESTORES,
    StoreKeys.SESSIONS,
    StoreKeys.ACCESS,
    StoreKeys.VALUES
  };

  private final MessageDigest sha256 = sha256();

  /** The spaces that haven't been read to the end. */
  private final Deque<OrderedStore.Cursor> left = new ArrayDeque<>();

  StateDigest(OrderedStore store) {
    add(StateRecord.load(store).encode());
    for (byte space : SPACES) {
      left.add(store.scan(StoreKeys.start(space), StoreKeys.end(space)));
    }
  }

  /** Reads the whole store at once. */
  static byte[] of(OrderedStore store) {
    try (StateDigest digest = new StateDigest(store)) {
      return digest.step(Long.MAX_VALUE).orElseThrow();
    }
  }

  /**
   * Continues by about this many bytes, at least by one record.
   *
   * @return the digest once all is read, which ends this
   */
  public Optional<byte[]> step(long maxBytes) {
    long bytes = 0;
    while (!left.isEmpty()) {
      OrderedStore.Cursor cursor = left.element();
      while (cursor.next()) {
        byte[] key = cursor.key();
        byte[] value = cursor.value();
        add(key);
        add(value);
        bytes += key.length + value.length;
        if (bytes >= maxBytes) {
          return Optional.empty();
        }
      }
      left.remove().close();
    }
    return Optional.of(sha256.digest());
  }

  /** With its length, so that no two lists of parts look the same. */
  private void add(byte[] part) {
    sha256.update(ByteBuffer.allocate(Integer.BYTES).putInt(part.length).flip());
    sha256.update(part);
  }

  private static MessageDigest sha256() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  /** Gives the computation up, if it hasn't finished. */
  @Override
  public void close() {
    left.forEach(OrderedStore.Cursor::close);
    left.clear();
  }
}
