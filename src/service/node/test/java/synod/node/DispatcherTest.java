package synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import synod.node.config.ConfigFiles;

/** Tests the threads that actor-system.conf configures for Akka's connections and membership. */
class DispatcherTest {
  /** Number of busy tasks; exceeds the dispatcher's maximum number of threads. */
  private static final int BUSY = 32;

  @Test
  void aTaskFromAnotherThreadRunsWhileActorsKeepAllThreadsBusy() throws Exception {
    ActorTestKit kit =
        ActorTestKit.create(
            ConfigFiles.DEFAULT.load().withOnlyPath("akka.actor.default-dispatcher"));
    Executor pool = kit.system().executionContext();
    AtomicBoolean over = new AtomicBoolean();
    try {
      CountDownLatch begun = new CountDownLatch(BUSY);
      for (int i = 0; i < BUSY; i++) {
        pool.execute(
            () -> {
              begun.countDown();
              keepBusy(pool, over);
            });
      }

      assertThat(begun.await(10, TimeUnit.SECONDS)).isTrue();
    } finally {
      over.set(true);
      kit.shutdownTestKit();
    }
  }

  /** Keeps the pool busy, like an actor whose mailbox is never empty. */
  private static void keepBusy(Executor pool, AtomicBoolean over) {
    if (!over.get()) {
      pool.execute(() -> keepBusy(pool, over));
    }
  }
}
