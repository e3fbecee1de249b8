package synod.storage.snapshot;

import org.jspecify.annotations.Nullable;

/**
 * Thrown if a snapshot cannot be taken, stored, read or installed. Existing data is unaffected,
 * partial results are deleted, and a retry may succeed.
 */
public final class SnapshotException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public SnapshotException(String message) {
    super(message);
  }

  public SnapshotException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
