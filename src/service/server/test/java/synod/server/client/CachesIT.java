package synod.server.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import synod.client.EphemeralKey;
import synod.client.Pending;
import synod.client.PrefixCache;
import synod.client.SynodClient;
import synod.client.access.InternalClient;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.testsupport.Await;

/** Tests caches, watches, counters and ephemeral keys. */
class CachesIT extends RecipeFixture {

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

    assertThatThrownBy(() -> get(before)).cause().satisfies(RecipeFixture::isClosed);
    assertThatThrownBy(cache.reached(cache.revision())::block).satisfies(RecipeFixture::isClosed);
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
}
