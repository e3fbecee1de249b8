package synod.client.exception;

/**
 * The write may or may not be applied, now or later. Retrying it as it is may apply it twice; a
 * conditional write on a freshly read revision is safe.
 */
public final class UnknownOutcomeException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public UnknownOutcomeException(String detail) {
    this(detail, null);
  }

  public UnknownOutcomeException(String detail, Throwable cause) {
    super(detail, cause);
  }
}
