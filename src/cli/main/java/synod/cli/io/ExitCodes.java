package synod.cli.io;

/** Exit codes of these commands besides picocli's 0 (done), 1 (failed) and 2 (wrong usage). */
public final class ExitCodes {
  public static final int NOT_FOUND = 3;
  public static final int CONDITION_FAILED = 4;
  public static final int UNKNOWN_OUTCOME = 5;

  /** The code that shells report for a command interrupted by Ctrl-C. */
  public static final int CANCELLED = 130;

  public static final String HEADING = "Exit codes:%n";

  private ExitCodes() {}
}
