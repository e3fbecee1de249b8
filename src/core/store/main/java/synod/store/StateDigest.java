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
 * The SHA-256 of the replicated state at a slot: keys with their metadata and history, leases,
 * sessions with their results, users, members, restores and the {@link StateRecord}. Replicas at
 * the same slot have the same digest unless one is corrupt.
 *
 * <p>The digest is computed in steps. The state may change between steps, but all steps read it as
 * it was at the start.
 */
public final class StateDigest implements AutoCloseable {
  private final MessageDigest sha256 = sha256();

  /** Cursors over the key spaces that have not been read completely. */
  private final Deque<OrderedStore.Cursor> left = new ArrayDeque<>();

  StateDigest(OrderedStore store) {
    add(StateRecord.load(store).encode());
    for (byte space : StoreKeys.replicated()) {
      left.add(store.scan(StoreKeys.start(space), StoreKeys.end(space)));
    }
  }

  /** Computes the digest of the whole store in a single call. */
  static byte[] of(OrderedStore store) {
    try (StateDigest digest = new StateDigest(store)) {
      return digest.step(Long.MAX_VALUE).orElseThrow();
    }
  }

  /**
   * Hashes approximately {@code maxBytes} more bytes, and at least one record.
   *
   * @return the digest if all records have been read; otherwise empty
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

  /**
   * Hashes a part together with its length, so that different lists of parts never produce the same
   * hash input.
   */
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

  /** Abandons the computation if it has not finished. */
  @Override
  public void close() {
    left.forEach(OrderedStore.Cursor::close);
    left.clear();
  }
}
