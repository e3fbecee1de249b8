package synod.node.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import synod.model.internal.AccessControl;
import synod.node.TestFacts;
import synod.node.role.RoleActorTest;

class FactWaitersTest {
  private final TestFacts facts = new TestFacts(RoleActorTest.config());
  private final AuthState access = facts.monitor.access();

  @Test
  void everyChangeThatAffectsReadinessWakesABlockedThread() throws Exception {
    Semaphore evaluations = new Semaphore(0);
    FutureTask<Boolean> waiter =
        new FutureTask<>(
            () ->
                facts
                    .monitor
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
            facts::beginToStop,
            () ->
                facts
                    .learner
                    .users()
                    .publish(
                        new AccessControl(1, false, new byte[1], new TreeMap<>(), new TreeMap<>())),
            () -> facts.confirmByRead(true))) {
      assertThat(evaluations.tryAcquire(1, TimeUnit.MINUTES)).isTrue();
      change.run();
    }
    assertThat(waiter.get(1, TimeUnit.MINUTES)).isTrue();
  }

  @Test
  void theConditionIsEvaluatedEvenIfTheTimeoutHasElapsed() throws Exception {
    assertThat(facts.monitor.waiters().await(() -> true, Duration.ZERO)).isTrue();
    assertThat(facts.monitor.waiters().await(() -> false, Duration.ofMillis(1))).isFalse();
  }

  @Test
  void aConditionIsEvaluatedOnlyWhileItsCallerWaits() {
    AtomicInteger evaluations = new AtomicInteger();
    facts.monitor.waiters().until(() -> evaluations.incrementAndGet() < 0).complete(false);
    CompletableFuture<Boolean> current = facts.monitor.waiters().until(access::hasBeenCurrent);
    assertThat(current).isNotDone();

    facts.confirmByRead(true);

    assertThat(current).isCompletedWithValue(true);
    assertThat(facts.monitor.waiters().until(access::hasBeenCurrent)).isCompletedWithValue(true);
    assertThat(evaluations).hasValue(1);
  }

  @Test
  void aFailingConditionDoesNotFailTheChange() {
    CompletableFuture<Boolean> waiter =
        facts
            .monitor
            .waiters()
            .until(() -> access.hasBeenCurrent() && Optional.<Boolean>empty().orElseThrow());

    facts.confirmByRead(true);

    assertThat(waiter).isCompletedExceptionally();
  }
}
