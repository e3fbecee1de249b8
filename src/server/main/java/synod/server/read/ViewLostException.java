package synod.server.read;

/** A response could not get a view, or lost it. The client may repeat a read. */
public final class ViewLostException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public ViewLostException(String reason) {
    super(reason, null, false, false);
  }
}
