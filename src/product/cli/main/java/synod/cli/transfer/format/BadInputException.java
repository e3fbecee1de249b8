package synod.cli.transfer.format;

import synod.cli.io.CommandFailedException;

/** Thrown when a file cannot be imported as it is. The message begins with the line. */
public final class BadInputException extends CommandFailedException {
  private static final long serialVersionUID = 1L;

  public BadInputException(long line, String problem) {
    super("line " + line + ": " + problem);
  }
}
