package synod.node.loop;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import synod.logging.Log;

/**
 * Logs that a turn of an event loop runs long, and at the debug level what it is doing. A separate
 * thread takes the samples, so a turn that never ends is reported too. The watchdog counts samples
 * instead of time, because a pause of the whole process says nothing about the code that it
 * interrupted.
 */
final class EventLoopWatchdog {
  private static final Log LOG = Log.of(EventLoopWatchdog.class);

  /** The value of {@link #busySince} while the loop waits for the network. */
  static final long IDLE = Long.MIN_VALUE;

  private static final long SAMPLE_MILLIS = 200;

  /** A turn of this many samples comes close to an election timeout. It happens in cold JVMs. */
  static final int LONG_SAMPLES = 2;

  /** A turn of this many samples costs a leader its leadership. */
  static final int STALLED_SAMPLES = 10;

  /** A turn of this many samples fails the node's liveness probe: 5 s. */
  static final int STUCK_SAMPLES = 25;

  /** Minimum number of samples between two reports of the same severity: 30 s. */
  static final int QUIET_SAMPLES = 150;

  private static final int INNERMOST_FRAMES = 4;
  private static final int OWN_FRAMES = 8;

  /** What a sample has found. */
  enum Finding {
    NOTHING,
    LONG,
    STALLED
  }

  /** The {@link System#nanoTime} at which the current turn began. Written only by the loop. */
  volatile long busySince = IDLE;

  /** The {@link #busySince} of the latest turn that has reached {@link #STUCK_SAMPLES}. */
  private volatile long stuckTurn = IDLE;

  // Confined to the watchdog's thread
  private long samples;
  private long lastSeen = IDLE;
  private long repeats;

  /** A starting node loads classes in its first turns, which is no fault unless a turn stalls. */
  private long nextLong = QUIET_SAMPLES;

  private long nextStalled;

  /** Runs an event loop on the calling thread, and watches it until it ends. */
  void watch(Runnable eventLoop) {
    Thread watched = Thread.currentThread();
    Thread watchdog = new Thread(() -> keepSampling(watched), "watchdog-" + watched.getName());
    watchdog.setDaemon(true);
    watchdog.start();
    try {
      eventLoop.run();
    } finally {
      watchdog.interrupt();
      try {
        watchdog.join();
      } catch (InterruptedException e) {
        watched.interrupt();
      }
    }
  }

  private void keepSampling(Thread watched) {
    try {
      while (true) {
        TimeUnit.MILLISECONDS.sleep(SAMPLE_MILLIS);
        Finding finding = sample();
        if (finding != Finding.NOTHING) {
          report(finding, watched);
        }
      }
    } catch (InterruptedException stopped) {
      // The loop has ended.
    }
  }

  boolean isStuck() {
    long turn = stuckTurn;
    return turn != IDLE && turn == busySince;
  }

  Finding sample() {
    long seen = busySince;
    samples++;
    repeats = seen != IDLE && seen == lastSeen ? repeats + 1 : 0;
    lastSeen = seen;
    if (repeats == STUCK_SAMPLES) {
      stuckTurn = seen;
    }
    if (repeats >= STALLED_SAMPLES && samples >= nextStalled) {
      nextStalled = samples + QUIET_SAMPLES;
      return Finding.STALLED;
    }
    if (repeats == LONG_SAMPLES && samples >= nextLong) {
      nextLong = samples + QUIET_SAMPLES;
      return Finding.LONG;
    }
    return Finding.NOTHING;
  }

  void report(Finding finding, Thread watched) {
    String format = "{} has been busy for {} ms, which delays its other work";
    long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - lastSeen);
    if (finding == Finding.STALLED) {
      LOG.warn(format, watched.getName(), millis);
    } else {
      LOG.info(format, watched.getName(), millis);
    }
    if (LOG.isDebugEnabled()) {
      LOG.debug("{} is in {}", watched.getName(), describe(watched.getStackTrace()));
    }
  }

  /** One line with the innermost frames, followed by their nearest callers in Synod's code. */
  static String describe(StackTraceElement[] stack) {
    return Stream.concat(
            Arrays.stream(stack).limit(INNERMOST_FRAMES),
            Arrays.stream(stack)
                .skip(INNERMOST_FRAMES)
                .takeWhile(frame -> !frame.getClassName().equals(EventLoopWatchdog.class.getName()))
                .filter(frame -> frame.getClassName().startsWith("synod."))
                .limit(OWN_FRAMES))
        .map(EventLoopWatchdog::describe)
        .collect(Collectors.joining(" < "));
  }

  private static String describe(StackTraceElement frame) {
    String type = frame.getClassName();
    String method = type.substring(type.lastIndexOf('.') + 1) + "." + frame.getMethodName();
    return frame.getLineNumber() < 0 ? method : method + ":" + frame.getLineNumber();
  }
}
