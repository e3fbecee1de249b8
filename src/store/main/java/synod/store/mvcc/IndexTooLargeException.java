package synod.store.mvcc;

/** Thrown instead of loading a key index that would take more heap than the caller has. */
public final class IndexTooLargeException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final long bytes;

  IndexTooLargeException(long bytes) {
    super("the key index takes " + bytes + " bytes");
    this.bytes = bytes;
  }

  /** The size of the whole index. */
  public long bytes() {
    return bytes;
  }
}
