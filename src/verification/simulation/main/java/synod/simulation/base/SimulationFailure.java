package synod.simulation.base;

/**
 * Thrown when a run breaks a rule. The failure names the rule. The caller, which knows the seed,
 * adds instructions for reproducing the failure.
 */
public final class SimulationFailure extends AssertionError {
  private static final long serialVersionUID = 1L;

  private final String rule;
  private String trace = "";

  public SimulationFailure(String rule, String format, Object... arguments) {
    super(rule + ": " + String.format(format, arguments));
    this.rule = rule;
  }

  public SimulationFailure(String rule, Throwable cause) {
    super(rule + ": " + cause, cause);
    this.rule = rule;
  }

  /** The rule that was broken. */
  public String rule() {
    return rule;
  }

  /** Attaches the trace of the events that led to the failure. */
  public SimulationFailure in(Trace run) {
    trace = run.text();
    return this;
  }

  /** Returns the trace of the events that led to the failure, if a trace was recorded. */
  public String trace() {
    return trace;
  }
}
