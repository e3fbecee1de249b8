package synod.server.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.client.ForwardingClient;
import synod.client.GroupMember;
import synod.client.GroupMembership;
import synod.client.Ownership;
import synod.client.Pending;
import synod.client.PrefixCache;
import synod.client.RangeQuery;
import synod.client.RangeResult;
import synod.client.ReadOptions;
import synod.client.SynodClient;
import synod.client.TypedCache;
import synod.client.TypedCache.OnBadValue;
import synod.client.TypedKeys;
import synod.client.ValueCodec;
import synod.client.Watch;
import synod.client.WatchQuery;
import synod.client.config.ClientSettings;
import synod.client.exception.BadValueException;
import synod.client.exception.LockLostException;
import synod.client.exception.RefusedException;
import synod.client.exception.StoreReplacedException;
import synod.client.exception.SynodException;
import synod.model.KeyValue;
import synod.model.LossReason;
import synod.model.Reason;
import synod.server.Cable;
import synod.server.OneNode;
import synod.testsupport.Await;

/** Tests that caches, watches, elections and groups either catch up or end with an error. */
@Timeout(60)
class ClientViewsIT {
  private static final Duration LONG_TTL = Duration.ofMinutes(5);

  @TempDir static Path directory;
  private static OneNode node;
  private static SynodClient client;

  @BeforeAll
  static void start() throws Exception {
    node = new OneNode(directory);
    client = node.connectClient();
  }

  @AfterAll
  static void stop() throws Exception {
    client.close();
    node.close();
  }

  private static SynodClient connect(Cable cable) {
    return SynodClient.connect(
        ClientSettings.builder().node("n1", "127.0.0.1", cable.port()).build());
  }

  private static long put(String key, String value) {
    return client.put(key, value).block().revision();
  }

  @Test
  void aCacheContinuesAfterItsListenerThrows() {
    PrefixCache.Listener broken =
        (cache, changes) -> {
          throw new NoClassDefFoundError("the application's own mistake");
        };
    try (PrefixCache cache = client.cache("broken/", broken).block()) {
      cache.reached(put("broken/a", "1")).block();
      cache.reached(put("broken/a", "2")).block();
      assertThat(cache.get("broken/a")).map(KeyValue::text).hasValue("2");
      assertThatThrownBy(() -> cache.get("a")).hasMessageContaining("with its prefix");
    }
  }

  @Test
  void aRevisionIsReachedOnlyAfterTheListenerHasReturned() {
    CompletableFuture<Pending<Void>> ofListener = new CompletableFuture<>();
    CompletableFuture<Void> proceed = new CompletableFuture<>();
    PrefixCache.Listener slow =
        (cache, changes) -> {
          if (!changes.isEmpty()) {
            ofListener.completeAsync(() -> cache.reached(cache.revision()), Runnable::run);
            proceed.join();
          }
        };
    try (PrefixCache cache = client.cache("slow/", slow).block()) {
      long written = put("slow/a", "1");
      assertThatThrownBy(ofListener::join).hasCauseInstanceOf(IllegalStateException.class);
      Pending<Void> reached = cache.reached(written);
      assertThat(reached).isNotDone();
      proceed.complete(null);
      reached.block();
    }
  }

  @Test
  void aTypedCacheAppliesItsPolicyUntilABadValueIsCorrected() {
    TypedKeys<Integer> keys =
        client.typedKeys("limits/", ValueCodec.ofText(Object::toString, Integer::valueOf));
    long good = put("limits/a", "1");
    List<Set<String>> changed = new CopyOnWriteArrayList<>();
    try (TypedCache<Integer> keeps =
            keys.cache(OnBadValue.KEEP_LAST, (cache, names) -> changed.add(names)).block();
        TypedCache<Integer> skips = keys.cache(OnBadValue.SKIP).block();
        TypedCache<Integer> fails = keys.cache(OnBadValue.FAIL).block()) {
      List<TypedCache<Integer>> all = List.of(keeps, skips, fails);
      long bad =
          client
              .transaction()
              .put("limits/a", "l")
              .put("limits/b", "2")
              .commit()
              .block()
              .revision();
      all.forEach(cache -> cache.reached(bad).block());

      assertThat(keeps.get("a")).hasValue(1);
      assertThat(keeps.getEntry("a").orElseThrow().modRevision()).isEqualTo(good);
      assertThat(skips.get("a")).isEmpty();
      assertThatThrownBy(() -> fails.get("a")).isInstanceOf(BadValueException.class);
      assertThat(fails.get("b")).hasValue(2);
      assertThat(all).allMatch(cache -> cache.getAll().badValues().keySet().equals(Set.of("a")));
      assertThat(changed).containsExactly(Set.of("a"), Set.of("a", "b"));

      put("limits/a", "3");
      keys.delete("b").block();
      long last = put("elsewhere", "");
      for (TypedCache<Integer> cache : all) {
        cache.reached(last).block();
        assertThat(cache.getAll().values()).isEqualTo(Map.of("a", 3));
        assertThat(cache.getAll().badValues()).isEmpty();
        assertThat(cache.revision()).isGreaterThanOrEqualTo(last);
      }
    }
  }

  @Test
  void viewsRefuseReadsOnceTheirClientIsClosed() {
    SynodClient own = node.connectClient();
    PrefixCache cache = own.cache("closing/").block();
    GroupMembership group = own.group("closing").observe();
    group.ready().block();

    own.close();

    assertThatThrownBy(cache::entries).isInstanceOf(RefusedException.class);
    assertThatThrownBy(group::view).isInstanceOf(RefusedException.class);
    cache.ended().toCompletableFuture().join();
  }

  @Test
  void aCacheIsRefusedIfItsClientClosesBeforeItHasLoaded() {
    SynodClient own =
        new ForwardingClient(node.connectClient()) {
          @Override
          public Pending<RangeResult> range(RangeQuery range, ReadOptions options) {
            RangeResult read = super.range(range, options).block();
            close();
            return Pending.completed(read);
          }
        };
    TypedKeys<Integer> keys =
        own.typedKeys("loading/", ValueCodec.ofText(Object::toString, Integer::valueOf));

    assertThatThrownBy(keys.cache(OnBadValue.SKIP)::block).isInstanceOf(RefusedException.class);
    assertThatThrownBy(own.cache("closed/")::block).isInstanceOf(RefusedException.class);
  }

  @Test
  void viewsThatMayNotReloadRefuseReads() throws Exception {
    AtomicBoolean isDenied = new AtomicBoolean();
    try (Cable cable = new Cable(node.uri("/").getPort());
        SynodClient own =
            new ForwardingClient(connect(cable)) {
              @Override
              public Pending<RangeResult> range(RangeQuery range, ReadOptions options) {
                return isDenied.get()
                    ? Pending.failed(new RefusedException(Reason.PERMISSION_DENIED, "denied"))
                    : super.range(range, options);
              }
            }) {
      PrefixCache cache = own.cache("denied/").block();
      GroupMembership group = own.group("denied").observe();
      group.ready().block();
      cable.unplug();
      isDenied.set(true);
      put("denied/a", "1");
      client.compact(put("denied/a", "2")).block();
      cable.plugIn();

      assertThatThrownBy(cache.ended().toCompletableFuture()::join).hasMessageContaining("denied");
      assertThatThrownBy(cache::entries)
          .isInstanceOfSatisfying(
              RefusedException.class,
              e -> assertThat(e.reason()).isEqualTo(Reason.PERMISSION_DENIED));
      Await.until(() -> isRefused(group));
      isDenied.set(false);
      Await.until(() -> !isRefused(group));
    }
  }

  private static boolean isRefused(GroupMembership group) {
    try {
      group.view();
      return false;
    } catch (RefusedException e) {
      return true;
    }
  }

  @Test
  void writesForAReplacedClusterDoNotReachItsSuccessor(@TempDir Path data) throws Exception {
    // Two new clusters give the same ID to their first sessions.
    OneNode first = new OneNode(data.resolve("first"));
    OneNode next = new OneNode(data.resolve("next"));
    try (Cable cable = new Cable(first.uri("/").getPort());
        SynodClient writer = connect(cable);
        SynodClient reader = connect(cable);
        SynodClient other = next.connectClient()) {
      for (int i = 0; i < 5; i++) {
        writer.put("key" + i, "old").block();
      }
      long read = reader.get("key0").block().modRevision();
      other.put("key0", "new").block();

      cable.moveTo(next.uri("/").getPort());

      assertThatThrownBy(writer.put("key0", "late")::block).isInstanceOf(SynodException.class);
      assertThatThrownBy(reader.compareAndSet("key0", read, "late")::block)
          .isInstanceOf(RefusedException.class)
          .hasMessageContaining("replaced");
      assertThat(other.get("key0").block().text()).hasValue("new");
      for (SynodClient each : List.of(other, writer, reader)) {
        assertThat(each.put("key0", "next").block().isApplied()).isTrue();
      }
    } finally {
      first.close();
      next.close();
    }
  }

  @Test
  void viewsFollowAnotherClusterAtTheSameAddress(@TempDir Path data) throws Exception {
    OneNode next = new OneNode(data);
    try (Cable cable = new Cable(node.uri("/").getPort());
        SynodClient own = connect(cable);
        SynodClient other = next.connectClient()) {
      for (int i = 0; i < 20; i++) {
        put("moved/old", "" + i);
      }
      PrefixCache cache = own.cache("moved/").block();
      Pending<Void> unreached = cache.reached(cache.revision() + 1_000);
      Watch watch = own.watchEach(WatchQuery.prefix("moved/"), change -> {});
      watch.started().block();
      Ownership lock = own.lock("moved", LONG_TTL).acquire();
      GroupMembership group = own.group("moved").ttl(LONG_TTL).join("ann");
      group.ready().block();
      CompletableFuture<String> leader = new CompletableFuture<>();
      own.election("moved").observe(seen -> seen.ifPresent(e -> leader.complete(e.text()))).block();
      other.election("moved").value("bob").start().awaitLeadership();
      other.group("moved").join("bob").ready().block();

      cable.moveTo(next.uri("/").getPort());
      own.get("moved/old").block();
      long written = own.put("moved/new", "1").block().revision();
      cache.reached(written).block();

      assertThat(cache.entries()).containsOnlyKeys("moved/new");
      assertThatThrownBy(unreached::block).isInstanceOf(StoreReplacedException.class);
      assertThatThrownBy(watch.ended().toCompletableFuture()::join)
          .hasCauseInstanceOf(StoreReplacedException.class);
      assertThat(lock.lossReason()).hasValue(LossReason.STORE_REPLACED);
      assertThatThrownBy(lock::close).isInstanceOf(LockLostException.class);
      assertThat(leader.join()).isEqualTo("bob");
      Await.until(
          () ->
              group.view().members().stream()
                  .map(GroupMember::id)
                  .toList()
                  .equals(List.of("bob", "ann")));
      cache.reached(other.put("moved/new", "2").block().revision()).block();
      assertThat(cache.get("moved/new")).map(KeyValue::text).hasValue("2");
    } finally {
      next.close();
    }
  }
}
