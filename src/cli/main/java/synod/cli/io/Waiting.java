package synod.cli.io;

import java.time.Duration;

/** Pauses between two polls. */
public final class Waiting {
  private Waiting() {}

  /**
   * @throws CancelledException if the thread is interrupted; its interrupt status stays set
   */
  public static void pause(Duration duration) {
    try {
      Thread.sleep(duration.toMillis());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancelledException(e);
    }
  }
}
