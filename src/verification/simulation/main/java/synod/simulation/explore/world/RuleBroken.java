package synod.simulation.explore.world;

/** Thrown when a state violates a rule. */
public final class RuleBroken extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public RuleBroken(String rule, String format, Object... arguments) {
    super(rule + ": " + String.format(format, arguments));
  }
}
