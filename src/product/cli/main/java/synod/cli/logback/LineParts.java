package synod.cli.logback;

import ch.qos.logback.classic.spi.ILoggingEvent;
import java.time.Instant;
import synod.cli.io.ProgramName;
import synod.logging.Log;
import synod.logging.LogQueue;

/** The time and the text of an event, which both formats of the log show. */
final class LineParts {
  private LineParts() {}

  static Instant timeOf(ILoggingEvent event) {
    return LogQueue.SHARED.timeOfCurrentLine().orElseGet(event::getInstant);
  }

  /** Puts the launcher's name into advice, but not into a key that looks like a command. */
  static String message(ILoggingEvent event, ProgramName programName) {
    String text = String.valueOf(event.getFormattedMessage());
    return Log.quotesClients(event.getLoggerName()) ? text : programName.adapt(text);
  }
}
