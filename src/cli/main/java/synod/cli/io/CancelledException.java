package synod.cli.io;

/** The user cancelled the command. */
public final class CancelledException extends CommandFailedException {
  private static final long serialVersionUID = 1L;

  public CancelledException(InterruptedException cause) {
    super("cancelled", cause);
  }
}
