package synod.storage.file;

/**
 * Thrown while opening a data directory that is invalid, corrupt, in use, inaccessible or another
 * node's. The message is self-contained: it names the directory, what was found and what was
 * expected.
 */
public final class StorageRefusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public StorageRefusedException(String message) {
    super(message);
  }

  public StorageRefusedException(String message, Throwable cause) {
    super(message, cause);
  }
}
