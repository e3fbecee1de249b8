package synod.client.exception;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when it is unknown whether a write was applied or will be applied later. An unconditional
 * retry may apply the write twice. To retry safely, read the key again and make the write
 * conditional on its revision.
 */
public final class UnknownOutcomeException extends SynodException {
  private static final long serialVersionUID = 1L;

  public UnknownOutcomeException(String detail) {
    this(detail, null);
  }

  public UnknownOutcomeException(String detail, @Nullable Throwable cause) {
    super(detail, cause);
  }
}
