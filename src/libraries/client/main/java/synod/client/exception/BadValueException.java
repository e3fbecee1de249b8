package synod.client.exception;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a codec cannot decode a stored value or encode a new one. The operation has written
 * nothing.
 */
public final class BadValueException extends SynodException {
  private static final long serialVersionUID = 1L;

  private final String key;

  public BadValueException(String key, String detail, @Nullable Throwable cause) {
    super(detail, cause);
    this.key = key;
  }

  /** Returns the key of the value, including its prefix. */
  public String key() {
    return key;
  }
}
