package synod.paxos;

/** A violated safety invariant. The role that detects it stops, and so does its node. */
public final class InvariantViolation extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public InvariantViolation(String message) {
    super(message);
  }
}
