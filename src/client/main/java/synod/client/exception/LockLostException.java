package synod.client.exception;

/**
 * Thrown when a thread unlocks or re-enters a lock that it has lost, for example because the store
 * was unreachable. Another process may have held the lock during the end of the critical section.
 */
public final class LockLostException extends SynodException {
  private static final long serialVersionUID = 1L;

  public LockLostException(String detail) {
    super(detail, null);
  }
}
