package synod.server.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.model.recipe.RecipeKind.LOCK;
import static synod.model.recipe.RecipeKind.SEMAPHORE;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import synod.client.Ownership;
import synod.client.Pending;
import synod.client.Permit;
import synod.client.RangeQuery;
import synod.client.SynodClient;
import synod.client.SynodLock;
import synod.client.access.InternalClient;
import synod.client.config.ClientSettings;
import synod.client.exception.LockLostException;
import synod.client.internal.HttpWorker;
import synod.client.thread.Scheduler;
import synod.client.thread.SystemScheduler;
import synod.model.LossReason;
import synod.server.Cable;
import synod.testsupport.Await;
import synod.testsupport.CapturedLog;

/** Tests exclusive locks. */
class LocksIT extends RecipeFixture {

  @Test
  void aLockIsGrantedInRequestOrderAndSkipsWaitersThatGaveUp() throws Exception {
    SynodLock lock = client.lock("order", LONG_TTL);
    Ownership first = lock.acquire();
    Future<Ownership> second = threads.submit(lock::acquire);
    awaitKeys(LOCK.prefix("order"), 2);
    Future<Ownership> interrupted = threads.submit(lock::acquire);
    awaitKeys(LOCK.prefix("order"), 3);
    Future<Ownership> third = threads.submit(lock::acquire);
    awaitKeys(LOCK.prefix("order"), 4);
    assertThat(lock.tryAcquire()).isEmpty();
    assertThat(lock.tryAcquire(Duration.ofMillis(20))).isEmpty();
    assertThat(second).isNotDone();

    interrupted.cancel(true);
    Thread.currentThread().interrupt();
    first.close();
    assertThat(Thread.interrupted()).isTrue();
    assertThat(first.isHeld()).isFalse();
    Ownership next = get(second);
    assertThat(next.token()).isGreaterThan(first.token());
    assertThat(third).isNotDone();
    next.close();
    get(third).close();
    awaitKeys(LOCK.prefix("order"), 0);
  }

  @Test
  void aTimeoutAtAboutTheMomentOfTheGrantLeavesNoLockBehind() throws Exception {
    for (int i = 0; i < 40; i++) {
      SynodLock lock = client.lock("race/" + i, LONG_TTL);
      Ownership first = lock.acquire();
      Pending<Optional<Ownership>> second = lock.tryAcquireAsync(Duration.ofMillis(1 + i / 2));
      first.close();
      get(second).ifPresent(Ownership::close);
      Pending<Ownership> cancelled = lock.acquireAsync();
      LockSupport.parkNanos(i * 100_000L);
      if (!cancelled.cancel(false)) {
        get(cancelled).close();
      }
    }
    awaitKeys("_synod/locks/race", 0);
  }

  @Test
  void aCallerThatCompletesTheResultWithdrawsItsRequest() throws Exception {
    SynodLock lock = client.lock("limited", LONG_TTL);
    try (Ownership held = lock.acquire()) {
      CompletableFuture<Ownership> failed = lock.acquireAsync().toCompletableFuture();
      CompletableFuture<Optional<Ownership>> replaced = lock.tryAcquireAsync(LONG_TTL);
      CompletableFuture<?> scoped = lock.withLockAsync(never -> client.put("limited", "ran"));
      awaitKeys(LOCK.prefix("limited"), 4);

      failed.completeExceptionally(new IllegalStateException("the caller's time limit"));
      replaced.complete(Optional.empty());
      scoped.cancel(false);

      awaitKeys(LOCK.prefix("limited"), 1);
      assertThat(held.isHeld()).isTrue();
    }
    assertThat(keys("limited")).isZero();
  }

  @Test
  void aNestedAcquireThrowsInsteadOfWaitingForItself() throws Exception {
    SynodLock lock = client.lock("nested", LONG_TTL);
    try (Ownership outer = lock.acquire()) {
      assertThatThrownBy(client.lock("nested")::acquire).hasMessageContaining("wait for itself");
      assertThatThrownBy(lock::lock).hasMessageContaining("wait for itself");
      assertThat(outer.isHeld()).isTrue();
    }
    int depth = lock.callWithLock(outer -> lock.callWithLock(inner -> lock.getHoldCount()));
    assertThat(depth).isEqualTo(2);
    assertThat(keys(LOCK.prefix("nested"))).isZero();
  }

  @Test
  void aScopedTaskNeedsNoResult() throws InterruptedException {
    SynodLock lock = client.lock("no-result", LONG_TTL);
    List<Ownership> seen = new ArrayList<>();
    Consumer<Ownership> consumer = seen::add;
    lock.withLock(
        held -> {
          seen.add(held);
        });
    lock.withLock(held -> seen.add(held));
    lock.withLock(held -> consumer.accept(held));
    lock.withLock(seen::add);
    lock.withLock(consumer);
    assertThat(seen).hasSize(5).noneMatch(Ownership::isHeld);

    IOException checked = new IOException("the application's own failure");
    assertThatThrownBy(
            () ->
                lock.withLock(
                    held -> {
                      throw checked;
                    }))
        .isSameAs(checked);
    assertThat(keys(LOCK.prefix("no-result"))).isZero();
  }

  @Test
  void aScopedLockIsReleasedHoweverItsTaskEnds() throws Exception {
    SynodLock lock = client.lock("scoped", LONG_TTL);
    RuntimeException mistake = new IllegalArgumentException("the application's own mistake");
    SynodLock.Task<CompletionStage<Void>, RuntimeException> throwing =
        held -> {
          throw mistake;
        };
    assertThatThrownBy(() -> lock.callWithLock(throwing)).isSameAs(mistake);
    assertThatThrownBy(lock.withLockAsync(throwing::run)::block).isSameAs(mistake);
    assertThatThrownBy(lock.withLockAsync(held -> null)::block).hasMessageContaining("no stage");
    assertThatThrownBy(lock.withLockAsync(held -> client.delete(held.key()))::block)
        .isInstanceOfSatisfying(
            LockLostException.class, e -> assertThat(e.reason()).isEqualTo(LossReason.REVOKED));
    assertThat(keys(LOCK.prefix("scoped"))).isZero();

    CompletableFuture<Permit> started = new CompletableFuture<>();
    CompletableFuture<Void> work = new CompletableFuture<>();
    Pending<Void> result =
        client
            .semaphore("scoped", 1, LONG_TTL)
            .withPermitAsync(
                permit -> {
                  started.complete(permit);
                  return work;
                });
    get(started);
    result.cancel(false);
    assertThat(get(started).isHeld()).as("the task is still running").isTrue();
    work.complete(null);
    awaitKeys(SEMAPHORE.prefix("scoped"), 0);
  }

  @Test
  void onlyTheHoldingThreadReentersAndUnlocks() throws Exception {
    SynodLock lock = client.lock("reentrant");
    lock.lock();
    long token = lock.token();
    assertThat(lock.tryLock()).isTrue();
    assertThat(lock.token()).isEqualTo(token);
    assertThat(lock.getHoldCount()).isEqualTo(2);
    assertThatThrownBy(() -> get(threads.submit(lock::unlock)))
        .hasCauseExactlyInstanceOf(IllegalMonitorStateException.class);

    lock.unlock();
    assertThat(onOtherThread(lock::tryLock)).isFalse();
    lock.unlock();
    assertThat(lock.isHeldByCurrentThread()).isFalse();
    assertThat(onOtherThread(lock::tryLock)).isTrue();
  }

  @Test
  void aLockWhoseThreadHasEndedIsReportedAndStaysHeldUntilItsKeyIsDeleted() throws Exception {
    SynodLock lock = client.lock("abandoned", LONG_TTL);
    try (CapturedLog log = new CapturedLog(Ownership.class.getName())) {
      FutureTask<Ownership> locking =
          new FutureTask<>(
              () -> {
                lock.lock();
                return lock.ownership();
              });
      new Thread(locking, "forgetful").start();
      String key = new String(get(locking).key(), StandardCharsets.UTF_8);

      Await.until(
          () ->
              log.warnings().stream()
                  .map(event -> event.getFormattedMessage())
                  .anyMatch(line -> line.contains("forgetful has ended") && line.contains(key)));
      assertThat(lock.tryLock()).isFalse();

      client.delete(key).block();
      assertThat(lock.tryLock()).isTrue();
      lock.unlock();
    }
  }

  @Test
  void anUncontendedLockTakesTwoRequests() throws Exception {
    try (SynodClient counted = connect(node.uri("/").getPort())) {
      SynodLock lock = counted.lock("quick", LONG_TTL);
      lock.acquire().close();
      AtomicInteger requests = countRequests(counted);
      lock.acquire().close();
      assertThat(requests).hasValue(2);
    }
  }

  @Test
  void aPartitionedHolderNoticesItsLostLockBeforeTheNextHolderGetsIt() throws Exception {
    try (Cable cable = new Cable(node.uri("/").getPort());
        SynodClient cutOff = connect(cable.port())) {
      Ownership first = cutOff.lock("cut", SHORT_TTL).acquire();
      cable.cut();
      try (Ownership second = client.lock("cut").acquire()) {
        assertThat(first.isHeld()).isFalse();
        assertThat(second.token()).isGreaterThan(first.token());
      }
      assertThat(get(first.lost().toCompletableFuture())).isNotEmpty();
      assertThatThrownBy(first::close).isInstanceOf(LockLostException.class);
      cable.unplug();
    }
  }

  @Test
  void aDeletedKeyMeansThatTheLockIsLost() throws Exception {
    SynodLock lock = client.lock("deleted", LONG_TTL);
    lock.lock();
    client.delete(lock.ownership().key()).block();
    assertThat(get(lock.ownership().lost().toCompletableFuture())).contains("deleted");
    assertThat(lock.isHeldByCurrentThread()).isFalse();
    assertThat(lock.ownership().remaining()).isZero();
    assertThatThrownBy(lock::lock).isInstanceOf(LockLostException.class);
    assertThatThrownBy(lock::unlock).isInstanceOf(LockLostException.class);
    assertThat(lock.tryLock()).isTrue();
    lock.unlock();
  }

  @Test
  void aFreeLockIsTakenWithTheShortestTimeout() throws Exception {
    for (int i = 0; i < 10; i++) {
      assertThat(client.lock("tiny").tryLock(1, TimeUnit.NANOSECONDS)).isTrue();
      assertThat(onOtherThread(() -> client.lock("tiny").tryLock(1, TimeUnit.NANOSECONDS)))
          .isFalse();
      client.lock("tiny").unlock();
      awaitKeys(LOCK.prefix("tiny"), 0);
    }
  }

  @Test
  void aLossIsReportedHoweverTheLockIsReleased() throws Exception {
    Ownership closed = client.lock("unnoticed", LONG_TTL).acquire();
    client.delete(closed.key()).block();
    assertThatThrownBy(closed::close).isInstanceOf(LockLostException.class);
    assertThat(get(closed.lost().toCompletableFuture())).contains("deleted");
    closed.close();

    Ownership released = client.lock("unnoticed", LONG_TTL).acquire();
    client.delete(released.key()).block();
    assertThatThrownBy(() -> get(released.release())).hasCauseInstanceOf(LockLostException.class);

    Permit permit = client.semaphore("unnoticed", 1, LONG_TTL).acquire();
    RangeQuery permits = RangeQuery.prefix(SEMAPHORE.prefix("unnoticed"));
    client.keepLease(client.range(permits).block().entries().get(0).lease()).block().close();
    assertThat(get(permit.lost().toCompletableFuture())).contains("revoked");
    assertThatThrownBy(permit::close).isInstanceOf(LockLostException.class);
  }

  @Test
  void aLossIsReportedAfterAPauseInWhichNoTimerHasFired() throws Exception {
    AtomicLong paused = new AtomicLong();
    Scheduler system = new SystemScheduler();
    Scheduler pausing =
        new Scheduler() {
          @Override
          public long nanoTime() {
            return system.nanoTime() + paused.get();
          }

          @Override
          public Future<?> later(Duration delay, Runnable task) {
            return system.later(delay, task);
          }

          @Override
          public Executor callbacks() {
            return system.callbacks();
          }
        };
    ClientSettings settings = ClientSettings.of("127.0.0.1:" + node.uri("/").getPort());
    try (SynodClient own = InternalClient.create(new HttpWorker(settings), pausing)) {
      Ownership closed = own.lock("paused/closed", LONG_TTL).acquire();
      Ownership polled = own.lock("paused/polled", LONG_TTL).acquire();
      paused.set(LONG_TTL.toNanos());

      assertThatThrownBy(closed::close).isInstanceOf(LockLostException.class);
      get(closed.lost().toCompletableFuture());
      assertThat(polled.isHeld()).isFalse();
      get(polled.lost().toCompletableFuture());
    }
  }

  @Test
  void aHandoverCostsAFewRequestsHoweverManyWait() throws Exception {
    int waiters = 60;
    try (SynodClient counted = connect(node.uri("/").getPort())) {
      Ownership first = client.lock("busy", LONG_TTL).acquire();
      List<CompletableFuture<Void>> served = new ArrayList<>();
      for (int i = 0; i < waiters; i++) {
        served.add(
            counted
                .lock("busy", LONG_TTL)
                .acquireAsync()
                .thenCompose(Ownership::release)
                .toCompletableFuture());
      }
      awaitKeys(LOCK.prefix("busy"), waiters + 1);
      AtomicInteger requests = countRequests(counted);
      first.close();
      for (CompletableFuture<Void> waiter : served) {
        get(waiter);
      }
      assertThat(requests).hasValueLessThan(12 * waiters);
    }
  }
}
