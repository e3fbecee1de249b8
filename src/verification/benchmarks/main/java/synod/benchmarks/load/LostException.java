package synod.benchmarks.load;

import synod.cli.io.CommandFailedException;

/** Thrown when a target has become unavailable; the message describes the symptom. */
public final class LostException extends CommandFailedException {
  private static final long serialVersionUID = 1L;

  public LostException(String message) {
    super(message);
  }
}
