package synod.storage.file;

/**
 * Open storage failed: a write, an fsync or a read. It is final: the roles that depend on this
 * storage stop for good, without a retry. A failure that may be retried is a {@link
 * TransientStorageFailure}.
 */
public final class StorageFailure extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public StorageFailure(String message, Throwable cause) {
    super(message, cause);
  }
}
