package synod.node;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Function;
import synod.storage.file.StartupCleanup;

/**
 * Undoes a start that fails in any way. Each step registers how to release what it has acquired, so
 * a later step needs no error handling of its own. Only the thread that starts may use it.
 */
final class Rollback {
  private final Deque<AutoCloseable> acquired = new ArrayDeque<>();

  private Rollback() {}

  /**
   * Runs a start. If it throws anything, this method releases what was registered, in reverse
   * order, and then throws the same failure.
   */
  static <T> T guard(Function<Rollback, T> start) {
    Rollback rollback = new Rollback();
    try {
      return start.apply(rollback);
    } catch (
        Throwable failure) { // Akka and Netty also throw checked exceptions without declaring them.
      StartupCleanup.close(failure, rollback.acquired.toArray(AutoCloseable[]::new));
      throw failure;
    }
  }

  /** Registers a release, which must block until the resource is free. */
  void add(AutoCloseable release) {
    acquired.push(release);
  }
}
