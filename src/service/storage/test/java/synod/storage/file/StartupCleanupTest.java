package synod.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class StartupCleanupTest {
  private final RuntimeException cause = new IllegalStateException("the cause");

  @Test
  void logsTheCauseWhileClosingHangs() {
    CompletableFuture<String> logged = new CompletableFuture<>();
    AppenderBase<ILoggingEvent> log =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            logged.complete(event.getThrowableProxy().getMessage());
          }
        };
    log.start();
    Logger logger = (Logger) LoggerFactory.getLogger(StartupCleanup.class);
    logger.addAppender(log);
    try {
      StartupCleanup.close(cause, () -> logged.get(30, TimeUnit.SECONDS));
    } finally {
      logger.detachAppender(log);
    }

    assertThat(logged).isCompletedWithValue("the cause");
  }

  @Test
  void aFailureToCloseNeitherReplacesTheCauseNorLeavesAnythingOpen() {
    IOException second = new IOException("cannot close");
    List<String> closed = new ArrayList<>();
    AutoCloseable broken =
        () -> {
          throw second;
        };

    StartupCleanup.close(cause, () -> closed.add("state"), broken, null, () -> closed.add("lock"));

    assertThat(closed).containsExactly("state", "lock");
    assertThat(cause.getSuppressed()).containsExactly(second);
  }
}
