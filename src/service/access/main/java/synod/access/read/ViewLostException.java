package synod.access.read;

import static java.util.Objects.requireNonNull;

/**
 * Thrown when a response cannot obtain a read view or loses its view. If the request was a read,
 * the client may retry it.
 */
public final class ViewLostException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public ViewLostException(String reason) {
    super(reason, null, false, false);
  }

  @Override
  public String getMessage() {
    return requireNonNull(super.getMessage());
  }
}
