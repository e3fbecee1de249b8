package synod.checker.search;

/**
 * A limit on the checker's work. If the limit is exceeded, the checker reports the history as
 * undecided. The limit counts steps rather than time, so that the same history always gets the same
 * verdict.
 *
 * @param steps the maximum number of model steps per key; about ten million steps take one second
 * @param configurations the maximum number of cached search states per key, about 200 bytes each
 */
public record Budget(long steps, int configurations) {
  /** The default budget, which needs at most about ten seconds and 200 MB per key. */
  public static final Budget DEFAULT = new Budget(200_000_000, 1_000_000);

  public Budget {
    if (steps < 1 || configurations < 1) {
      throw new IllegalArgumentException("a budget must be above 0");
    }
  }
}
