package synod.http;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;
import synod.log.LogQueue;

/**
 * Captures the messages that a logger and its children log at WARN or above, and keeps them off the
 * console. Capturing stops when this appender is closed.
 */
public final class CapturedLog extends AppenderBase<ILoggingEvent> implements AutoCloseable {
  private final Logger logger;
  private final List<ILoggingEvent> events = new CopyOnWriteArrayList<>();

  public CapturedLog(String name) {
    LogQueue.SHARED.flush();
    logger = (Logger) LoggerFactory.getLogger(name);
    setContext(logger.getLoggerContext());
    start();
    logger.setAdditive(false);
    logger.addAppender(this);
  }

  public List<ILoggingEvent> warnings() {
    LogQueue.SHARED.flush();
    return events;
  }

  @Override
  protected void append(ILoggingEvent event) {
    if (event.getLevel().isGreaterOrEqual(Level.WARN)) {
      event.prepareForDeferredProcessing();
      events.add(event);
    }
  }

  @Override
  public void close() {
    LogQueue.SHARED.flush();
    logger.detachAppender(this);
    logger.setAdditive(true);
    stop();
  }
}
