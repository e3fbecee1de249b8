package synod.storage.rocksdb;

import java.lang.reflect.Constructor;
import org.rocksdb.MutableColumnFamilyOptions;

/**
 * Builds the options that switch RocksDB's garbage collection of blob files on and off.
 *
 * <p>An open database takes its options as text, and parses numbers in the C locale of the process.
 * With a decimal comma, it reads the "0.5" of the Java binding as 0, and collects nothing. An
 * embedded replica cannot change that locale, so this class writes the fraction without a decimal
 * separator. The binding has no public way to pass such text.
 */
final class BlobCollection {
  private BlobCollection() {}

  /**
   * @param share the fraction of the blob files, the oldest first, that a compaction empties
   */
  static MutableColumnFamilyOptions options(boolean isEnabled, double share) {
    String[] names = {"enable_blob_garbage_collection", "blob_garbage_collection_age_cutoff"};
    String[] values = {Boolean.toString(isEnabled), Math.round(share * 1e9) + "e-9"};
    try {
      Constructor<MutableColumnFamilyOptions> fromText =
          MutableColumnFamilyOptions.class.getDeclaredConstructor(String[].class, String[].class);
      fromText.setAccessible(true);
      return fromText.newInstance(names, values);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("this version of RocksDB takes no options as text", e);
    }
  }
}
