package synod.logging;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.NOPLogger;

/**
 * The logger of nodes and clients. It passes lines to SLF4J through the {@link LogQueue}, so that
 * they keep working even if an application's appender blocks. Formats and arguments follow SLF4J's
 * rules, and are evaluated by the calling thread. Thread-safe.
 *
 * <p>Invariant: at INFO and above, each format produces a limited number of lines in ten seconds,
 * so that no client or peer can flood the log or displace other kinds of lines. The number of
 * suppressed lines is logged afterwards. A format must therefore be a constant, and must not
 * contain a client's text. The arguments of a suppressed line are not converted to strings.
 */
public final class Log {
  /** The parent of the loggers that show requests and their keys, at the level DEBUG. */
  public static final String VERBOSE = "synod.verbose";

  /** The logger of failed logins, refused requests and changes of the users. */
  public static final String AUDIT = "synod.audit";

  /** The logger of slow requests. */
  public static final String SLOW = "synod.slow";

  /** The default limit, which is far above the rate of any line in a healthy cluster. */
  private static final int MAX_LINES = 100;

  /** Shared by all users of a name, so that obtaining a logger again does not reset its limit. */
  private static final Map<String, Log> BY_NAME = new ConcurrentHashMap<>();

  private final Logger logger;
  private final LogRateLimiter limit;

  private Log(Logger logger, LogRateLimiter limit) {
    this.logger = logger;
    this.limit = limit;
  }

  /** Whether the lines of a logger quote keys or names that clients have chosen. */
  public static boolean quotesClients(String logger) {
    return logger.startsWith(VERBOSE) || logger.equals(AUDIT) || logger.equals(SLOW);
  }

  /** Returns a logger that discards every line, for simulations. */
  public static Log silent() {
    return new Log(
        NOPLogger.NOP_LOGGER, new LogRateLimiter(MAX_LINES, System::nanoTime, Log::after));
  }

  public static Log of(Class<?> owner) {
    return of(owner.getName());
  }

  public static Log of(String name) {
    return BY_NAME.computeIfAbsent(name, first -> limited(name, MAX_LINES, Log::after));
  }

  /**
   * Creates a logger with its own limit. The caller must keep the logger for the limit to apply.
   *
   * @param maxLines the number of lines that each format may produce in ten seconds
   * @param timer runs a task after a delay
   */
  public static Log limited(String name, int maxLines, BiConsumer<Duration, Runnable> timer) {
    return new Log(
        LoggerFactory.getLogger(name), new LogRateLimiter(maxLines, System::nanoTime, timer));
  }

  /** Like {@link #limited(String, int, BiConsumer)}, with a timer that the process shares. */
  public static Log limited(Class<?> owner, int maxLines) {
    return limited(owner.getName(), maxLines, Log::after);
  }

  private static void after(Duration delay, Runnable task) {
    CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, Runnable::run)
        .execute(task);
  }

  public boolean isDebugEnabled() {
    return logger.isDebugEnabled();
  }

  public boolean isTraceEnabled() {
    return logger.isTraceEnabled();
  }

  public void trace(String format, @Nullable Object... arguments) {
    if (logger.isTraceEnabled()) {
      queue(logger::trace, format, arguments);
    }
  }

  public void debug(String format, @Nullable Object... arguments) {
    if (logger.isDebugEnabled()) {
      queue(logger::debug, format, arguments);
    }
  }

  public void info(String format, @Nullable Object... arguments) {
    if (logger.isInfoEnabled()) {
      queueLimited(logger::info, format, arguments);
    }
  }

  public void warn(String format, @Nullable Object... arguments) {
    if (logger.isWarnEnabled()) {
      queueLimited(logger::warn, format, arguments);
    }
  }

  public void error(String format, @Nullable Object... arguments) {
    if (logger.isErrorEnabled()) {
      queueLimited(logger::error, format, arguments);
    }
  }

  /**
   * Counts a line that a library writes directly to the SLF4J logger of this name, and returns
   * whether it may be written. Such lines may have been formatted already, so all lines of one
   * level share a limit. The lines of this class have been counted before, and are always admitted.
   */
  public boolean admitsDirectLine(Level level) {
    if (level.toInt() < Level.INFO.toInt() || LogQueue.SHARED.isWriter()) {
      return true;
    }
    LongConsumer report =
        lines ->
            queue(
                (text, cause) -> logger.atLevel(level).log(text),
                "{} more lines of this logger were suppressed",
                new Object[] {lines});
    return limit.admits(level.name(), report);
  }

  private void queueLimited(
      BiConsumer<String, Throwable> write, String format, @Nullable Object[] arguments) {
    LongConsumer report =
        lines ->
            queue(
                write,
                "{} more lines of this form were suppressed: {}",
                new Object[] {lines, format});
    if (limit.admits(format, report)) {
      queue(write, format, arguments);
    }
  }

  private static void queue(
      BiConsumer<String, Throwable> write, String format, @Nullable Object[] arguments) {
    FormattingTuple formatted = MessageFormatter.arrayFormat(format, arguments);
    String text = String.valueOf(formatted.getMessage());
    Throwable cause = formatted.getThrowable();
    long queuedAt = System.nanoTime();
    LogQueue.SHARED.add(
        text.length(),
        cause != null,
        () -> {
          // SLF4J stamps a line with the time at which it is written.
          long late = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - queuedAt);
          write.accept(late == 0 ? text : text + " (logged " + late + " s late)", cause);
        });
  }
}
