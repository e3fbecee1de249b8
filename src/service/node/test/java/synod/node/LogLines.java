package synod.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import org.slf4j.LoggerFactory;
import synod.log.LogQueue;

/** Captures the messages of a logger and its children, and keeps them off the console. */
public final class LogLines {
  private LogLines() {}

  /** Returns the messages that are logged at the given level or above while an action runs. */
  public static List<String> during(String name, Level level, Runnable action) {
    Logger logger = (Logger) LoggerFactory.getLogger(name);
    Level before = logger.getLevel();
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    LogQueue.SHARED.flush();
    logger.setLevel(level);
    logger.setAdditive(false);
    logger.addAppender(log);
    try {
      action.run();
    } finally {
      LogQueue.SHARED.flush();
      logger.detachAppender(log);
      logger.setAdditive(true);
      logger.setLevel(before);
    }
    return log.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
  }
}
