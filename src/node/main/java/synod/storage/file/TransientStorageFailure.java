package synod.storage.file;

import java.io.FileNotFoundException;
import java.nio.file.FileSystemException;
import java.util.regex.Pattern;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/**
 * Open storage couldn't open or make another file: the process has no file descriptor left, or the
 * machine no memory, or the disk no space. No write to a file in use failed, so durable data is
 * unaffected, and the call may be retried after a while. Every other failure is a {@link
 * StorageFailure}.
 */
public final class TransientStorageFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  /**
   * RocksDB's message, in every locale, that it couldn't open a file; a missing one has "No such
   * file" before it. There is no code for it, and the reason behind it is in the user's language.
   * That direct I/O isn't supported, which nobody asked for, it says if it could open a file only
   * the second time.
   */
  private static final Pattern OPENING =
      Pattern.compile(
          "(?i)(^|IO error: )while (re)?open.*|Direct I/O is not supported by the specified DB.*");

  public TransientStorageFailure(String message, Throwable cause) {
    super(message, cause);
  }

  /**
   * The exception for an error of open storage: a transient one if only opening a file has failed.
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
      return status != null
          && status.getSubCode() == Status.SubCode.None
          && OPENING.matcher(String.valueOf(rocks.getMessage())).find();
    }
    // The subclasses of the first stand for a file that is missing or not for this user; who opens
    // a file by the second has seen that it is there. Failed writes and fsyncs throw neither.
    return error instanceof TransientStorageFailure
        || error instanceof FileNotFoundException
        || (error != null && error.getClass() == FileSystemException.class);
  }
}
