package synod.cli.io;

/** Exit codes in addition to picocli's 0 (success), 1 (failure) and 2 (usage error). */
public final class ExitCodes {
  public static final int NOT_FOUND = 3;
  public static final int CONDITION_FAILED = 4;
  public static final int UNKNOWN_OUTCOME = 5;
  public static final int DEGRADED = 6;
  public static final int UNAVAILABLE = 7;

  /** The output could not be written. This is not 1, which would say that a write had no effect. */
  public static final int OUTPUT_LOST = 74;

  /** The code that shells report for a command whose pipe has no reader. */
  public static final int READER_GONE = 141;

  /** The code that shells report for a command interrupted by Ctrl-C. */
  public static final int CANCELLED = 130;

  public static final String HEADING = "Exit codes:%n";

  private ExitCodes() {}
}
