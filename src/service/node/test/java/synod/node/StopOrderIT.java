package synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.model.internal.Command;
import synod.node.health.NodeEvent;
import synod.storage.file.DirectoryLock;

@Tag("nightly")
class StopOrderIT {
  @Test
  void theStorageStaysOpenUntilTheLearnerHasFinishedApplying(@TempDir Path directory)
      throws Exception {
    CompletableFuture<Void> applying = new CompletableFuture<>();
    CompletableFuture<Void> finished = new CompletableFuture<>();
    try (TestCluster cluster = new TestCluster(directory, 1, "").startAll()) {
      Node node = cluster.node("n1");
      Path data = node.api().config().dataDirectory();
      cluster.put("n1", "a", "");
      node.api().monitor().events().wantEntries(true);
      node.api()
          .monitor()
          .events()
          .listen(
              event -> {
                if (event instanceof NodeEvent.EntriesApplied) {
                  applying.complete(null);
                  finished.join();
                }
              });
      CompletableFuture<?> stopped;
      try {
        cluster.send("n1", new Command.Tick());
        applying.get(20, TimeUnit.SECONDS);
        stopped = node.stop().toCompletableFuture();
        TestFacts.actors(node.api()).system().getWhenTerminated().toCompletableFuture().join();

        assertThatThrownBy(() -> stopped.get(1, TimeUnit.SECONDS))
            .isInstanceOf(TimeoutException.class);
        assertThatThrownBy(() -> DirectoryLock.acquire(data)).hasMessageContaining("in use");
      } finally {
        finished.complete(null);
      }
      assertThat(stopped).succeedsWithin(TestCluster.TIMEOUT);
      DirectoryLock.acquire(data).close();
    }
  }
}
