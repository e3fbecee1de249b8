package synod.client.exception;

import org.jspecify.annotations.Nullable;
import synod.model.Reason;

/** Thrown when an operation was not applied and never will be. */
public class RefusedException extends SynodException {
  private static final long serialVersionUID = 1L;

  private final Reason reason;

  public RefusedException(Reason reason, String detail) {
    this(reason, detail, null);
  }

  public RefusedException(Reason reason, String detail, @Nullable Throwable cause) {
    super(detail, cause);
    this.reason = reason;
  }

  /** Returns why the operation was refused, which determines whether a retry can succeed. */
  public Reason reason() {
    return reason;
  }
}
