package synod.client.exception;

import org.jspecify.annotations.Nullable;
import synod.model.Reason;

/**
 * Thrown when a lease has expired or was revoked, and its keys have been deleted. To recover, grant
 * a new lease.
 */
public final class LeaseEndedException extends RefusedException {
  private static final long serialVersionUID = 1L;

  public LeaseEndedException(String detail, @Nullable Throwable cause) {
    super(Reason.INVALID, detail, cause);
  }
}
