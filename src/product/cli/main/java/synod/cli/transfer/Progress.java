package synod.cli.transfer;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import synod.cli.io.JsonOutput;
import synod.cli.io.Terminals;
import synod.cli.io.Text;

/**
 * Times a transfer, and shows its state in one line of standard error if that is a terminal. A
 * short transfer shows nothing. Not thread-safe.
 */
final class Progress implements AutoCloseable {
  private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final long begin = System.nanoTime();
  private long shownAt = begin;
  private int shownLength;

  /**
   * @param total the number of keys of this phase; 0 if it is not known yet
   */
  void show(String phase, long keys, long total) {
    long now = System.nanoTime();
    if (now - shownAt >= INTERVAL_NANOS) {
      shownAt = now;
      if (Terminals.isStandardError()) {
        replaceLine(phase + " " + keys + (total == 0 ? "" : " of " + total) + " keys");
      }
    }
  }

  private void replaceLine(String text) {
    System.err.print("\r" + " ".repeat(shownLength) + "\r" + text);
    System.err.flush();
    shownLength = text.length();
  }

  /** Removes the line, so that other output can follow. */
  void clear() {
    if (shownLength > 0) {
      replaceLine("");
    }
  }

  @Override
  public void close() {
    clear();
  }

  /** Returns the count and the rate since this object was created. */
  Rate rate(long keys) {
    return new Rate(keys, (System.nanoTime() - begin) / 1e9);
  }

  record Rate(long keys, double seconds) {
    ObjectNode json() {
      return JsonOutput.object()
          .put("keys", keys)
          .put("seconds", Math.round(seconds * 1000) / 1000.0)
          .put("keysPerSecond", Math.round(keys / seconds));
    }

    String text() {
      return String.format(
          Locale.ROOT,
          "%s in %.1f s (%.0f keys/s)",
          Text.count(keys, "key"),
          seconds,
          keys / seconds);
    }
  }
}
