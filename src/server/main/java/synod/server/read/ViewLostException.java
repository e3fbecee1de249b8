package synod.server.read;

/** Thrown when a response cannot obtain a read view, or loses it. The client may retry a read. */
public final class ViewLostException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public ViewLostException(String reason) {
    super(reason, null, false, false);
  }
}
