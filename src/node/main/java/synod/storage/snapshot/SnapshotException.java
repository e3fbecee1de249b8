package synod.storage.snapshot;

/**
 * Thrown if a snapshot cannot be taken, stored, read or installed. Existing data is unaffected,
 * partial results are deleted, and a retry may succeed.
 */
public final class SnapshotException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public SnapshotException(String message) {
    super(message);
  }

  public SnapshotException(String message, Throwable cause) {
    super(message, cause);
  }
}
