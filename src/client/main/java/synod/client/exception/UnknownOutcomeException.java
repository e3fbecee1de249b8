package synod.client.exception;

import org.jspecify.annotations.Nullable;

/**
 * The write may or may not be applied, now or later. A blind retry may apply it twice; a write that
 * is conditional on a freshly read revision is safe.
 */
public final class UnknownOutcomeException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public UnknownOutcomeException(String detail) {
    this(detail, null);
  }

  public UnknownOutcomeException(String detail, @Nullable Throwable cause) {
    super(detail, cause);
  }
}
