package synod.cli.logback;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import synod.cli.io.ProgramName;
import synod.cli.io.Timestamps;

/**
 * One line per event: time, level and message, followed by any stack trace. A message that does not
 * begin with the node's name is preceded by the node and the logger.
 */
final class TextLine extends LayoutBase<ILoggingEvent> {

  @Override
  public String doLayout(ILoggingEvent event) {
    String level = event.getLevel().toString();
    String logger = event.getLoggerName();
    // Read the node name for each line, because logging may start before the name is known.
    String node = System.getProperty("synod.node", "-");
    String message = LineParts.message(event, ProgramName.CURRENT);
    boolean namesNode = message.startsWith(node + " ") || message.startsWith(node + ": ");
    return new StringBuilder(Timestamps.format(LineParts.timeOf(event)))
        .append(' ')
        .append(level)
        .append(" ".repeat(6 - level.length()))
        .append(namesNode ? "" : node + " " + logger.substring(logger.lastIndexOf('.') + 1) + " - ")
        .append(message)
        .append(System.lineSeparator())
        .append(ThrowableProxyUtil.asString(event.getThrowableProxy()))
        .toString();
  }
}
