package synod.cli.io;

/** Thrown when the user cancels a command. */
public final class CancelledException extends CommandFailedException {
  private static final long serialVersionUID = 1L;

  public CancelledException(InterruptedException cause) {
    super("cancelled", cause);
  }
}
