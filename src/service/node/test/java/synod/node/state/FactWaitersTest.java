package synod.node.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import synod.model.internal.AccessControl;
import synod.paxos.Role;

class FactWaitersTest {
  private final NodeFacts facts = new NodeFacts("n1", Set.of(Role.GATEWAY));
  private final AccessKnowledge access = new AccessKnowledge(facts.waiters());

  @Test
  void everyChangeThatAffectsReadinessWakesABlockedThread() throws Exception {
    Semaphore evaluations = new Semaphore(0);
    FutureTask<Boolean> waiter =
        new FutureTask<>(
            () ->
                facts
                    .waiters()
                    .await(
                        () -> {
                          boolean holds = access.isKnown();
                          evaluations.release();
                          return holds;
                        },
                        ChronoUnit.FOREVER.getDuration()));
    new Thread(waiter).start();

    for (Runnable change :
        List.<Runnable>of(
            () -> facts.update(NodeFacts.View::withStopping),
            () -> access.control(AccessControl.NONE),
            () -> access.confirmCurrent(true))) {
      assertThat(evaluations.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
      change.run();
    }
    assertThat(waiter.get(1, TimeUnit.MINUTES)).isTrue();
  }

  @Test
  void theConditionIsEvaluatedEvenIfTheTimeoutHasElapsed() throws Exception {
    assertThat(facts.waiters().await(() -> true, Duration.ZERO)).isTrue();
    assertThat(facts.waiters().await(() -> false, Duration.ofMillis(1))).isFalse();
  }

  @Test
  void aConditionIsEvaluatedOnlyWhileItsCallerWaits() {
    AtomicInteger evaluations = new AtomicInteger();
    facts.waiters().until(() -> evaluations.incrementAndGet() < 0).complete(false);
    CompletableFuture<Boolean> current = facts.waiters().until(access::hasBeenCurrent);
    assertThat(current).isNotDone();

    access.confirmCurrent(true);

    assertThat(current).isCompletedWithValue(true);
    assertThat(facts.waiters().until(access::hasBeenCurrent)).isCompletedWithValue(true);
    assertThat(evaluations).hasValue(1);
  }

  @Test
  void aFailingConditionDoesNotFailTheChange() {
    CompletableFuture<Boolean> waiter =
        facts
            .waiters()
            .until(() -> access.hasBeenCurrent() && Optional.<Boolean>empty().orElseThrow());

    access.confirmCurrent(true);

    assertThat(waiter).isCompletedExceptionally();
  }
}
