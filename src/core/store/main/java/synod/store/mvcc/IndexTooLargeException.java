package synod.store.mvcc;

/** Thrown if the key index would need more heap than is available for it. */
public final class IndexTooLargeException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final long bytes;

  IndexTooLargeException(long bytes) {
    super("the key index takes " + bytes + " bytes");
    this.bytes = bytes;
  }

  /** Returns this failure for an index that shares its room with other tables of the given size. */
  public IndexTooLargeException plus(long otherBytes) {
    return new IndexTooLargeException(bytes + otherBytes);
  }

  /** The heap size that the whole index would need, in bytes. */
  public long bytes() {
    return bytes;
  }
}
