package synod.log;

import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.FormattingTuple;
import org.slf4j.helpers.MessageFormatter;

/**
 * A node's logger. It passes lines to SLF4J through the {@link LogQueue}, so that the node keeps
 * serving even if the appender of an embedding application blocks. Formats and arguments follow
 * SLF4J's rules, and are evaluated by the calling thread. Thread-safe.
 */
public final class Log {
  private final Logger logger;

  private Log(Logger logger) {
    this.logger = logger;
  }

  public static Log of(Class<?> owner) {
    return of(owner.getName());
  }

  public static Log of(String name) {
    return new Log(LoggerFactory.getLogger(name));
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
      queue(logger::info, format, arguments);
    }
  }

  public void warn(String format, @Nullable Object... arguments) {
    if (logger.isWarnEnabled()) {
      queue(logger::warn, format, arguments);
    }
  }

  public void error(String format, @Nullable Object... arguments) {
    if (logger.isErrorEnabled()) {
      queue(logger::error, format, arguments);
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
