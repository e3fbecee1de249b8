package synod.storage.file;

import java.io.FileNotFoundException;
import java.nio.file.FileSystemException;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Thrown if open storage cannot open or create another file, for lack of file descriptors, memory
 * or disk space. No write to a file in use has failed, so durable data is unaffected and the call
 * may be retried later. Every other failure is a {@link StorageFailure}.
 */
public final class TransientStorageFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /**
   * Matches RocksDB's message that a file could not be opened. RocksDB has no status code for this
   * error, and the reason that follows the message is localized. For a missing file, the message is
   * preceded by "No such file". If a file opens only on the second attempt, RocksDB reports instead
   * that direct I/O is unsupported, even though direct I/O was not requested.
   */
  private static final Pattern OPENING =
      Pattern.compile(
          "Failed to create a NewWritableFile|(?i)(^|IO error: )while (re)?open.*|Direct I/O is not supported by the specified DB.*");

  public TransientStorageFailure(String message, @Nullable Throwable cause) {
    super(message, cause);
  }

  /**
   * Wraps an error that occurred on open storage. The result is a transient failure if a file could
   * not be opened or RocksDB found the disk full, and a {@link StorageFailure} otherwise.
   */
  public static RuntimeException or(String message, Exception cause) {
    return isTransient(cause)
        ? new TransientStorageFailure(message, cause)
        : new StorageFailure(message, cause);
  }

  private static boolean isTransient(Throwable error) {
    if (error instanceof StorageRefusedException && error.getCause() != null) {
      return isTransient(error.getCause());
    }
    if (error instanceof RocksDBException rocks) {
      Status status = rocks.getStatus();
      String message = String.valueOf(rocks.getMessage());
      // RocksDB writes only new files, so a full disk leaves the earlier files valid. If RocksDB
      // fails to write its options file, the cause appears only in the error message, which has a
      // fixed text.
      return status != null
          && (status.getSubCode() == Status.SubCode.NoSpace
              || message.contains("IO error: No space left on device")
              || (status.getSubCode() == Status.SubCode.None && OPENING.matcher(message).find()));
    }
    // Subclasses of FileSystemException indicate a missing or inaccessible file. Callers that can
    // get a FileNotFoundException have already checked that the file exists. Failed writes and
    // fsyncs throw neither exception.
    return error instanceof TransientStorageFailure
        || error instanceof FileNotFoundException
        || (error != null && error.getClass() == FileSystemException.class);
  }
}
