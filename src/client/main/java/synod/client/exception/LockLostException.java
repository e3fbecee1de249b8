package synod.client.exception;

/**
 * Reports that a lock, a permit or a leadership was lost before it was released or re-entered, for
 * example because the store was unreachable. Another process may have held it during the end of the
 * critical section.
 */
public final class LockLostException extends SynodException {
  private static final long serialVersionUID = 1L;

  public LockLostException(String detail) {
    super(detail, null);
  }
}
