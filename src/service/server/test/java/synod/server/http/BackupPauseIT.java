package synod.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.access.memory.MemoryBudget;
import synod.access.read.SliceSink;
import synod.access.serving.SharedResources;
import synod.admin.backup.Backups;
import synod.model.internal.AccessControl;
import synod.server.OneNode;
import synod.testsupport.Await;

@Timeout(60)
class BackupPauseIT {
  /** A client that stops reading after the first part, and reports how long ago that was. */
  private static final class Paused implements SliceSink<Backups.Part> {
    final AtomicInteger checks = new AtomicInteger();
    volatile Duration pause = Duration.ofSeconds(40);

    @Override
    public CompletionStage<Void> accept(
        Backups.Part part, MemoryBudget.Reservation memory, boolean isLast) {
      if (memory != null) {
        memory.release();
      }
      return new CompletableFuture<>();
    }

    @Override
    public boolean isClosed() {
      return false;
    }

    @Override
    public String client() {
      return "a";
    }

    @Override
    public boolean isStalledFor(Duration time) {
      checks.incrementAndGet();
      return pause.compareTo(time) > 0;
    }
  }

  @Test
  void aBackupSurvivesAPauseButNotAStall(@TempDir Path directory) throws Exception {
    OneNode node = new OneNode(directory);
    try {
      node.send("PUT", "/v1/kv/a", "v".repeat(900_000));
      SharedResources resources = node.resources();
      Backups backups = new Backups(resources);
      Paused client = new Paused();
      CompletableFuture<Void> sent =
          CompletableFuture.completedFuture(client)
              .thenComposeAsync(
                  to ->
                      backups.send(
                          0, false, access -> AccessControl.Verdict.ALLOWED, part -> part, to),
                  resources.loop());

      Await.until(() -> client.checks.get() >= 3 || sent.isDone());
      assertThat(sent).isNotDone();

      client.pause = Duration.ofMinutes(6);
      assertThat(sent)
          .failsWithin(Duration.ofSeconds(10))
          .withThrowableThat()
          .withMessageContaining("too slowly");
    } finally {
      node.close();
    }
  }
}
