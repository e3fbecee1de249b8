package synod.server.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static synod.model.recipe.RecipeKind.ELECTION;
import static synod.model.recipe.RecipeKind.GROUP;
import static synod.model.recipe.RecipeKind.LOCK;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import synod.client.GroupView;
import synod.client.LeaderElection;
import synod.client.Ownership;
import synod.client.Permit;
import synod.client.PrefixCache;
import synod.client.RangeQuery;
import synod.client.SynodClient;
import synod.model.LossReason;
import synod.testsupport.Await;

/** Tests what becomes of recipes when their client or namespace is closed. */
class ClosingClientIT extends RecipeFixture {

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
      assertThatThrownBy(cache::entries).satisfies(RecipeFixture::isClosed);
      assertThatThrownBy(view.get("a")::block).satisfies(RecipeFixture::isClosed);
      assertThat(parent.count(RangeQuery.prefix("closed/")).block()).isOne();
      outside.close();
    }
  }

  @Test
  void closingAClientEndsItsWaitersAndCandidates() throws Exception {
    try (Ownership held = client.lock("closing").acquire();
        LeaderElection leader = client.election("closing").start()) {
      leader.awaitLeadership();
      SynodClient closing = connect(node.uri("/").getPort());
      Future<Ownership> waiter = threads.submit(closing.lock("closing", LONG_TTL)::acquire);
      LeaderElection candidate = closing.election("closing").ttl(LONG_TTL).start();
      awaitKeys(LOCK.prefix("closing"), 2);
      awaitKeys(ELECTION.prefix("closing"), 2);
      closing.close();
      assertThatThrownBy(() -> get(waiter)).cause().satisfies(RecipeFixture::isClosed);
      assertThatThrownBy(closing.lock("closing")::tryLock).satisfies(RecipeFixture::isClosed);
      assertThatThrownBy(() -> candidate.awaitLeadership(Duration.ofSeconds(20)))
          .satisfies(RecipeFixture::isClosed);
      candidate.close();
      assertThatThrownBy(candidate::awaitLeadership).satisfies(RecipeFixture::isClosed);
      awaitKeys(LOCK.prefix("closing"), 1);
      awaitKeys(ELECTION.prefix("closing"), 1);
      assertThat(held.isHeld()).isTrue();
    }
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
    threads.submit(
        () ->
            closing
                .lock("busy-task", LONG_TTL)
                .callWithLock(held -> work.apply(held.lost()).get()));
    threads.submit(
        () -> {
          try (Ownership held = closing.lock("busy-try", LONG_TTL).tryAcquire().orElseThrow()) {
            return work.apply(held.lost()).get();
          }
        });
    threads.submit(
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
}
