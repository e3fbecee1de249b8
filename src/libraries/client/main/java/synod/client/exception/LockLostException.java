package synod.client.exception;

import synod.model.LossReason;

/**
 * Reports that a lock, a permit or a leadership was lost before it was released or re-entered, for
 * example because the store was unreachable. Another process may have held it during the end of the
 * critical section.
 */
public final class LockLostException extends SynodException {
  private static final long serialVersionUID = 1L;

  private final LossReason reason;

  public LockLostException(LossReason reason, String detail) {
    super(detail, null);
    this.reason = reason;
  }

  /** Returns why the ownership was lost. */
  public LossReason reason() {
    return reason;
  }
}
