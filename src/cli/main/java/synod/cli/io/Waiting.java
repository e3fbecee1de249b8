package synod.cli.io;

import java.time.Duration;

/** Pauses between two polls. */
public final class Waiting {
  private Waiting() {}

  /**
   * @throws CommandFailedException if the thread is interrupted
   */
  public static void pause(Duration duration) {
    try {
      Thread.sleep(duration.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CommandFailedException("interrupted", e);
    }
  }
}
