package synod.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import synod.client.ForwardingClient;
import synod.client.SynodClient;
import synod.client.exception.LockLostException;
import synod.junit.SynodCluster;

/** Two registries represent two instances of an application. */
class SynodLockRegistryIT {
  private static final Duration TTL = Duration.ofMinutes(1);

  private static SynodCluster cluster;
  private static SynodClient client;

  private final SynodLockRegistry here = new SynodLockRegistry(client, "locks/", TTL);

  /** A thread re-enters the locks of one client, so the other instance needs its own. */
  private final SynodLockRegistry there =
      new SynodLockRegistry(new ForwardingClient(client) {}, "locks/", TTL);

  private final ExecutorService threads = Executors.newCachedThreadPool();

  @BeforeAll
  static void start() throws InterruptedException {
    cluster = SynodCluster.start(1);
    client = cluster.client();
  }

  @AfterAll
  static void stop() {
    client.close();
    cluster.close();
  }

  @AfterEach
  void noStateRemainsForUnusedLocks() {
    threads.shutdownNow();
    assertThat(here.size() + there.size()).isZero();
  }

  @Test
  void anUnusableNameOrTtlFailsBeforeALockIsRequested() {
    assertThatThrownBy(() -> here.obtain("x".repeat(1_000))).hasMessageContaining("1006 bytes");
    assertThatThrownBy(() -> new SynodLockRegistry(client, "locks/", Duration.ZERO))
        .hasMessageContaining("TTL");
  }

  @Test
  void theLocksOfOneNameAreEqual() {
    assertThat(here.obtain("order"))
        .isEqualTo(here.obtain("order"))
        .hasSameHashCodeAs(here.obtain("order"))
        .isNotEqualTo(here.obtain("invoice"))
        .isNotEqualTo(there.obtain("order"));
  }

  @Test
  void aLockIsReentrantAcrossCallsOfObtain() throws Exception {
    here.obtain("order").lock();
    here.obtain("order").lockInterruptibly();
    here.obtain("order").unlock();
    assertThat(there.obtain("order").tryLock(50, TimeUnit.MILLISECONDS)).isFalse();

    here.obtain("order").unlock();

    assertThat(there.obtain("order").tryLock()).isTrue();
    there.obtain("order").unlock();
  }

  @Test
  void namesWithSlashesAreIndependent() {
    here.obtain("order/7").lock();

    assertThat(there.obtain("order").tryLock()).isTrue();

    there.obtain("order").unlock();
    here.obtain("order/7").unlock();
  }

  @Test
  void theApplicationsKeysDoNotBlockALock() {
    client.put("locks/report/last", "7").block();

    assertThat(here.obtain("report").tryLock()).isTrue();

    here.obtain("report").unlock();
  }

  @Test
  void unlockingALostLockReportsTheLossAndLeavesTheLockUsable() {
    here.obtain("lost").lock();
    client.transaction().deletePrefix("_synod/locks/locks%2Flost/").commit().block();

    assertThatThrownBy(here.obtain("lost")::unlock).isInstanceOf(LockLostException.class);

    assertThat(here.obtain("lost").tryLock()).isTrue();
    here.obtain("lost").unlock();
  }

  @Test
  void onlyTheHoldingThreadCanUnlock() {
    here.obtain("order").lock();

    assertThatThrownBy(() -> threads.submit(here.obtain("order")::unlock).get())
        .hasCauseInstanceOf(IllegalMonitorStateException.class);

    here.obtain("order").unlock();
  }

  @Test
  void anInterruptedWaiterLeavesNothingBehind() {
    there.obtain("order").lock();
    Thread.currentThread().interrupt();

    assertThatThrownBy(here.obtain("order")::lockInterruptibly)
        .isInstanceOf(InterruptedException.class);

    there.obtain("order").unlock();
  }

  @Test
  void threadsOfTwoInstancesTakeTurnsWithRisingTokens() throws Exception {
    List<Long> tokens = new ArrayList<>();
    List<Callable<Void>> workers = new ArrayList<>();
    for (SynodLockRegistry registry : List.of(here, here, there, there)) {
      workers.add(
          () -> {
            for (int i = 0; i < 5; i++) {
              registry.executeLocked(
                  "order",
                  () -> {
                    long token = registry.token("order");
                    tokens.add(token);
                    Thread.sleep(2);
                    tokens.add(token);
                  });
            }
            return null;
          });
    }

    for (Future<Void> worker : threads.invokeAll(workers)) {
      worker.get();
    }

    assertThat(tokens).hasSize(40).isSorted();
    assertThat(tokens.stream().distinct()).hasSize(20);
  }
}
