package synod.cli.logback;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.LayoutBase;
import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import synod.cli.io.ProgramName;

/** One JSON object per line. The field names are those of etcd's log, plus {@code node}. */
final class JsonLine extends LayoutBase<ILoggingEvent> {
  private final DateTimeFormatter time =
      DateTimeFormatter.ofPattern("yyyy-MM-dd'T'HH:mm:ss.SSSSSSXXX")
          .withZone(ZoneId.systemDefault());

  @Override
  public String doLayout(ILoggingEvent event) {
    StringBuilder line = new StringBuilder();
    field(line, "level", event.getLevel().toString().toLowerCase(Locale.ROOT));
    field(line, "ts", time.format(LineParts.timeOf(event)));
    field(line, "logger", event.getLoggerName());
    field(line, "node", System.getProperty("synod.node", ""));
    field(line, "msg", LineParts.message(event, ProgramName.CURRENT));
    field(line, "stacktrace", ThrowableProxyUtil.asString(event.getThrowableProxy()));
    return line.append("}\n").toString();
  }

  private static void field(StringBuilder line, String name, String value) {
    if (!value.isEmpty()) {
      line.append(line.isEmpty() ? "{\"" : ",\"").append(name).append("\":\"");
      JsonStringEncoder.getInstance().quoteAsString(value, line);
      line.append('"');
    }
  }
}
