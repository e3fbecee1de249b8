package synod.bench.scenario;

import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Shows the progress of a run. On a terminal it draws a bar below the last line; otherwise it
 * prints one line per step. Not thread-safe.
 */
public final class ProgressBar {
  private static final int WIDTH = 30;
  private static final int TEXT = 60;
  private static final long REDRAW_NANOS = 100_000_000;
  private static final Path STDERR = Path.of("/proc/self/fd/2");

  private final PrintWriter err;
  private final boolean terminal;
  private long startNanos;

  /** The expected duration, or 0 if unknown, in which case the bar shows the reported fraction. */
  private long expectedNanos;

  private double reached;
  private String stage = "";
  private String doing = "";

  public ProgressBar(PrintWriter err, boolean terminal) {
    this.err = err;
    this.terminal = terminal;
  }

  /** Whether standard error is a terminal. */
  public static boolean onTerminal() {
    try {
      String file = Files.readSymbolicLink(STDERR).toString();
      return file.startsWith("/dev/pts/") || file.startsWith("/dev/tty");
    } catch (IOException e) {
      return System.console() != null;
    }
  }

  /** Makes the bar advance with time, so that it is full after this duration. */
  void expect(long nanos) {
    startNanos = System.nanoTime();
    expectedNanos = Math.max(1, nanos);
  }

  /** Sets the bar to this fraction, at most 1. */
  public void reach(double share) {
    reached = share;
  }

  private double share() {
    return expectedNanos == 0
        ? reached
        : Math.min(1, (double) (System.nanoTime() - startNanos) / expectedNanos);
  }

  /** Starts a new step of the run. */
  public void begin(String what) {
    if (!what.equals(stage)) {
      stage = what;
      if (!terminal) {
        say(what);
      }
    }
    step("");
  }

  /** Starts a substep, which is shown only on a terminal. */
  public void step(String what) {
    doing = what.isEmpty() ? stage : stage + ": " + what;
    show();
  }

  /** Sleeps, and redraws the bar meanwhile. Returns at once if the duration is negative. */
  void sleep(Duration duration) throws InterruptedException {
    long end = System.nanoTime() + duration.toNanos();
    for (long left = duration.toNanos(); left > 0; left = end - System.nanoTime()) {
      show();
      TimeUnit.NANOSECONDS.sleep(Math.min(left, REDRAW_NANOS));
    }
  }

  /** Redraws the bar. */
  void show() {
    if (terminal) {
      double share = share();
      int full = (int) Math.round(share * WIDTH);
      String text = doing.length() > TEXT ? doing.substring(0, TEXT) : doing;
      err.printf(
          Locale.ROOT,
          "\r[%s%s] %3.0f %%  %-" + TEXT + "s",
          "#".repeat(full),
          ".".repeat(WIDTH - full),
          100 * share,
          text);
      err.flush();
    }
  }

  /** Prints a line above the bar. */
  public void say(String line) {
    clear();
    err.println("synod: " + line);
    err.flush();
  }

  public void clear() {
    if (terminal) {
      err.print("\r" + " ".repeat(WIDTH + TEXT + 12) + "\r");
      err.flush();
    }
  }
}
