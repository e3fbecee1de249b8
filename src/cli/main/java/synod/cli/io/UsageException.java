package synod.cli.io;

/** Wrong arguments; the message says which, and what is expected. */
public final class UsageException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public UsageException(String message) {
    super(message);
  }
}
