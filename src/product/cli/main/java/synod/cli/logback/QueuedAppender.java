package synod.cli.logback;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Optional;
import synod.cli.logs.LogRotation;
import synod.logging.LogQueue;
import synod.storage.file.ExternalFiles;

/** Passes the lines of libraries through the queue as well, because they log on the loop too. */
final class QueuedAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
  private final Appender<ILoggingEvent> target;
  private final Optional<LogRotation> rotation;

  /**
   * @param rotated the file in which the target's lines end up, if its size must be limited
   */
  QueuedAppender(Appender<ILoggingEvent> target, Optional<Path> rotated) {
    this.target = target;
    rotation = rotated.map(file -> new LogRotation(file, LogRotation.PART_BYTES));
    start();
  }

  @Override
  protected void append(ILoggingEvent event) {
    LogQueue.SHARED.add(
        String.valueOf(event.getFormattedMessage()).length(),
        event.getThrowableProxy() != null,
        () -> ExternalFiles.access(target.getName(), this::warnOnConsole, () -> write(event)));
  }

  /** The first line opens the target, because opening a file can hang like writing to it. */
  private void write(ILoggingEvent event) {
    if (!target.isStarted()) {
      target.start();
    }
    rotation.ifPresent(log -> log.rotateIfFull(reason -> target.doAppend(warning(reason))));
    target.doAppend(event);
  }

  /** Logback would drop a line that an appender passes to a logger. */
  private ILoggingEvent warning(String text) {
    Logger logger = ((LoggerContext) target.getContext()).getLogger(LogRotation.class);
    return new LoggingEvent(Logger.FQCN, logger, Level.WARN, text, null, null);
  }

  /**
   * A log file that hangs cannot show the warning about itself. Standard error may hang as well, so
   * the warning gets a thread of its own, which does not hold the lock of {@link System#err}.
   */
  private void warnOnConsole(String warning) {
    if (!isConsole(target.getName())) {
      PrintStream err =
          new PrintStream(new FileOutputStream(FileDescriptor.err), true, StandardCharsets.UTF_8);
      Thread thread = new Thread(() -> err.println("synod: " + warning), "synod-log-warning");
      thread.setDaemon(true);
      thread.start();
    }
  }

  static boolean isConsole(String target) {
    return target.equals("System.out") || target.equals("System.err");
  }
}
