package synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import synod.logging.LogQueue;
import synod.model.request.Outcome;

/** Tests a node whose logging is configured by an embedding application. */
class StalledLogClusterIT {
  @Test
  void aNodeElectsALeaderAndServesWhileTheAppenderBlocks(@TempDir Path directory) throws Exception {
    CompletableFuture<Void> stalled = new CompletableFuture<>();
    CompletableFuture<Void> resumed = new CompletableFuture<>();
    AppenderBase<ILoggingEvent> appender =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            stalled.complete(null);
            resumed.join();
          }
        };
    appender.start();
    Logger logger = (Logger) LoggerFactory.getLogger("synod.events");
    Level before = logger.getLevel();
    logger.setLevel(Level.INFO);
    logger.addAppender(appender);
    try (TestCluster cluster = new TestCluster(directory, 1, "")) {
      try {
        cluster.startAll();
        assertThat(cluster.put("n1", "k", "v")).isInstanceOf(Outcome.Written.class);
        TestCluster.await(stalled::isDone, "the appender blocks");
      } finally {
        resumed.complete(null);
      }
    } finally {
      LogQueue.SHARED.flush();
      logger.detachAppender(appender);
      logger.setLevel(before);
    }
  }
}
