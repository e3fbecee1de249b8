package synod.storage.file;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import synod.platform.concurrent.Poll;

class ExternalFilesIT {
  @Test
  void onlyAnAccessWithoutProgressHangsAndOnlyUntilItEnds() throws InterruptedException {
    CompletableFuture<String> warning = new CompletableFuture<>();
    CompletableFuture<Void> answer = new CompletableFuture<>();
    Thread reader = new Thread(() -> ExternalFiles.access("dead", warning::complete, answer::join));
    try {
      List<String> hanging =
          ExternalFiles.access(
              "slow",
              () -> {
                reader.start();
                assertThat(
                        Poll.until(
                            Duration.ofSeconds(20),
                            () -> {
                              ExternalFiles.progress();
                              return warning.isDone();
                            }))
                    .as("the warning")
                    .isTrue();
                return ExternalFiles.hanging();
              });
      assertThat(hanging).contains("dead").doesNotContain("slow");
      assertThat(warning.join()).startsWith("dead hangs: it has not answered for 5 s.");
    } finally {
      answer.complete(null);
    }
    reader.join();
    assertThat(ExternalFiles.hanging()).doesNotContain("dead");
  }
}
