package synod.storage.file;

import java.io.EOFException;
import java.nio.file.NoSuchFileException;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Thrown if a write, fsync or read fails on open storage, or if a replica cannot use its data. The
 * failure is permanent: the roles that depend on the storage stop and do not retry. Compare {@link
 * TransientStorageFailure}.
 */
public final class StorageFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean isDamage;

  public StorageFailure(String message, @Nullable Throwable cause) {
    this(message, cause, false);
  }

  private StorageFailure(String message, @Nullable Throwable cause, boolean isDamage) {
    super(message, cause);
    this.isDamage = isDamage;
  }

  /** Reports that stored data is corrupt or missing. */
  public static StorageFailure damage(String message) {
    return new StorageFailure(message, null, true);
  }

  /** Whether an error, or one of its causes, reports a corrupt, truncated or missing file. */
  public static boolean isDamage(@Nullable Throwable error) {
    if (error instanceof RocksDBException rocks) {
      // RocksDB's Java binding has no code for a missing file, but this text is not localized.
      return (rocks.getStatus() != null && rocks.getStatus().getCode() == Status.Code.Corruption)
          || String.valueOf(rocks.getMessage()).contains("No such file or directory");
    }
    return (error instanceof StorageFailure failure && failure.isDamage)
        || (error instanceof StorageRefusedException refused && refused.isDamage())
        || error instanceof NoSuchFileException
        || error instanceof EOFException
        || (error != null && isDamage(error.getCause()));
  }
}
