package synod.node.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import synod.model.internal.AccessControl;
import synod.paxos.Role;

class StatusWaitersTest {
  private final NodeStatus status = new NodeStatus("n1", Set.of(Role.GATEWAY));

  @Test
  void everyChangeThatAffectsReadinessWakesABlockedThread() throws Exception {
    Semaphore evaluations = new Semaphore(0);
    FutureTask<Boolean> waiter =
        new FutureTask<>(
            () ->
                status
                    .waiters()
                    .await(
                        () -> {
                          boolean holds = status.knowsAccess();
                          evaluations.release();
                          return holds;
                        },
                        ChronoUnit.FOREVER.getDuration()));
    new Thread(waiter).start();

    for (Runnable change :
        List.<Runnable>of(
            () -> status.update(NodeStatus.View::withStopping),
            () -> status.access(AccessControl.NONE),
            () -> status.confirmCurrent(true))) {
      assertThat(evaluations.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
      change.run();
    }
    assertThat(waiter.get(1, TimeUnit.MINUTES)).isTrue();
  }

  @Test
  void theConditionIsEvaluatedEvenIfTheTimeoutHasElapsed() throws Exception {
    assertThat(status.waiters().await(() -> true, Duration.ZERO)).isTrue();
    assertThat(status.waiters().await(() -> false, Duration.ofMillis(1))).isFalse();
  }

  @Test
  void aConditionIsEvaluatedOnlyWhileItsCallerWaits() {
    AtomicInteger evaluations = new AtomicInteger();
    status.waiters().until(() -> evaluations.incrementAndGet() < 0).complete(false);
    CompletableFuture<Boolean> current = status.waiters().until(status::hasBeenCurrent);
    assertThat(current).isNotDone();

    status.confirmCurrent(true);

    assertThat(current).isCompletedWithValue(true);
    assertThat(status.waiters().until(status::hasBeenCurrent)).isCompletedWithValue(true);
    assertThat(evaluations).hasValue(1);
  }

  @Test
  void aFailingConditionDoesNotFailTheChange() {
    CompletableFuture<Boolean> waiter =
        status
            .waiters()
            .until(() -> status.hasBeenCurrent() && status.backupProblem().orElseThrow().isEmpty());

    status.confirmCurrent(true);

    assertThat(waiter).isCompletedExceptionally();
  }
}
