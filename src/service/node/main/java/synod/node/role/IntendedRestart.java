package synod.node.role;

/** Thrown by a healthy role to make its supervisor restart it. */
final class IntendedRestart extends RuntimeException {
  private static final long serialVersionUID = 1L;

  IntendedRestart(String message) {
    super(message, null, false, false);
  }
}
