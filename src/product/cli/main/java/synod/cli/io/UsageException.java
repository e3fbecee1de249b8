package synod.cli.io;

/**
 * Thrown when a command's arguments are invalid. The message names the invalid argument and says
 * what is expected.
 */
public final class UsageException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public UsageException(String message) {
    super(message);
  }
}
