package synod.store.backend;

/**
 * A read from an in-memory view needs data that may be on the disk. The caller repeats the read on
 * a thread that may block.
 */
public final class NotInMemoryException extends RuntimeException {
  private static final long serialVersionUID = 1;

  /** A store whose reads all fail with this exception. */
  public static final OrderedStore.Snapshot NO_DISK =
      new OrderedStore.Snapshot() {
        @Override
        public byte[] get(byte[] key) {
          throw new NotInMemoryException();
        }

        @Override
        public Cursor scan(byte[] from, byte[] to) {
          throw new NotInMemoryException();
        }

        @Override
        public void close() {}
      };

  /** Has no stack trace, because every cache miss creates this exception. */
  private NotInMemoryException() {
    super("the data is not in memory", null, false, false);
  }
}
