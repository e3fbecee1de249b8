package synod.testsupport;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;
import synod.logging.LogQueue;

/**
 * Captures the messages that a logger and its children log at WARN or above, and keeps them off the
 * console. Capturing stops when this appender is closed.
 */
public final class CapturedLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {
  private final Logger logger;
  private final Level least;
  private final Level original;
  private final List<ILoggingEvent> events = new CopyOnWriteArrayList<>();

  public CapturedLog(String name) {
    this(name, Level.WARN);
  }

  /** Captures the messages at another level and above. */
  public CapturedLog(String name, Level least) {
    this.least = least;
    LogQueue.SHARED.flush();
    logger = (Logger) LoggerFactory.getLogger(name);
    original = logger.getLevel();
    if (!logger.isEnabledFor(least)) {
      logger.setLevel(least);
    }
    setContext(logger.getLoggerContext());
    start();
    logger.setAdditive(false);
    logger.addAppender(this);
  }

  /** Returns the messages that are logged at the given level or above while an action runs. */
  public static List<String> during(String name, Level least, Runnable action) {
    try (CapturedLog log = new CapturedLog(name, least)) {
      action.run();
      return log.warnings().stream().map(ILoggingEvent::getFormattedMessage).toList();
    }
  }

  public List<ILoggingEvent> warnings() {
    LogQueue.SHARED.flush();
    return events;
  }

  @Override
  protected void append(ILoggingEvent event) {
    if (event.getLevel().isGreaterOrEqual(least)) {
      event.prepareForDeferredProcessing();
      events.add(event);
    }
  }

  @Override
  public void close() {
    LogQueue.SHARED.flush();
    logger.detachAppender(this);
    logger.setAdditive(true);
    logger.setLevel(original);
    stop();
  }
}
