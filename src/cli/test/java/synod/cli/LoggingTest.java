package synod.cli;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LoggingEvent;
import org.junit.jupiter.api.Test;

class LoggingTest {
  private static String line(Level level, Throwable failure) {
    Logger logger = new LoggerContext().getLogger("synod.node.events");
    return new Logging.Line()
        .doLayout(new LoggingEvent("", logger, level, "{} is up", failure, new Object[] {"n1"}));
  }

  @Test
  void aLineHasTimeLevelNodeLoggerAndMessage() {
    assertThat(line(Level.INFO, null))
        .matches("[-0-9]{10} [:0-9]{8}\\.\\d{3} INFO  \\S+ events - n1 is up\\R");
  }

  @Test
  void aStackTraceFollowsWithItsCauses() {
    assertThat(line(Level.ERROR, new IllegalStateException("outer", new Error("inner"))))
        .containsPattern(
            " ERROR \\S+ events - n1 is up\\Rjava.lang.IllegalStateException: outer\\R\\tat ")
        .contains("Caused by: java.lang.Error: inner")
        .endsWith(System.lineSeparator());
  }
}
