package synod.lab.search;

/**
 * Limit on the checker's work, beyond which it reports that it can't decide. Counts steps instead
 * of time, so that the same history always gets the same verdict.
 *
 * @param steps model steps for each key; about ten million take a second
 * @param configurations search states remembered for each key, about 200 bytes each
 */
public record Budget(long steps, int configurations) {
  /** In the worst case about ten seconds and 200 MB for each key. */
  public static final Budget DEFAULT = new Budget(200_000_000, 1_000_000);

  public Budget {
    if (steps < 1 || configurations < 1) {
      throw new IllegalArgumentException("a budget must be above 0");
    }
  }
}
