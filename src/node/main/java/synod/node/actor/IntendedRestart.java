package synod.node.actor;

/** Thrown by a role to be restarted by its supervisor, though nothing is wrong with it. */
final class IntendedRestart extends RuntimeException {
  private static final long serialVersionUID = 1L;

  IntendedRestart(String message) {
    super(message, null, false, false);
  }
}
