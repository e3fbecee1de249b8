package synod.store.backend;

import java.util.Arrays;
import java.util.Optional;

/**
 * Verifies the stored records against the running sum of all changes: it reads all common records
 * in small steps, between which the state goes on changing. Changes to records that were read
 * already are added to their sum, so that at the end both sums must be equal: if they aren't,
 * something other than the log has changed a record.
 *
 * <p>Local to a replica: nothing in the state depends on it.
 */
public final class Scrub {
  private final OrderedStore store;

  /** Invariant: {@code counted} is the sum of the records whose key is not above this one. */
  private byte[] position = {};

  private long counted;

  public Scrub(OrderedStore store) {
    this.store = store;
  }

  /** A record was replaced, which changes the sum by this difference. */
  void replaced(byte[] key, long difference) {
    if (position.length > 0 && Arrays.compareUnsigned(key, position) <= 0) {
      counted += difference;
    }
  }

  /**
   * Continues by about this many bytes of records, at least by one record. All changes must be
   * committed.
   *
   * @param sum of all records, as the changes have it
   * @return empty while in progress; at the end, whether the records are sound
   */
  public Optional<Boolean> step(long maxBytes, long sum) {
    long bytes = 0;
    for (byte space : StoreKeys.replicated()) {
      byte[] end = StoreKeys.end(space);
      if (Arrays.compareUnsigned(position, end) >= 0) {
        continue;
      }
      try (OrderedStore.Cursor cursor = store.scan(behind(position, space), end)) {
        while (cursor.next()) {
          if (bytes > 0 && bytes >= maxBytes) {
            return Optional.empty();
          }
          position = cursor.key();
          byte[] value = cursor.value();
          counted += RecordHash.of(position, value);
          bytes += position.length + value.length;
        }
      }
      position = end;
    }
    boolean isSound = counted == sum;
    position = new byte[0];
    counted = 0;
    return Optional.of(isSound);
  }

  private static byte[] behind(byte[] position, byte space) {
    byte[] start = StoreKeys.start(space);
    return Arrays.compareUnsigned(position, start) < 0
        ? start
        : Arrays.copyOf(position, position.length + 1);
  }
}
