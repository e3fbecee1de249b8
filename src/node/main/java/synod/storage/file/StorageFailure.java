package synod.storage.file;

import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Thrown if a write, fsync or read fails on open storage. The failure is permanent: the roles that
 * depend on the storage stop and do not retry. Compare {@link TransientStorageFailure}.
 */
public final class StorageFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public StorageFailure(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /** Whether an error, or one of its causes, is RocksDB's report of a corrupt file. */
  public static boolean isCorruption(@Nullable Throwable error) {
    if (error instanceof RocksDBException rocks) {
      return rocks.getStatus() != null && rocks.getStatus().getCode() == Status.Code.Corruption;
    }
    return error != null && isCorruption(error.getCause());
  }
}
