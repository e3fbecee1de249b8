package synod.server.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.model.recipe.RecipeKind.ELECTION;
import static synod.model.recipe.RecipeKind.GROUP;
import static synod.model.recipe.RecipeKind.LOCK;
import static synod.model.recipe.RecipeKind.SEMAPHORE;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.client.ConnectionMonitor;
import synod.client.ConnectionMonitor.State;
import synod.client.EphemeralKey;
import synod.client.ForwardingClient;
import synod.client.GroupMember;
import synod.client.GroupMembership;
import synod.client.GroupView;
import synod.client.LeaderElection;
import synod.client.Ownership;
import synod.client.Pending;
import synod.client.Permit;
import synod.client.PrefixCache;
import synod.client.RangeQuery;
import synod.client.ReadOptions;
import synod.client.SynodClient;
import synod.client.SynodLock;
import synod.client.SynodReadWriteLock;
import synod.client.SynodSemaphore;
import synod.client.Txn;
import synod.client.WriteOptions;
import synod.client.WriteResult;
import synod.client.access.InternalClient;
import synod.client.config.ClientSettings;
import synod.client.exception.LockLostException;
import synod.client.exception.RefusedException;
import synod.client.internal.HttpWorker;
import synod.client.thread.Scheduler;
import synod.client.thread.SystemScheduler;
import synod.model.KeyValue;
import synod.model.LossReason;
import synod.model.Reason;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.server.Cable;
import synod.server.OneNode;
import synod.testsupport.Await;
import synod.testsupport.CapturedLog;

/** Tests the recipes against a real node. Each test uses its own keys. */
class RecipesHttpIT {
  private static final Duration SHORT_TTL = Duration.ofSeconds(2);

  /** A test with this TTL would time out if it had to wait for a lease to expire. */
  private static final Duration LONG_TTL = Duration.ofMinutes(5);

  private static final ExecutorService THREADS = Executors.newCachedThreadPool();

  @TempDir static Path directory;
  private static OneNode node;
  private static SynodClient client;

  @BeforeAll
  static void start() throws Exception {
    // These timeouts admit the short TTL.
    node =
        new OneNode(
            directory,
            "synod.timing { election-timeout-min = 480 ms, election-timeout-max = 500 ms }");
    client = connect(node.uri("/").getPort());
  }

  @AfterAll
  static void stop() throws Exception {
    THREADS.shutdownNow();
    client.close();
    node.close();
  }

  private static SynodClient connect(int port) {
    return SynodClient.connect(ClientSettings.builder().node("n1", "127.0.0.1", port).build());
  }

  private static void awaitKeys(String prefix, int count) {
    Await.until(() -> keys(prefix) == count);
  }

  private static long keys(String prefix) {
    return client.count(RangeQuery.prefix(prefix)).block();
  }

  /** Starts counting the requests of a client, except for its long polls. */
  private static AtomicInteger countRequests(SynodClient counted) {
    AtomicInteger requests = new AtomicInteger();
    InternalClient.operations(counted)
        .observe((operation, outcome, nanos) -> requests.incrementAndGet());
    return requests;
  }

  private static <T> T take(BlockingQueue<T> queue) throws InterruptedException {
    T next = queue.poll(20, TimeUnit.SECONDS);
    assertThat(next).isNotNull();
    return next;
  }

  private static <T> T get(Future<T> future) throws Exception {
    return future.get(20, TimeUnit.SECONDS);
  }

  private static void isClosed(Throwable failure) {
    assertThat(failure)
        .isInstanceOfSatisfying(
            RefusedException.class,
            refused -> assertThat(refused.reason()).isEqualTo(Reason.CLOSED));
  }

  private static boolean onOtherThread(Callable<Boolean> task) throws Exception {
    return get(THREADS.submit(task));
  }

  @Test
  void aLockIsGrantedInRequestOrderAndSkipsWaitersThatGaveUp() throws Exception {
    SynodLock lock = client.lock("order", LONG_TTL);
    Ownership first = lock.acquire();
    Future<Ownership> second = THREADS.submit(lock::acquire);
    awaitKeys(LOCK.prefix("order"), 2);
    Future<Ownership> interrupted = THREADS.submit(lock::acquire);
    awaitKeys(LOCK.prefix("order"), 3);
    Future<Ownership> third = THREADS.submit(lock::acquire);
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
  void aWriteIsFencedByALockOfAnotherNamespace() throws Exception {
    SynodClient locks = new ForwardingClient(client.namespace("fence/")) {}.namespace("locks/");
    SynodClient data = client.namespace("fence/data/");
    Ownership first = locks.lock("a", LONG_TTL).acquire();
    Txn fenced = data.transaction().ifHeld(first).put("k", "v");
    assertThat(get(fenced.commit()).succeeded()).isTrue();
    first.close();

    // The successor reuses the lease, so only the revision distinguishes the two keys.
    try (Ownership second = locks.lock("a", LONG_TTL).acquire()) {
      assertThat(get(fenced.commit()).succeeded()).isFalse();
      assertThat(get(client.transaction().ifHeld(second).commit()).succeeded()).isTrue();
    }
  }

  @Test
  void closingANamespaceEndsOnlyWhatItHasCreated() throws Exception {
    try (SynodClient parent = connect(node.uri("/").getPort())) {
      Ownership outside = parent.namespace("closed/").lock("other", LONG_TTL).acquire();
      parent.lock("spare", LONG_TTL).acquire().close();
      SynodClient view = parent.namespace("closed/");
      Ownership withSpareLease = view.lock("a", LONG_TTL).acquire();
      Ownership nested = view.namespace("inner/").lock("b", LONG_TTL).acquire();
      PrefixCache cache = get(view.namespace("inner/").cache("c/"));

      view.close();

      assertThat(List.of(withSpareLease, nested))
          .allSatisfy(each -> assertThat(each.lossReason()).hasValue(LossReason.CLOSED));
      assertThatThrownBy(cache::entries).satisfies(RecipesHttpIT::isClosed);
      assertThatThrownBy(view.get("a")::block).satisfies(RecipesHttpIT::isClosed);
      assertThat(parent.count(RangeQuery.prefix("closed/")).block()).isOne();
      outside.close();
    }
  }

  @Test
  void aFailingListenerDoesNotHideATermFromTheOtherListeners() throws Exception {
    CompletableFuture<LossReason> revoked = new CompletableFuture<>();
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    LeaderElection.Listener failing =
        new LeaderElection.Listener() {
          @Override
          public void elected(Ownership leadership) {
            throw new IllegalStateException("the application's own mistake");
          }

          @Override
          public void revoked(LossReason reason) {
            revoked.complete(reason);
          }
        };
    LeaderElection election =
        client.election("others").listener(failing).listener(new Worker("b", events)).start();
    assertThat(List.of(take(events), take(events))).containsExactly("b elected", "b revoked");
    assertThat(revoked).isCompletedWithValue(LossReason.LISTENER_FAILED);
    election.close();
  }

  @Test
  void onlyTheHoldingThreadReentersAndUnlocks() throws Exception {
    SynodLock lock = client.lock("reentrant");
    lock.lock();
    long token = lock.token();
    assertThat(lock.tryLock()).isTrue();
    assertThat(lock.token()).isEqualTo(token);
    assertThat(lock.getHoldCount()).isEqualTo(2);
    assertThatThrownBy(() -> get(THREADS.submit(lock::unlock)))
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
  void closingAClientEndsItsWaitersAndCandidates() throws Exception {
    try (Ownership held = client.lock("closing").acquire();
        LeaderElection leader = client.election("closing").start()) {
      leader.awaitLeadership();
      SynodClient closing = connect(node.uri("/").getPort());
      Future<Ownership> waiter = THREADS.submit(closing.lock("closing", LONG_TTL)::acquire);
      LeaderElection candidate = closing.election("closing").ttl(LONG_TTL).start();
      awaitKeys(LOCK.prefix("closing"), 2);
      awaitKeys(ELECTION.prefix("closing"), 2);
      closing.close();
      assertThatThrownBy(() -> get(waiter)).cause().satisfies(RecipesHttpIT::isClosed);
      assertThatThrownBy(closing.lock("closing")::tryLock).satisfies(RecipesHttpIT::isClosed);
      assertThatThrownBy(() -> candidate.awaitLeadership(Duration.ofSeconds(20)))
          .satisfies(RecipesHttpIT::isClosed);
      candidate.close();
      assertThatThrownBy(candidate::awaitLeadership).satisfies(RecipesHttpIT::isClosed);
      awaitKeys(LOCK.prefix("closing"), 1);
      awaitKeys(ELECTION.prefix("closing"), 1);
      assertThat(held.isHeld()).isTrue();
    }
  }

  /** Records a candidate's events. Like a leader's main loop, it runs until it is interrupted. */
  private record Worker(String name, BlockingQueue<String> events)
      implements LeaderElection.Listener {
    @Override
    public void elected(Ownership leadership) throws Exception {
      events.add(name + " elected");
      new CompletableFuture<Void>().get();
    }

    @Override
    public void revoked(LossReason reason) {
      events.add(name + " revoked");
    }

    LeaderElection join(SynodClient via, String election, Duration ttl) {
      return via.election(election).value(name).ttl(ttl).listener(this).start();
    }
  }

  @Test
  void aLeaderStopsBeforeItHandsOverAndIsKnownToObservers() throws Exception {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    try (PrefixCache observer =
        client
            .election("handover")
            .observe(leader -> seen.add(leader.map(KeyValue::text).orElse("nobody")))
            .block()) {
      assertThat(take(seen)).isEqualTo("nobody");
      LeaderElection ann = new Worker("ann", events).join(client, "handover", LONG_TTL);
      assertThat(take(events)).isEqualTo("ann elected");
      assertThat(take(seen)).isEqualTo("ann");
      LeaderElection bob = new Worker("bob", events).join(client, "handover", LONG_TTL);
      awaitKeys(ELECTION.prefix("handover"), 2);
      assertThat(client.election("handover").leader().block().map(KeyValue::text)).hasValue("ann");

      ann.resign();
      assertThat(ann.isLeader()).isFalse();
      assertThat(take(events)).isEqualTo("ann revoked");
      assertThat(take(events)).isEqualTo("bob elected");
      assertThat(take(seen)).isEqualTo("bob");

      bob.close();
      assertThat(events.poll()).isEqualTo("bob revoked");
      assertThat(take(events)).isEqualTo("ann elected");
      ann.close();
      assertThat(client.election("handover").leader().block()).isEmpty();
      observer.reached(client.get("a").block().revision()).block();
      assertThat(observer.entries()).isEmpty();
    }
  }

  @Test
  void aCandidateWhoseListenerFailsResignsAndMayCloseItself() throws Exception {
    AtomicInteger terms = new AtomicInteger();
    CompletableFuture<LeaderElection> started = new CompletableFuture<>();
    CompletableFuture<Void> closed = new CompletableFuture<>();
    LeaderElection.Listener listener =
        leadership -> {
          if (terms.incrementAndGet() == 1) {
            throw new IllegalStateException("the application's own mistake");
          }
          started.join().close();
          closed.complete(null);
        };
    started.complete(client.election("failing").ttl(LONG_TTL).listener(listener).start());
    get(closed);
    awaitKeys(ELECTION.prefix("failing"), 0);
    assertThat(terms).hasValue(2);
  }

  @Test
  void anAwaitedLeadershipHasTimeRemainingUntilItEnds() throws Exception {
    LeaderElection election = client.election("awaited").ttl(LONG_TTL).start();
    Ownership leadership = election.awaitLeadership();
    assertThat(leadership.remaining()).isPositive().isLessThanOrEqualTo(LONG_TTL);

    get(election.closeAsync());
    assertThat(leadership.remaining()).isZero();
  }

  @Test
  void aListenerWhoseTurnComesAfterTheLeadershipIsNotCalled() throws Exception {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    LeaderElection election =
        client
            .election("turns")
            .listener(new Worker("first", events))
            .listener(new Worker("second", events))
            .start();
    assertThat(take(events)).isEqualTo("first elected");
    get(election.closeAsync());
    assertThat(events).containsExactly("first revoked");
  }

  @Test
  void anOverwrittenEphemeralKeyIsLeftAloneAfterItsLeaseIsLost() throws Exception {
    try (SynodClient own = connect(node.uri("/").getPort());
        EphemeralKey key = own.ephemeralKey("taken", "old", SHORT_TTL)) {
      get(key.registered());
      long lease = client.get("taken").block().entry().orElseThrow().lease();
      client.put("taken", "new").block();
      client.keepLease(lease).block().close();
      Await.until(() -> InternalClient.lostLeases(own) > 0);
      CompletableFuture<Void> checked = new CompletableFuture<>();
      InternalClient.operations(own)
          .observe(
              (operation, outcome, nanos) -> {
                if (operation instanceof Operation.Read) {
                  checked.complete(null);
                }
              });
      get(checked);
      assertThat(client.get("taken").block().text()).hasValue("new");
    }
  }

  @Test
  void waitingForARevisionFailsWhenTheCacheIsClosed() throws Exception {
    PrefixCache cache = get(client.cache("closed/"));
    CompletableFuture<Void> before = cache.reached(Long.MAX_VALUE);

    cache.close();

    assertThatThrownBy(() -> get(before)).cause().satisfies(RecipesHttpIT::isClosed);
    assertThatThrownBy(cache.reached(cache.revision())::block).satisfies(RecipesHttpIT::isClosed);
  }

  @Test
  void anEndlessTimeoutIsAccepted() throws Exception {
    Duration endless = ChronoUnit.FOREVER.getDuration();

    get(client.put("endless", "value", WriteOptions.DEFAULT.withTimeout(endless)));

    assertThat(get(client.get("endless", ReadOptions.LINEARIZABLE.withTimeout(endless))).text())
        .hasValue("value");
  }

  @Test
  void aCacheEndsIfItsCallerTimesOut() throws Exception {
    CompletableFuture<PrefixCache> loaded = new CompletableFuture<>();
    CompletableFuture<Void> proceed = new CompletableFuture<>();
    PrefixCache.Listener slow =
        (cache, changes) -> {
          loaded.complete(cache);
          proceed.join();
        };
    Pending<PrefixCache> result = client.cache("late/", slow);
    get(loaded);
    result.orTimeout(0, TimeUnit.SECONDS).exceptionally(late -> null).join();
    proceed.complete(null);
    get(get(loaded).ended().toCompletableFuture());
  }

  @Test
  void electionsAndEphemeralKeysRecoverFromAnOutageThatTheMonitorReports() throws Exception {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    BlockingQueue<State> states = new LinkedBlockingQueue<>();
    try (Cable cable = new Cable(node.uri("/").getPort());
        SynodClient cutOff =
            SynodClient.connect(
                ClientSettings.builder()
                    .node("n1", "127.0.0.1", cable.port())
                    .requestTimeout(SHORT_TTL)
                    .build());
        ConnectionMonitor monitor = cutOff.monitor(states::add);
        EphemeralKey key = cutOff.ephemeralKey("members/ann", "here", SHORT_TTL);
        LeaderElection election = new Worker("ann", events).join(cutOff, "outage", SHORT_TTL)) {
      assertThat(take(states)).isEqualTo(State.CONNECTED);
      assertThat(take(events)).isEqualTo("ann elected");
      get(key.registered());

      cable.unplug();
      assertThat(take(events)).isEqualTo("ann revoked");
      assertThat(take(states)).isEqualTo(State.DISCONNECTED);
      assertThat(monitor.problem()).isPresent();
      awaitKeys("members/", 0);
      assertThat(key.isRegistered()).isFalse();

      cable.plugIn();
      assertThat(take(events)).isEqualTo("ann elected");
      assertThat(election.isLeader()).isTrue();
      assertThat(take(states)).isEqualTo(State.CONNECTED);
      awaitKeys("members/", 1);
      client.delete("members/ann").block();
      awaitKeys("members/", 1);
    }
    assertThat(take(states)).isEqualTo(State.CLOSED);
    assertThat(client.get("members/ann").block().entry()).isEmpty();
  }

  @Test
  void readersShareALockAndDoNotOvertakeAWaitingWriter() throws Exception {
    SynodReadWriteLock lock = client.readWriteLock("shared", LONG_TTL);
    Ownership first = lock.readLock().acquire();
    Ownership second = lock.readLock().tryAcquire().orElseThrow();
    Future<Ownership> writer = THREADS.submit(client.lock("shared", LONG_TTL)::acquire);
    awaitKeys(LOCK.prefix("shared"), 3);
    Future<Ownership> late = THREADS.submit(lock.readLock()::acquire);
    awaitKeys(LOCK.prefix("shared"), 4);

    second.close();
    assertThat(lock.readLock().tryAcquire()).isEmpty();
    assertThat(writer).isNotDone();
    first.close();
    assertThat(get(writer).token()).isGreaterThan(second.token());
    assertThat(late).isNotDone();
    get(writer).close();
    get(late).close();
  }

  @Test
  void aWriterMayReadButAReaderCannotUpgrade() throws Exception {
    SynodReadWriteLock lock = client.readWriteLock("upgrade", LONG_TTL);
    lock.writeLock().lock();
    lock.readLock().lock();
    lock.writeLock().unlock();

    assertThat(onOtherThread(lock.writeLock()::tryLock)).isFalse();
    lock.readLock().tryAcquire().orElseThrow().close();
    assertThatThrownBy(lock.writeLock()::lock).hasMessageContaining("cannot be upgraded");
    assertThatThrownBy(lock.writeLock()::acquire).hasMessageContaining("would wait for itself");
    assertThatThrownBy(lock.writeLock()::unlock).isInstanceOf(IllegalMonitorStateException.class);
    lock.readLock().unlock();
    assertThat(onOtherThread(lock.writeLock()::tryLock)).isTrue();
  }

  @Test
  void anyReleasedPermitGoesToTheFirstWaiter() throws Exception {
    SynodSemaphore semaphore = client.semaphore("permits", 2, LONG_TTL);
    Permit oldest = semaphore.acquire();
    Permit newest = semaphore.tryAcquire().orElseThrow();
    assertThat(semaphore.tryAcquire()).isEmpty();
    // A process with a newer configuration has one more permit.
    client.semaphore("permits", 3).tryAcquire().orElseThrow().close();
    Future<Permit> first = THREADS.submit(semaphore::acquire);
    awaitKeys(SEMAPHORE.prefix("permits"), 3);
    Future<Permit> second = THREADS.submit(semaphore::acquire);
    awaitKeys(SEMAPHORE.prefix("permits"), 4);

    oldest.close();
    assertThatThrownBy(oldest::release).hasMessageContaining("already released");
    Permit third = get(first);
    assertThat(second).isNotDone();
    third.close();
    get(second).close();
    newest.close();
  }

  @Test
  void aGroupShowsTheLatestMemberOfEachIdInJoiningOrder() throws Exception {
    GroupMembership.Builder group = client.group("crew").ttl(LONG_TTL);
    try (GroupMembership observer = group.observe();
        GroupMembership old = group.payload("old").join("a/b")) {
      assertThat(get(old.ready()).self()).map(GroupMember::id).hasValue("a/b");
      GroupMembership other = group.payload("other").join("z");
      get(other.ready());
      try (GroupMembership restarted = group.payload("new").join("a/b")) {
        assertThat(get(restarted.ready()).members())
            .map(GroupMember::payload)
            .containsExactly("other", "new");
        Await.until(() -> old.view().self().isEmpty());
        other.close();
        Await.until(
            () -> observer.view().members().equals(restarted.view().self().stream().toList()));
      }
    }
    awaitKeys(GROUP.prefix("crew"), 0);
  }

  @Test
  void neitherAStrayKeyNorAFailingListenerHidesAMember() throws Exception {
    client.put(GROUP.prefix("stray"), "").block();
    CompletableFuture<GroupMember> seen = new CompletableFuture<>();
    try (GroupMembership member =
        client
            .group("stray")
            .listener(
                view -> {
                  throw new IllegalStateException("this listener always fails");
                })
            .listener(view -> view.self().ifPresent(seen::complete))
            .join("a")) {
      assertThat(get(member.ready()).members()).containsExactly(get(seen));
    }
  }

  @Test
  void unusableNamesAndAnEndlessTtlAreRejected() {
    assertThatThrownBy(() -> client.lock("")).hasMessageContaining("the lock is empty");
    assertThatThrownBy(() -> client.election("")).hasMessageContaining("the election is empty");
    assertThatThrownBy(() -> client.group("g").join("")).hasMessageContaining("of g is empty");
    assertThatThrownBy(() -> client.counter("x".repeat(901))).hasMessageContaining("901 bytes");
    assertThatThrownBy(() -> client.semaphore("\ud800", 1)).hasMessageContaining("surrogate");
    assertThatThrownBy(() -> client.etcdLock("_synod")).hasMessageContaining("reserved");
    assertThatThrownBy(() -> client.lock("endless", Duration.ofSeconds(Long.MAX_VALUE)))
        .hasMessageContaining("at most 285 years");
    assertThatThrownBy(() -> client.lock("brief", Duration.ofMillis(500)))
        .hasMessageStartingWith("the TTL of 500 ms is too short");
  }

  @Test
  void aClosingClientReleasesNothingUntilItsHolderHasBeenNotified() throws Exception {
    SynodClient closing = connect(node.uri("/").getPort());
    BlockingQueue<Long> keysAfterNotice = new LinkedBlockingQueue<>();
    Consumer<String> notice =
        name -> {
          // A revocation that did not wait for this callback would precede this write.
          closing.put("notice", name).block();
          keysAfterNotice.add(keys(name));
        };
    Ownership lock = closing.lock("noticed", LONG_TTL).acquire();
    // One caller that stops waiting must not suppress the other callbacks.
    lock.lost().toCompletableFuture().cancel(false);
    lock.lost().thenRun(() -> notice.accept(LOCK.prefix("noticed")));
    CompletableFuture<Ownership> elected = new CompletableFuture<>();
    LeaderElection.Listener leader =
        new LeaderElection.Listener() {
          @Override
          public void elected(Ownership leadership) {
            elected.complete(leadership);
          }

          @Override
          public void revoked(LossReason reason) {
            notice.accept(ELECTION.prefix("noticed"));
          }
        };
    closing.election("noticed").ttl(LONG_TTL).listener(leader).start();
    get(elected);
    Consumer<GroupView> member =
        view -> {
          if (closing.isClosed() && view.self().isEmpty() && !view.members().isEmpty()) {
            notice.accept(GROUP.prefix("noticed"));
          }
        };
    get(closing.group("noticed").ttl(LONG_TTL).listener(member).join("ann").ready());

    closing.close();

    assertThat(keysAfterNotice).containsExactly(1L, 1L, 1L);
    assertThat(List.of(LOCK, ELECTION, GROUP)).allMatch(kind -> keys(kind.prefix("noticed")) == 0);
  }

  @Test
  void aClosingClientKeepsEveryScopedLockUntilItsWorkHasEnded() throws Exception {
    SynodClient closing = connect(node.uri("/").getPort());
    CountDownLatch working = new CountDownLatch(5);
    CountDownLatch notified = new CountDownLatch(5);
    CompletableFuture<Void> workEnded = new CompletableFuture<>();
    Function<CompletionStage<String>, CompletableFuture<Void>> work =
        lost -> {
          lost.thenRun(notified::countDown);
          working.countDown();
          return workEnded;
        };
    closing.lock("busy-async", LONG_TTL).withLockAsync(held -> work.apply(held.lost()));
    closing.semaphore("busy-async", 1, LONG_TTL).withPermitAsync(held -> work.apply(held.lost()));
    THREADS.submit(
        () ->
            closing
                .lock("busy-task", LONG_TTL)
                .callWithLock(held -> work.apply(held.lost()).get()));
    THREADS.submit(
        () -> {
          try (Ownership held = closing.lock("busy-try", LONG_TTL).tryAcquire().orElseThrow()) {
            return work.apply(held.lost()).get();
          }
        });
    THREADS.submit(
        () -> {
          try (Permit held = closing.semaphore("busy-try", 1, LONG_TTL).acquire()) {
            return work.apply(held.lost()).get();
          }
        });
    working.await();

    try {
      closing.close();

      notified.await();
      assertThat(List.of("busy-async", "busy-task", "busy-try"))
          .allMatch(name -> client.lock(name).tryAcquire().isEmpty());
      assertThat(List.of("busy-async", "busy-try"))
          .allMatch(name -> client.semaphore(name, 1).tryAcquire().isEmpty());
    } finally {
      workEnded.complete(null);
    }
  }

  @Test
  void aClosingClientRenewsALockUntilItsHolderHasStopped() throws Exception {
    SynodClient closing = connect(node.uri("/").getPort());
    Ownership lock = closing.lock("stopping", SHORT_TTL).acquire();
    Runnable awaitRenewal =
        () -> {
          long expiry = System.nanoTime() + SHORT_TTL.toNanos();
          Await.until(
              () -> {
                long now = System.nanoTime();
                Duration remaining = lock.remaining();
                assertThat(remaining).isPositive();
                return now + remaining.toNanos() > expiry;
              });
        };
    CompletableFuture<Void> stopped = lock.lost().thenRun(awaitRenewal).toCompletableFuture();

    closing.close();

    get(stopped);
    assertThat(lock.isHeld()).isFalse();
    assertThat(keys(LOCK.prefix("stopping"))).isZero();
  }

  @Test
  void recipesOfDifferentKindsOrNamesAreIndependent() throws Exception {
    client.put("orders/last", "two chairs").block();
    for (String name : List.of("orders/cart", "orders%2Fcart", "orders/read", "orders")) {
      assertThat(client.lock(name).tryAcquire()).as(name).isPresent();
    }
    assertThat(client.semaphore("orders", 1).tryAcquire()).isPresent();
    assertThat(get(client.counter("orders").add(1))).isEqualTo(1);
    try (GroupMembership group = client.group("orders").join("ann");
        LeaderElection election = client.election("orders").start()) {
      assertThat(get(group.ready()).members()).hasSize(1);
      assertThat(election.awaitLeadership(Duration.ofSeconds(20))).isPresent();
    }
    // As in etcdctl, every key under the name is a request.
    assertThat(client.etcdLock("orders").tryAcquire()).isEmpty();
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
  void aDowngradeAdmitsEarlierReadersButNoWriter() throws Exception {
    SynodReadWriteLock lock = client.readWriteLock("downgrade", LONG_TTL);
    Ownership first = lock.writeLock().acquire();
    assertThatThrownBy(lock.readLock()::acquire).hasMessageContaining("downgrade or release");
    Pending<Ownership> reader = lock.readLock().acquireAsync();
    awaitKeys(LOCK.prefix("downgrade"), 2);
    Pending<Ownership> writer = lock.writeLock().acquireAsync();
    awaitKeys(LOCK.prefix("downgrade"), 3);
    assertThat(reader).isNotDone();

    get(lock.downgrade(first));
    get(reader).close();
    assertThatThrownBy(lock.writeLock()::acquire).hasMessageContaining("cannot be upgraded");
    assertThatThrownBy(lock.writeLock()::lock).hasMessageContaining("cannot be upgraded");
    assertThat(lock.readLock().tryAcquire()).isEmpty();
    assertThat(writer).isNotDone();
    first.close();
    get(writer).close();
    lock.writeLock().acquire().close();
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

  @Test
  void watchesStopSharingAReadThatReturnsLargeUnwatchedValues() throws Exception {
    try (SynodClient own = connect(node.uri("/").getPort());
        PrefixCache low = get(own.cache("feed/a/"));
        PrefixCache high = get(own.cache("feed/z/"))) {
      AtomicInteger unwanted = new AtomicInteger();
      InternalClient.operations(own)
          .observe(
              (operation, outcome, nanos) -> {
                if (outcome instanceof Outcome.Answered answered
                    && answered.answer() instanceof Query.ChangesAnswer page) {
                  unwanted.addAndGet(page.changes().size());
                }
              });
      for (int i = 0; i < 10; i++) {
        long revision = client.put("feed/m", "x".repeat(100_000)).block().revision();
        get(low.reached(revision));
        get(high.reached(revision));
      }
      assertThat(unwanted).hasValueLessThan(3);
    }
  }

  @Test
  void concurrentAdditionsShareTheirRequestsButFailAlone() throws Exception {
    try (SynodClient counted = connect(node.uri("/").getPort())) {
      get(counted.counter("many").add(1));
      AtomicInteger requests = countRequests(counted);
      Pending<Long> overflow = counted.counter("many").add(Long.MAX_VALUE);
      List<Pending<Long>> sums = new ArrayList<>();
      for (int i = 0; i < 1_000; i++) {
        sums.add(counted.counter("many").add(1));
      }
      assertThat(sums).extracting(Pending::block).contains(2L, 1_001L).doesNotHaveDuplicates();
      assertThatThrownBy(() -> get(overflow)).hasCauseInstanceOf(ArithmeticException.class);
      assertThat(requests).hasValueLessThanOrEqualTo(2 * 1_001);
    }
  }

  @Test
  void aMemberChangesItsPayloadAndKeepsItsToken() throws Exception {
    try (GroupMembership observer = client.group("draining").observe();
        GroupMembership member = client.group("draining").payload("serving").join("ann")) {
      long token = get(member.ready()).self().orElseThrow().token();
      member.setPayload("stopping");
      member.setPayload("stopped");
      List<GroupMember> expected = List.of(new GroupMember("ann", "stopped", token));
      Await.until(() -> observer.view().members().equals(expected));
    }
  }

  @Test
  void recipesWorkThroughADecorator() throws Exception {
    AtomicInteger deletes = new AtomicInteger();
    SynodClient counting =
        new ForwardingClient(client) {
          @Override
          public Pending<WriteResult> delete(byte[] key, WriteOptions options) {
            deletes.incrementAndGet();
            return super.delete(key, options);
          }
        };

    counting.lock("decorated").acquire().close();

    assertThat(deletes).hasValue(1);
  }

  @Test
  void recipesWorkThroughADecoratorOfAProxy() throws Exception {
    InvocationHandler toClient = (proxy, method, arguments) -> method.invoke(client, arguments);
    Class<?>[] types = {SynodClient.class};
    var proxy = (SynodClient) Proxy.newProxyInstance(getClass().getClassLoader(), types, toClient);
    SynodClient decorator = new ForwardingClient(proxy) {};

    assertThat(InternalClient.isMock(decorator)).isFalse();
    try (Ownership held = decorator.lock("proxied").acquire()) {
      assertThat(held.isHeld()).isTrue();
      assertThat(client.lock("proxied").tryAcquire()).isEmpty();
    }
  }

  @Test
  void aThreadReentersALockThroughAnEqualNamespace() {
    client.namespace("tenant/").lock("again").lock();

    assertThat(client.namespace("tenant/").lock("again").tryLock()).isTrue();
    assertThat(client.namespace("other/").lock("again").getHoldCount()).isZero();
    client.namespace("tenant/").lock("again").unlock();
    client.namespace("tenant/").lock("again").unlock();
    assertThat(keys("tenant/")).isZero();
  }
}
