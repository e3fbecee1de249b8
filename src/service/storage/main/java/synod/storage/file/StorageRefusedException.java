package synod.storage.file;

import org.jspecify.annotations.Nullable;
import synod.platform.concurrent.Causes;

/**
 * Thrown while opening a data directory that is invalid, corrupt, in use, inaccessible or another
 * node's. The message is self-contained: it names the directory, what was found and what was
 * expected.
 */
public final class StorageRefusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final boolean isDamage;

  public StorageRefusedException(String message) {
    this(message, null, false);
  }

  public StorageRefusedException(String message, Throwable cause) {
    this(message, cause, false);
  }

  /** Reports that stored data is corrupt or missing. */
  public static StorageRefusedException damage(String message) {
    return new StorageRefusedException(message, null, true);
  }

  /** Reports that stored data is corrupt or missing. */
  public static StorageRefusedException damage(String message, Throwable cause) {
    return new StorageRefusedException(message, cause, true);
  }

  /** Reports a failed read, which is damage if its cause is. */
  public static StorageRefusedException unreadable(String what, Throwable cause) {
    return new StorageRefusedException(
        what + " cannot be read: " + Causes.message(cause), cause, StorageFailure.isDamage(cause));
  }

  /** Whether stored data is corrupt or missing, so that only a copy from elsewhere can help. */
  public boolean isDamage() {
    return isDamage;
  }

  private StorageRefusedException(String message, @Nullable Throwable cause, boolean isDamage) {
    super(message, cause);
    this.isDamage = isDamage;
  }
}
