package synod.storage.snapshot;

/**
 * A snapshot couldn't be taken, stored, read or installed. Not final: earlier data is unaffected,
 * partial results are deleted, and a retry may succeed. The message names the problem.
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
