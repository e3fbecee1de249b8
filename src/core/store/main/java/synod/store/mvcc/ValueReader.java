package synod.store.mvcc;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import synod.store.backend.StoreKeys;
import synod.store.backend.StoreReader;

/**
 * Reads the values of many versions, and is fastest if they come in the order of a {@link
 * VersionCursor}. The store keeps values in that order, so one scan replaces a lookup per value and
 * evicts nothing from the caches. Not thread-safe; may block on disk I/O.
 */
public final class ValueReader {
  private final MvccView keys;

  /** The scan, positioned on the value that it read last; null if none is open. */
  private StoreReader.@Nullable Cursor scan;

  public ValueReader(MvccView keys) {
    this.keys = keys;
  }

  /**
   * Returns the value of a version, which must not be modified. The caller must eventually call
   * {@link #release}.
   */
  public byte[] read(KeyVersion version) {
    if (version.valueRevision() != version.modRevision()) {
      return keys.value(version); // The put kept an earlier value, which the scan has passed.
    }
    byte[] key = version.valueKey();
    if (scan != null && movesTo(scan, key)) {
      return scan.value();
    }
    if (scan == null) {
      scan = keys.scan(StoreKeys.VALUES);
    }
    scan.seek(key);
    if (!movesTo(scan, key)) {
      throw MvccView.lost(key);
    }
    return scan.value();
  }

  private static boolean movesTo(StoreReader.Cursor scan, byte[] key) {
    return scan.next() && Arrays.equals(scan.key(), key);
  }

  /** Closes the scan. The next read opens another one. */
  public void release() {
    if (scan != null) {
      scan.close();
      scan = null;
    }
  }
}
