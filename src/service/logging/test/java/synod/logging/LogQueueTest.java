package synod.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.slf4j.LoggerFactory;

@Timeout(60)
class LogQueueTest {
  /** Has room for two lines of 1,000 characters. */
  private final LogQueue queue = new LogQueue(5_000);

  private final List<String> written = new CopyOnWriteArrayList<>();

  private void add(String line) {
    queue.add(1_000, false, () -> written.add(line));
  }

  @Test
  void aStalledLogLosesItsOldestLinesAndReportsTheirNumber() {
    CompletableFuture<Void> stalled = new CompletableFuture<>();
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    queue.add(
        0,
        false,
        () -> {
          stalled.complete(null);
          resumed.join();
        });
    stalled.join();
    List.of("a", "b", "c", "d", "e").forEach(this::add);
    queue.flush();
    assertThat(written).isEmpty();
    assertThat(queue.dropped()).isEqualTo(3);

    ListAppender<ILoggingEvent> reports = new ListAppender<>();
    reports.start();
    Logger logger = (Logger) LoggerFactory.getLogger(LogQueue.class);
    logger.addAppender(reports);
    resumed.complete(null);
    queue.flush();
    logger.detachAppender(reports);
    assertThat(written).containsExactly("d", "e");
    assertThat(reports.list.get(0).getFormattedMessage()).startsWith("3 log lines were dropped");
  }

  @Test
  void aClosedQueueHasNoThreadButStillWrites() {
    CompletableFuture<Thread> writer = new CompletableFuture<>();
    queue.add(0, false, () -> writer.complete(Thread.currentThread()));
    queue.open();
    queue.open();
    queue.close();
    queue.flush();
    assertThat(writer.join().isAlive()).as("while one user remains").isTrue();
    queue.close();
    queue.flush();
    assertThat(writer.join().isAlive()).isFalse();

    add("late");
    queue.flush();
    assertThat(written).containsExactly("late");
  }

  @Test
  void aFailedWriteLosesOnlyItsOwnLine() {
    queue.add(
        0,
        false,
        () -> {
          throw new IllegalStateException("the appender is broken");
        });
    add("a");
    queue.flush();
    assertThat(written).containsExactly("a");
    assertThat(queue.dropped()).isEqualTo(1);
  }
}
