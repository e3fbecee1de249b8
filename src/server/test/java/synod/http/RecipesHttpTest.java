package synod.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.client.ForwardingClient;
import synod.client.InternalClient;
import synod.client.Pending;
import synod.client.RangeQuery;
import synod.client.ReadOptions;
import synod.client.SynodClient;
import synod.client.WriteOptions;
import synod.client.WriteResult;
import synod.client.config.ClientSettings;
import synod.client.exception.LockLostException;
import synod.client.exception.RefusedException;
import synod.client.ConnectionMonitor;
import synod.client.ConnectionMonitor.State;
import synod.client.EphemeralKey;
import synod.client.GroupMember;
import synod.client.GroupMembership;
import synod.client.GroupView;
import synod.client.LeaderElection;
import synod.client.Ownership;
import synod.client.Permit;
import synod.client.PrefixCache;
import synod.client.SynodLock;
import synod.client.SynodReadWriteLock;
import synod.client.SynodSemaphore;
import synod.model.KeyValue;
import synod.model.request.Operation;

/** Tests the recipes against a real node. Each test uses its own keys. */
class RecipesHttpTest {
  private static final Duration SHORT_TTL = Duration.ofSeconds(2);

  /** A test with this TTL would time out if it had to wait for a lease to expire. */
  private static final Duration LONG_TTL = Duration.ofMinutes(5);

  private static final ExecutorService THREADS = Executors.newCachedThreadPool();

  @TempDir static Path directory;
  private static OneNode node;
  private static SynodClient client;

  @BeforeAll
  static void start() throws Exception {
    node = new OneNode(directory);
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

  private static void awaitQueue(String name, int length) {
    ServerFixture.await(
        () ->
            client.count(RangeQuery.prefix(name + "/"), ReadOptions.LINEARIZABLE).await()
                == length);
  }

  private static <T> T take(BlockingQueue<T> queue) throws InterruptedException {
    T next = queue.poll(20, TimeUnit.SECONDS);
    assertThat(next).isNotNull();
    return next;
  }

  private static <T> T get(Future<T> future) throws Exception {
    return future.get(20, TimeUnit.SECONDS);
  }

  private static boolean onOtherThread(Callable<Boolean> task) throws Exception {
    return get(THREADS.submit(task));
  }

  @Test
  void aLockIsGrantedInRequestOrderAndSkipsWaitersThatGaveUp() throws Exception {
    SynodLock lock = new SynodLock(client, "order", LONG_TTL);
    Ownership first = lock.acquire();
    Future<Ownership> second = THREADS.submit(lock::acquire);
    awaitQueue("order", 2);
    Future<Ownership> interrupted = THREADS.submit(lock::acquire);
    awaitQueue("order", 3);
    Future<Ownership> third = THREADS.submit(lock::acquire);
    awaitQueue("order", 4);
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
    awaitQueue("order", 0);
  }

  @Test
  void aTimeoutAtAboutTheMomentOfTheGrantLeavesNoLockBehind() throws Exception {
    long nanos = 1_000_000;
    for (int i = 0; i < 60; i++) {
      SynodLock lock = new SynodLock(client, "race/" + i, LONG_TTL);
      if (lock.tryLock(nanos, TimeUnit.NANOSECONDS)) {
        lock.unlock();
        nanos -= nanos / 4;
      } else {
        nanos += nanos / 4;
      }
    }
    awaitQueue("race", 0);
  }

  @Test
  void onlyTheHoldingThreadReentersAndUnlocks() throws Exception {
    SynodLock lock = new SynodLock(client, "reentrant");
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
  void anUncontendedLockTakesTwoRequests() throws Exception {
    try (SynodClient counted = connect(node.uri("/").getPort())) {
      SynodLock lock = new SynodLock(counted, "quick", LONG_TTL);
      lock.acquire().close();
      AtomicInteger requests = new AtomicInteger();
      InternalClient.operations(counted)
          .observe((operation, outcome, nanos) -> requests.incrementAndGet());
      lock.acquire().close();
      assertThat(requests).hasValue(2);
    }
  }

  @Test
  void aPartitionedHolderNoticesItsLostLockBeforeTheNextHolderGetsIt() throws Exception {
    try (Cable cable = new Cable(node.uri("/").getPort());
        SynodClient cutOff = connect(cable.port())) {
      Ownership first = new SynodLock(cutOff, "cut", Duration.ofSeconds(1)).acquire();
      cable.cut();
      try (Ownership second = new SynodLock(client, "cut").acquire()) {
        assertThat(first.isHeld()).isFalse();
        assertThat(second.token()).isGreaterThan(first.token());
      }
      assertThat(get(first.lost().toCompletableFuture())).isNotEmpty();
      cable.unplug();
    }
  }

  @Test
  void aDeletedKeyMeansThatTheLockIsLost() throws Exception {
    SynodLock lock = new SynodLock(client, "deleted", Duration.ofSeconds(3));
    lock.lock();
    client.delete(lock.ownership().key()).await();
    assertThat(get(lock.ownership().lost().toCompletableFuture())).contains("deleted");
    assertThat(lock.isHeldByCurrentThread()).isFalse();
    assertThatThrownBy(lock::lock).isInstanceOf(LockLostException.class);
    assertThatThrownBy(lock::unlock).isInstanceOf(LockLostException.class);
    assertThat(lock.tryLock()).isTrue();
    lock.unlock();
  }

  @Test
  void closingAClientEndsItsWaitersAndCandidates() throws Exception {
    try (Ownership held = new SynodLock(client, "closing").acquire()) {
      SynodClient closing = connect(node.uri("/").getPort());
      Future<Ownership> waiter =
          THREADS.submit(new SynodLock(closing, "closing", LONG_TTL)::acquire);
      LeaderElection candidate = LeaderElection.builder(closing, "closing").ttl(LONG_TTL).start();
      awaitQueue("closing", 3);
      closing.close();
      assertThatThrownBy(() -> get(waiter)).hasCauseInstanceOf(RefusedException.class);
      assertThatThrownBy(() -> candidate.awaitLeadership(Duration.ofSeconds(20)))
          .isInstanceOf(RefusedException.class);
      candidate.close();
      awaitQueue("closing", 1);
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
    public void revoked(String reason) {
      events.add(name + " revoked");
    }

    LeaderElection join(SynodClient via, String election, Duration ttl) {
      return LeaderElection.builder(via, election).value(name).ttl(ttl).listener(this).start();
    }
  }

  @Test
  void aLeaderStopsBeforeItHandsOverAndIsKnownToObservers() throws Exception {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    BlockingQueue<String> seen = new LinkedBlockingQueue<>();
    try (PrefixCache observer =
        LeaderElection.observe(
                client, "handover", leader -> seen.add(leader.map(KeyValue::text).orElse("nobody")))
            .await()) {
      assertThat(take(seen)).isEqualTo("nobody");
      LeaderElection ann = new Worker("ann", events).join(client, "handover", LONG_TTL);
      assertThat(take(events)).isEqualTo("ann elected");
      assertThat(take(seen)).isEqualTo("ann");
      LeaderElection bob = new Worker("bob", events).join(client, "handover", LONG_TTL);
      awaitQueue("handover", 2);
      assertThat(LeaderElection.leader(client, "handover").await().map(KeyValue::text))
          .hasValue("ann");

      ann.resign();
      assertThat(ann.isLeader()).isFalse();
      assertThat(take(events)).isEqualTo("ann revoked");
      assertThat(take(events)).isEqualTo("bob elected");
      assertThat(take(seen)).isEqualTo("bob");

      bob.close();
      assertThat(events.poll()).isEqualTo("bob revoked");
      assertThat(take(events)).isEqualTo("ann elected");
      ann.close();
      assertThat(LeaderElection.leader(client, "handover").await()).isEmpty();
      observer.reached(client.get("a").await().revision()).await();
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
    started.complete(
        LeaderElection.builder(client, "failing").ttl(LONG_TTL).listener(listener).start());
    get(closed);
    awaitQueue("failing", 0);
    assertThat(terms).hasValue(2);
  }

  @Test
  void anAwaitedLeadershipHasTimeRemainingUntilItEnds() throws Exception {
    LeaderElection election = LeaderElection.builder(client, "awaited").ttl(LONG_TTL).start();
    Ownership leadership = election.awaitLeadership();
    assertThat(leadership.remaining()).isPositive().isLessThanOrEqualTo(LONG_TTL);

    get(election.closeAsync());
    assertThat(leadership.remaining()).isZero();
  }

  @Test
  void aListenerWhoseTurnComesAfterTheLeadershipIsNotCalled() throws Exception {
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    LeaderElection election =
        LeaderElection.builder(client, "turns")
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
        EphemeralKey key = EphemeralKey.register(own, "taken", "old", SHORT_TTL)) {
      get(key.registered());
      long lease = client.get("taken").await().entry().orElseThrow().lease();
      client.put("taken", "new").await();
      client.keepLease(lease).await().close();
      ServerFixture.await(() -> InternalClient.lostLeases(own) > 0);
      CompletableFuture<Void> checked = new CompletableFuture<>();
      InternalClient.operations(own)
          .observe(
              (operation, outcome, nanos) -> {
                if (operation instanceof Operation.Read) {
                  checked.complete(null);
                }
              });
      get(checked);
      assertThat(client.get("taken").await().text()).hasValue("new");
    }
  }

  @Test
  void waitingForARevisionFailsWhenTheCacheIsClosed() throws Exception {
    PrefixCache cache = get(PrefixCache.of(client, "closed/"));
    CompletableFuture<Void> before = cache.reached(Long.MAX_VALUE);

    cache.close();

    assertThatThrownBy(() -> get(before)).hasCauseInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> get(cache.reached(Long.MAX_VALUE)))
        .hasCauseInstanceOf(IllegalStateException.class);
    get(cache.reached(cache.revision()));
  }

  @Test
  void anEndlessTimeoutIsAccepted() throws Exception {
    Duration endless = ChronoUnit.FOREVER.getDuration();

    get(client.put("endless", "value", WriteOptions.DEFAULT.withTimeout(endless)));

    assertThat(get(client.get("endless", ReadOptions.LINEARIZABLE.withTimeout(endless))).text())
        .hasValue("value");
  }

  @Test
  void aCacheEndsIfItsCallerTimesOutOrItsListenerThrowsAnError() throws Exception {
    CompletableFuture<PrefixCache> loaded = new CompletableFuture<>();
    CompletableFuture<Void> proceed = new CompletableFuture<>();
    PrefixCache.Listener slow =
        (cache, changes) -> {
          loaded.complete(cache);
          proceed.join();
        };
    PrefixCache.of(client, "late/", slow).completeExceptionally(new TimeoutException());
    proceed.complete(null);
    get(get(loaded).ended().toCompletableFuture());

    PrefixCache.Listener broken =
        (cache, changes) -> {
          throw new NoClassDefFoundError();
        };
    assertThatThrownBy(() -> get(PrefixCache.of(client, "broken/", broken)))
        .hasCauseInstanceOf(NoClassDefFoundError.class);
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
        ConnectionMonitor monitor = ConnectionMonitor.start(cutOff, states::add);
        EphemeralKey key = EphemeralKey.register(cutOff, "members/ann", "here", SHORT_TTL);
        LeaderElection election = new Worker("ann", events).join(cutOff, "outage", SHORT_TTL)) {
      assertThat(take(states)).isEqualTo(State.CONNECTED);
      assertThat(take(events)).isEqualTo("ann elected");
      get(key.registered());

      cable.unplug();
      assertThat(take(events)).isEqualTo("ann revoked");
      assertThat(take(states)).isEqualTo(State.DISCONNECTED);
      assertThat(monitor.problem()).isPresent();
      awaitQueue("members", 0);
      assertThat(key.isRegistered()).isFalse();

      cable.plugIn();
      assertThat(take(events)).isEqualTo("ann elected");
      assertThat(election.isLeader()).isTrue();
      assertThat(take(states)).isEqualTo(State.CONNECTED);
      awaitQueue("members", 1);
      client.delete("members/ann").await();
      awaitQueue("members", 1);
    }
    assertThat(take(states)).isEqualTo(State.CLOSED);
    assertThat(client.get("members/ann").await().entry()).isEmpty();
  }

  @Test
  void readersShareALockAndDoNotOvertakeAWaitingWriter() throws Exception {
    SynodReadWriteLock lock = new SynodReadWriteLock(client, "shared", LONG_TTL);
    Ownership first = lock.readLock().acquire();
    Ownership second = lock.readLock().tryAcquire().orElseThrow();
    Future<Ownership> writer = THREADS.submit(new SynodLock(client, "shared", LONG_TTL)::acquire);
    awaitQueue("shared", 3);
    Future<Ownership> late = THREADS.submit(lock.readLock()::acquire);
    awaitQueue("shared", 4);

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
    SynodReadWriteLock lock = new SynodReadWriteLock(client, "upgrade", LONG_TTL);
    lock.writeLock().lock();
    lock.readLock().lock();
    lock.writeLock().unlock();

    assertThat(onOtherThread(lock.writeLock()::tryLock)).isFalse();
    assertThatThrownBy(lock.writeLock()::lock).hasMessageContaining("cannot be upgraded");
    assertThatThrownBy(lock.writeLock()::acquire).hasMessageContaining("would wait for itself");
    assertThatThrownBy(lock.writeLock()::unlock).isInstanceOf(IllegalMonitorStateException.class);
    lock.readLock().unlock();
    assertThat(onOtherThread(lock.writeLock()::tryLock)).isTrue();
  }

  @Test
  void anyReleasedPermitGoesToTheFirstWaiter() throws Exception {
    SynodSemaphore semaphore = new SynodSemaphore(client, "permits", 2, LONG_TTL);
    Permit oldest = semaphore.acquire();
    Permit newest = semaphore.tryAcquire().orElseThrow();
    assertThat(semaphore.tryAcquire()).isEmpty();
    assertThatThrownBy(new SynodSemaphore(client, "permits", 3)::acquire)
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("the same number");
    Future<Permit> first = THREADS.submit(semaphore::acquire);
    awaitQueue("permits", 3);
    Future<Permit> second = THREADS.submit(semaphore::acquire);
    awaitQueue("permits", 4);

    oldest.close();
    assertThatThrownBy(oldest::release).hasMessageContaining("already released");
    Permit third = get(first);
    assertThat(second).isNotDone();
    third.close();
    get(second).close();
    newest.close();
    new SynodSemaphore(client, "permits", 3).acquire().close();
  }

  @Test
  void aGroupShowsTheLatestMemberOfEachIdInJoiningOrder() throws Exception {
    GroupMembership.Builder group = GroupMembership.builder(client, "crew").ttl(LONG_TTL);
    try (GroupMembership observer = group.observe();
        GroupMembership old = group.payload("old").join("a/b")) {
      assertThat(get(old.ready()).self()).map(GroupMember::id).hasValue("a/b");
      GroupMembership other = group.payload("other").join("z");
      get(other.ready());
      try (GroupMembership restarted = group.payload("new").join("a/b")) {
        assertThat(get(restarted.ready()).members())
            .map(GroupMember::payload)
            .containsExactly("other", "new");
        ServerFixture.await(() -> old.view().self().isEmpty());
        other.close();
        ServerFixture.await(
            () -> observer.view().members().equals(restarted.view().self().stream().toList()));
      }
    }
    awaitQueue("crew", 0);
  }

  @Test
  void neitherAStrayKeyNorAFailingListenerHidesAMember() throws Exception {
    client.put("stray/", "").await();
    CompletableFuture<GroupMember> seen = new CompletableFuture<>();
    try (GroupMembership member =
        GroupMembership.builder(client, "stray")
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
  void anEmptyNameAndAnEndlessTtlAreRejected() {
    assertThatThrownBy(() -> new SynodLock(client, "")).hasMessageContaining("the name is empty");
    assertThatThrownBy(() -> new SynodLock(client, "endless", Duration.ofSeconds(Long.MAX_VALUE)))
        .hasMessageContaining("at most 285 years");
  }

  @Test
  void aClosingClientReleasesNothingUntilItsHolderHasBeenNotified() throws Exception {
    SynodClient closing = connect(node.uri("/").getPort());
    BlockingQueue<Long> keysAfterNotice = new LinkedBlockingQueue<>();
    Consumer<String> notice =
        name -> {
          // A revocation that did not wait for this callback would precede this write.
          closing.put("notice", name).await();
          keysAfterNotice.add(client.count(RangeQuery.prefix(name + "/")).await());
        };
    Ownership lock = new SynodLock(closing, "closing/lock", LONG_TTL).acquire();
    // One caller that stops waiting must not suppress the other callbacks.
    lock.lost().toCompletableFuture().cancel(false);
    lock.lost().thenRun(() -> notice.accept("closing/lock"));
    CompletableFuture<Ownership> elected = new CompletableFuture<>();
    LeaderElection.Listener leader =
        new LeaderElection.Listener() {
          @Override
          public void elected(Ownership leadership) {
            elected.complete(leadership);
          }

          @Override
          public void revoked(String reason) {
            notice.accept("closing/election");
          }
        };
    LeaderElection.builder(closing, "closing/election").ttl(LONG_TTL).listener(leader).start();
    get(elected);
    Consumer<GroupView> member =
        view -> {
          if (closing.isClosed() && view.self().isEmpty() && !view.members().isEmpty()) {
            notice.accept("closing/group");
          }
        };
    get(
        GroupMembership.builder(closing, "closing/group")
            .ttl(LONG_TTL)
            .listener(member)
            .join("ann")
            .ready());

    closing.close();

    assertThat(keysAfterNotice).containsExactly(1L, 1L, 1L);
    awaitQueue("closing", 0);
  }

  @Test
  void aClosingClientRenewsALockUntilItsHolderHasStopped() throws Exception {
    SynodClient closing = connect(node.uri("/").getPort());
    Ownership lock = new SynodLock(closing, "stopping", SHORT_TTL).acquire();
    Runnable awaitRenewal =
        () -> {
          long expiry = System.nanoTime() + SHORT_TTL.toNanos();
          ServerFixture.await(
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
    assertThat(client.count(RangeQuery.prefix("stopping/")).await()).isZero();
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

    new SynodLock(counting, "decorated").acquire().close();

    assertThat(deletes).hasValue(1);
  }
}
