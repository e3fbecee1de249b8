package synod.cli.logback;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import synod.cli.io.ProgramName;
import synod.logging.Log;
import synod.logging.LogQueue;

class LoggingTest {
  private static String line(Level level, Throwable failure) {
    Logger logger = new LoggerContext().getLogger("synod.node.events");
    return new TextLine()
        .doLayout(
            new LoggingEvent("", logger, level, "{} is up", failure, new Object[] {"a peer"}));
  }

  @Test
  void aLineHasTimeLevelNodeLoggerAndMessage() {
    assertThat(line(Level.INFO, null))
        .matches(
            "[-0-9]{10} [:0-9]{8}\\.\\d{6}(Z|[-+][:0-9]{5}) INFO  \\S+ events - a peer is up\\R");
  }

  @Test
  void aJsonLineHasTheFieldsOfEtcdsLogAndEscapesItsText() throws IOException {
    Logger logger = new LoggerContext().getLogger("synod.events");
    String message = "\"a\"\n\\b";
    String line =
        new JsonLine()
            .doLayout(new LoggingEvent("", logger, Level.WARN, message, new Error("why"), null));
    assertThat(line).hasLineCount(1);
    JsonNode json = new ObjectMapper().readTree(line);
    assertThat(json.path("level").asText()).isEqualTo("warn");
    assertThat(json.path("msg").asText()).isEqualTo(message);
    assertThat(json.path("stacktrace").asText()).startsWith("java.lang.Error: why");
    assertThat(OffsetDateTime.parse(json.path("ts").asText()))
        .isBeforeOrEqualTo(OffsetDateTime.now(ZoneOffset.UTC));
  }

  @Test
  void eachLevelOfALibrarysLoggerHasARateLimit() {
    LoggerContext logs = new LoggerContext();
    logs.addTurboFilter(new RateLimit());
    ListAppender<ILoggingEvent> written = new ListAppender<>();
    written.start();
    Logger library = logs.getLogger("a.library");
    library.setLevel(Level.WARN);
    library.addAppender(written);

    for (int i = 0; i < 500; i++) {
      assertThat(library.isWarnEnabled()).isTrue();
      library.warn("line " + i);
    }
    library.error("rare");

    assertThat(written.list)
        .map(ILoggingEvent::getMessage)
        .hasSize(101)
        .endsWith("line 99", "rare");
  }

  @Test
  void aLineThatWaitsInTheQueueKeepsTheTimeOfItsEvent() {
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    CompletableFuture<String> written = new CompletableFuture<>();
    LogQueue.SHARED.add(0, false, resumed::join);
    LogQueue.SHARED.add(0, false, () -> written.complete(line(Level.INFO, null)));
    OffsetDateTime queued = OffsetDateTime.now(ZoneOffset.UTC);
    resumed.complete(null);

    String[] words = written.join().split(" ");
    assertThat(OffsetDateTime.parse(words[0] + "T" + words[1])).isBeforeOrEqualTo(queued);
  }

  @Test
  void aStackTraceFollowsWithItsCauses() {
    assertThat(line(Level.ERROR, new IllegalStateException("outer", new Error("inner"))))
        .containsPattern(
            " ERROR \\S+ events - a peer is up\\Rjava.lang.IllegalStateException: outer\\R\\tat ")
        .contains("Caused by: java.lang.Error: inner")
        .endsWith(System.lineSeparator());
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aLibraryDoesNotWaitForTheReaderOfTheLog() {
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    CompletableFuture<String> written = new CompletableFuture<>();
    AppenderBase<ILoggingEvent> pipe =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            resumed.join();
            written.complete(event.getFormattedMessage());
          }
        };
    pipe.setName("System.out");
    pipe.start();
    Logger logger = new LoggerContext().getLogger("io.netty");
    new QueuedAppender(pipe, Optional.empty())
        .doAppend(new LoggingEvent("", logger, Level.WARN, "slow", null, null));
    resumed.complete(null);
    assertThat(written.join()).isEqualTo("slow");
  }

  @Test
  void aLineNamesItsNodeOnce() {
    String message = System.getProperty("synod.node", "-") + " acceptor is up";
    assertThat(new TextLine().doLayout(event("synod.events", message)))
        .endsWith(" INFO  " + message + System.lineSeparator());
  }

  @Test
  void adviceNamesTheLauncherButAKeyThatLooksLikeAdviceIsUnchanged() {
    ProgramName programName = new ProgramName("scripts/synod");
    String text = "\"synod health\"";
    assertThat(LineParts.message(event("synod.events", text), programName))
        .isEqualTo("\"scripts/synod health\"");
    for (String logger : List.of(Log.VERBOSE + ".requests", Log.AUDIT, Log.SLOW)) {
      assertThat(LineParts.message(event(logger, text), programName)).isEqualTo(text);
    }
  }

  private static LoggingEvent event(String logger, String message) {
    return new LoggingEvent(
        "", new LoggerContext().getLogger(logger), Level.INFO, message, null, null);
  }
}
