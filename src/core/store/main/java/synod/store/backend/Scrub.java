package synod.store.backend;

import java.util.Arrays;
import java.util.Optional;

/**
 * Verifies the stored records against the running checksum of all changes. A scrub reads all
 * replicated records in small steps, and the state may change between steps. Changes to records
 * that were already read are added to the scrub's own sum, so both sums must be equal at the end. A
 * difference means that something other than the log has changed a record.
 *
 * <p>A scrub is local to a replica and does not affect the replicated state.
 */
public final class Scrub {
  /** Reading a record takes about as long as reading this many more bytes. */
  private static final int RECORD_COST_BYTES = 1 << 10;

  private final OrderedStore store;

  /**
   * The last key scanned. Invariant: {@code counted} is the checksum of all records up to and
   * including this key.
   */
  private byte[] position = {};

  private long counted;

  public Scrub(OrderedStore store) {
    this.store = store;
  }

  /** Reads all records of a store that does not change meanwhile, and checks their checksum. */
  public static boolean isIntact(OrderedStore store) {
    return new Scrub(store).step(Long.MAX_VALUE, StateRecord.load(store).sum()).orElseThrow();
  }

  /** Accounts for a replaced record, which changes the checksum by {@code difference}. */
  void replaced(byte[] key, long difference) {
    if (position.length > 0 && Arrays.compareUnsigned(key, position) <= 0) {
      counted += difference;
    }
  }

  /**
   * Scans approximately {@code maxBytes} more bytes, and at least one record. A record counts as 1
   * KiB more than its size. All changes must be committed.
   *
   * @param sum the expected checksum of all records, as computed from the changes
   * @return empty while the scrub is in progress; otherwise whether the records are intact
   */
  public Optional<Boolean> step(long maxBytes, long sum) {
    long bytes = 0;
    for (byte space : StoreKeys.replicated()) {
      byte[] end = StoreKeys.end(space);
      if (Arrays.compareUnsigned(position, end) >= 0) {
        continue;
      }
      try (OrderedStore.Cursor cursor = store.scan(resumeKey(position, space), end)) {
        while (cursor.next()) {
          if (bytes > 0 && bytes >= maxBytes) {
            return Optional.empty();
          }
          position = cursor.key();
          byte[] value = cursor.value();
          counted += RecordHash.of(position, value);
          bytes += RECORD_COST_BYTES + position.length + value.length;
        }
      }
      position = end;
    }
    boolean isIntact = counted == sum;
    position = new byte[0];
    counted = 0;
    return Optional.of(isIntact);
  }

  private static byte[] resumeKey(byte[] position, byte space) {
    byte[] start = StoreKeys.start(space);
    return Arrays.compareUnsigned(position, start) < 0
        ? start
        : Arrays.copyOf(position, position.length + 1);
  }
}
