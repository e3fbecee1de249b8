package synod.node.role.life;

/** Thrown by a healthy role to make its supervisor restart it. */
public final class IntendedRestart extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public IntendedRestart(String message) {
    super(message, null, false, false);
  }
}
