package synod.node.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.channels.spi.AbstractInterruptibleChannel;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class FileTasksIT {
  /** Like a FileChannel on a dead file server, which cannot be closed before its call returns. */
  private static final class HangingChannel extends AbstractInterruptibleChannel {
    final CompletableFuture<Thread> caller = new CompletableFuture<>();
    final CompletableFuture<Void> answer = new CompletableFuture<>();

    void write() {
      begin();
      caller.complete(Thread.currentThread());
      answer.join();
    }

    @Override
    protected void implCloseChannel() {
      answer.join();
    }
  }

  @Test
  void aTaskThatHangsInAChannelIsAbandonedAndEndsWhenItsFileAnswers() throws InterruptedException {
    HangingChannel channel = new HangingChannel();
    FileTasks tasks = new FileTasks("n1");
    tasks.repeat("backup", Duration.ofMillis(1), channel::write);
    Thread thread = channel.caller.join();

    tasks.close();
    assertThat(thread.isAlive()).isTrue();

    channel.answer.complete(null);
    thread.join();
  }

  @Test
  void aTaskThatFailsIsRepeated() throws InterruptedException {
    CountDownLatch runs = new CountDownLatch(2);
    try (FileTasks tasks = new FileTasks("n1")) {
      tasks.repeat(
          "failing",
          Duration.ofMillis(1),
          () -> {
            runs.countDown();
            if (runs.getCount() > 0) {
              throw new IllegalStateException("a test");
            }
          });
      runs.await();
    }
  }
}
