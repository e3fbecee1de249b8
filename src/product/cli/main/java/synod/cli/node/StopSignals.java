package synod.cli.node;

import org.jline.utils.Signals;
import synod.logging.LogQueue;

/** Handles SIGTERM and Ctrl-C in the process of a node. */
public final class StopSignals {
  private StopSignals() {}

  /**
   * Makes a signal end the process at once with exit code 0, until the node has started. The JVM's
   * own code 143 is a failure for a service manager. The start is not awaited, because it may be
   * blocked by a full disk, and ending it is as safe as a crash.
   */
  public static void exitDuringStart() {
    handle(
        () -> {
          LogQueue.SHARED.flush();
          Runtime.getRuntime().halt(0);
        });
  }

  /** Replaces the action for both signals. */
  static void handle(Runnable stop) {
    Signals.register("TERM", stop);
    Signals.register("INT", stop);
  }
}
