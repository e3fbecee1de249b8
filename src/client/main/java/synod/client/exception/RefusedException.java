package synod.client.exception;

import org.jspecify.annotations.Nullable;
import synod.model.request.Outcome;

/**
 * Thrown when an operation was not applied and never will be. {@link #reason()} returns the cause.
 */
public class RefusedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final Outcome.Reason reason;

  public RefusedException(Outcome.Reason reason, String detail) {
    this(reason, detail, null);
  }

  public RefusedException(Outcome.Reason reason, String detail, @Nullable Throwable cause) {
    super(detail, cause);
    this.reason = reason;
  }

  public Outcome.Reason reason() {
    return reason;
  }
}
