package synod.access;

import synod.model.request.Outcome;

/** Thrown if the {@link Store} cannot serve a read. Each API translates the outcome. */
public final class UnservedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient Outcome outcome;

  UnservedException(Outcome outcome) {
    super(outcome.toString(), null, false, false);
    this.outcome = outcome;
  }

  /** Returns the outcome of a read that has been answered, and throws for any other. */
  public static Outcome.Answered require(Outcome outcome) {
    if (outcome instanceof Outcome.Answered answered) {
      return answered;
    }
    throw new UnservedException(outcome);
  }

  public Outcome outcome() {
    return outcome;
  }
}
