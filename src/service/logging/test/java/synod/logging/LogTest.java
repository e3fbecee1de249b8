package synod.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

class LogTest {
  private static final String NAME = LogTest.class.getName();

  private final List<Runnable> timers = new ArrayList<>();
  private final Log log = Log.limited(NAME, 3, (delay, task) -> timers.add(task));

  private long admitted(Level level) {
    return IntStream.range(0, 10).filter(i -> log.admitsDirectLine(level)).count();
  }

  @Test
  void theSuppressedLinesOfALibraryAreCounted() {
    ListAppender<ILoggingEvent> written = new ListAppender<>();
    written.start();
    ((Logger) LoggerFactory.getLogger(NAME)).addAppender(written);

    assertThat(admitted(Level.DEBUG)).isEqualTo(10);
    assertThat(admitted(Level.ERROR)).isEqualTo(3);
    timers.forEach(Runnable::run);
    CompletableFuture<Long> ofQueue = new CompletableFuture<>();
    LogQueue.SHARED.add(0, false, () -> ofQueue.complete(admitted(Level.ERROR)));

    assertThat(ofQueue.join()).as("queued lines have been counted before").isEqualTo(10);
    assertThat(written.list)
        .map(ILoggingEvent::toString)
        .singleElement()
        .asString()
        .matches(
            "\\[ERROR] 7 more lines of this logger were suppressed( \\(logged \\d+ s late\\))?");
  }
}
