package synod.server.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.client.Lease;
import synod.client.Pending;
import synod.client.PrefixCache;
import synod.client.RangeQuery;
import synod.client.ReadOptions;
import synod.client.SharedCounter;
import synod.client.SynodClient;
import synod.client.Txn;
import synod.client.TxnResult;
import synod.client.TypedKeys;
import synod.client.TypedValue;
import synod.client.ValueCodec;
import synod.client.Watch;
import synod.client.WatchQuery;
import synod.client.WriteOptions;
import synod.client.WriteResult;
import synod.client.config.ClientSettings;
import synod.client.exception.BadValueException;
import synod.client.exception.CompactedException;
import synod.client.exception.LeaseEndedException;
import synod.client.exception.RefusedException;
import synod.model.KeyChange;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.LossReason;
import synod.server.Cable;
import synod.server.OneNode;
import synod.testsupport.Repository;

/** Tests the Java client against a real node. Each test uses its own keys. */
class ClientHttpIT {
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

  private static String text(KeyValue entry) {
    return new String(entry.key(), UTF_8) + "=" + new String(entry.value(), UTF_8);
  }

  @Test
  void rangesAreReadInAnyOrderAndAtPastRevisions() {
    long first = client.put("fruit/apple", "1").block().revision();
    client.put("fruit/pear", "2").block();
    client.put("fruit/apple", "3").block();

    assertThat(client.range(RangeQuery.prefix("fruit/")).block().entries())
        .extracting(ClientHttpIT::text)
        .containsExactly("fruit/apple=3", "fruit/pear=2");
    assertThat(
            client
                .range(
                    RangeQuery.prefix("fruit/")
                        .orderBy(RangeQuery.SortBy.MOD_REVISION)
                        .descending()
                        .limit(1))
                .block())
        .satisfies(read -> assertThat(read.more()).isTrue())
        .satisfies(read -> assertThat(text(read.entries().get(0))).isEqualTo("fruit/apple=3"));
    assertThat(client.range(RangeQuery.between("fruit/b", "fruit/q").keysOnly()).block().entries())
        .extracting(ClientHttpIT::text)
        .containsExactly("fruit/pear=");
    ReadOptions past = ReadOptions.LINEARIZABLE.at(first);
    assertThat(client.range(RangeQuery.prefix("fruit/"), past).block().entries())
        .extracting(ClientHttpIT::text)
        .containsExactly("fruit/apple=1");
    assertThat(text(client.get("fruit/apple", past).block().entry().orElseThrow()))
        .isEqualTo("fruit/apple=1");
    assertThat(client.count(RangeQuery.prefix("fruit/"), ReadOptions.LINEARIZABLE).block())
        .isEqualTo(2);
    assertThatThrownBy(() -> client.get("a", ReadOptions.LINEARIZABLE.at(1L << 40)).block())
        .isInstanceOf(RefusedException.class)
        .hasMessageContaining("in the future");
  }

  @Test
  void aTransactionComparesEveryKeyOfABinaryRange() {
    SynodClient own = client.namespace("binary/");
    KeyRange all = KeyRange.withPrefix(new byte[] {-1});
    own.transaction()
        .put(new byte[] {-1, 1}, new byte[] {5})
        .put(new byte[] {-1, 2}, new byte[] {7})
        .commit()
        .block();

    assertThat(
            own.transaction()
                .whenValue(all, Txn.Operator.LESS, new byte[] {6})
                .commit()
                .block()
                .succeeded())
        .isFalse();
    Txn delete =
        own.transaction()
            .whenValue(all, Txn.Operator.GREATER, new byte[] {4})
            .when(all, Txn.KeyField.VERSION, Txn.Operator.EQUAL, 1)
            .delete(all);
    assertThat(delete.commit().block().steps().get(0).deleted()).isEqualTo(2);
  }

  @Test
  void aNamespaceSeesAndChangesOnlyItsOwnKeys() {
    SynodClient shop = client.namespace("tenant/").namespace("shop/");
    client.put("tenant/shop0", "outside").block();
    client.put("tenant/shop/", "outside").block();
    long first = shop.put("a", "1").block().revision();

    assertThat(client.get("tenant/shop/a").block().text()).hasValue("1");
    assertThat(shop.get("a").block().entry().map(ClientHttpIT::text)).hasValue("a=1");
    assertThat(
            shop.put("a", "2", WriteOptions.DEFAULT.withPrevious())
                .block()
                .previous()
                .map(ClientHttpIT::text))
        .hasValue("a=1");
    assertThat(shop.range(RangeQuery.prefix("")).block().entries())
        .extracting(ClientHttpIT::text)
        .containsExactly("a=2");
    assertThat(shop.count(RangeQuery.between("a", "b")).block()).isEqualTo(1);
    assertThatThrownBy(() -> shop.get("").block()).isInstanceOf(RefusedException.class);

    TxnResult wiped =
        shop.transaction().ifValue("a", "2").get("a").deletePrefix("").commit().block();
    assertThat(wiped.steps().get(0).entry().map(ClientHttpIT::text)).hasValue("a=2");
    assertThat(client.count(RangeQuery.prefix("tenant/")).block()).isEqualTo(2);

    CompletableFuture<KeyChange> changed = new CompletableFuture<>();
    Watch watch =
        shop.watchEach(WatchQuery.prefix("").from(first + 1).withPrevious(), changed::complete);
    assertThat(changed.join().keyText()).isEqualTo("a");
    assertThat(changed.join().previous().map(ClientHttpIT::text)).hasValue("a=1");
    watch.close();
  }

  @Test
  void aTtlThatCannotSurviveAFailoverIsRefused(@TempDir Path own) throws Exception {
    OneNode slow =
        new OneNode(own, "synod.timing { election-timeout-min = 2 s, election-timeout-max = 3 s }");
    try (SynodClient remote = slow.connectClient();
        SynodClient local = slow.localClient()) {
      for (SynodClient each : List.of(remote, local)) {
        assertThatThrownBy(() -> each.lock("short", Duration.ofMillis(11_999)).acquire())
            .isInstanceOf(RefusedException.class)
            .hasMessageContaining("use at least 12000 ms");
        each.grantLease(Duration.ofSeconds(12)).block().close();
      }
    } finally {
      slow.close();
    }
  }

  @Test
  void aRangeLargerThanAnAnswerArrivesWhole() {
    String value = "x".repeat(300_000);
    for (int i = 0; i < 8; i++) {
      client.put("large/" + i, value).block();
    }
    assertThat(client.range(RangeQuery.prefix("large/")).block().entries()).hasSize(8);
    TxnResult one = client.transaction().get("large/0").commit().block();
    assertThat(one.steps().get(0).entry().orElseThrow().value()).hasSize(value.length());
    assertThat(client.range(RangeQuery.prefix("large/").descending().limit(5)).block().entries())
        .extracting(entry -> new String(entry.key(), UTF_8))
        .containsExactly("large/7", "large/6", "large/5", "large/4", "large/3");
  }

  @Test
  void aTransactionRunsExactlyOneOfItsBranches() {
    client.put("txn/stock", "four").block();
    TxnResult sold = sell().block();
    assertThat(sold.succeeded()).isTrue();
    assertThat(sold.steps().get(2).deleted()).isEqualTo(0);

    TxnResult again = sell().block();
    assertThat(again.succeeded()).isFalse();
    assertThat(text(again.steps().get(0).entry().orElseThrow())).isEqualTo("txn/stock=three");
  }

  private static Pending<TxnResult> sell() {
    return client
        .transaction()
        .ifValue("txn/stock", "four")
        .ifAbsent("txn/order")
        .put("txn/stock", "three")
        .put("txn/order", "ann")
        .deletePrefix("txn/none/")
        .orElse()
        .get("txn/stock")
        .commit();
  }

  @Test
  void aLeaseLivesUntilItIsRevokedAndThenItsKeysAreDeleted() throws Exception {
    Lease lease = client.grantLease(Duration.ofSeconds(30)).block();
    WriteOptions leased = WriteOptions.DEFAULT.withLease(lease);
    assertThat(client.put("lease/a", "1", leased.ifAbsent()).block())
        .satisfies(put -> assertThat(put.version()).isEqualTo(1));
    assertThat(client.put("lease/a", "2", leased.ifAbsent()).block())
        .returns(WriteResult.Status.CONDITION_FAILED, WriteResult::status);
    assertThat(client.put("lease/a", "2", leased.withPrevious()).block())
        .satisfies(put -> assertThat(text(put.previous().orElseThrow())).isEqualTo("lease/a=1"));
    assertThat(lease.isAlive()).isTrue();

    lease.revoke().block();
    assertThat(lease.isAlive()).isFalse();
    assertThat(client.get("lease/a").block().entry()).isEmpty();
    assertThatThrownBy(() -> client.put("lease/a", "3", leased).block())
        .isInstanceOf(LeaseEndedException.class);
  }

  @Test
  void aLeaseThatSomebodyElseRevokesIsLost() throws Exception {
    Lease lease = client.grantLease(Duration.ofMillis(3_200)).block();
    try (SynodClient other = node.connectClient()) {
      other.keepLease(lease.id()).block().revoke().block();
    }
    assertThat(lease.lost().toCompletableFuture().get(10, TimeUnit.SECONDS)).contains("has ended");
    assertThat(lease.lossReason()).hasValue(LossReason.REVOKED);
  }

  private record Notification(List<KeyChange> changes, long revision) {}

  @Test
  void aWatchReportsEachChangeOnceAndEndsWhenItsChangesAreCompacted() throws Exception {
    long first = client.put("watch/a", "1").block().revision();
    client.put("elsewhere", "1").block();
    client.put("watch/a", "2").block();
    BlockingQueue<Notification> reported = new LinkedBlockingQueue<>();
    try (Watch watch =
        client.watch(
            WatchQuery.prefix("watch/").from(first),
            (changes, revision) -> {
              // A listener may block on a request to the store.
              client.get("watch/a").block();
              reported.add(new Notification(changes, revision));
            })) {
      assertThat(reported.poll(10, TimeUnit.SECONDS).changes())
          .extracting(change -> new String(change.value(), UTF_8))
          .containsExactly("1", "2");
      long last = client.delete("watch/a").block().revision();
      Notification next = reported.poll(10, TimeUnit.SECONDS);
      while (next.changes().isEmpty()) {
        next = reported.poll(10, TimeUnit.SECONDS);
      }
      assertThat(next.changes()).singleElement().matches(KeyChange::isDelete);
      assertThat(next.revision()).isGreaterThanOrEqualTo(last);
      assertThat(watch.ended().toCompletableFuture()).isNotDone();
      client.compact(last).block();
      assertThat(watch.ended().toCompletableFuture()).isNotDone();
    }

    Watch late = client.watch(WatchQuery.prefix("watch/").from(first), (changes, revision) -> {});
    assertThatThrownBy(() -> late.ended().toCompletableFuture().get(10, TimeUnit.SECONDS))
        .hasCauseInstanceOf(CompactedException.class);
  }

  @Test
  void aRevisionOfSeveralPagesIsDeliveredInOneCall() throws Exception {
    Lease lease = client.grantLease(Duration.ofMinutes(1)).block();
    List<Pending<WriteResult>> puts = new ArrayList<>();
    for (int i = 0; i < 2_500; i++) {
      puts.add(client.put("pages/" + i, "", WriteOptions.DEFAULT.withLease(lease)));
    }
    puts.forEach(Pending::block);
    long from = client.put("pages/first", "").block().revision();
    lease.revoke().block();
    BlockingQueue<Notification> reported = new LinkedBlockingQueue<>();

    try (Watch watch =
        client.watch(
            WatchQuery.prefix("pages/").from(from),
            (changes, upTo) -> reported.add(new Notification(changes, upTo)))) {
      Notification first = reported.poll(10, TimeUnit.SECONDS);
      assertThat(first.changes()).hasSize(1);
      assertThat(first.revision()).isEqualTo(from);
      assertThat(reported.poll(10, TimeUnit.SECONDS).changes())
          .hasSize(2_500)
          .allMatch(change -> change.revision() == from + 1);
      assertThat(watch.ended().toCompletableFuture()).isNotDone();
    }
  }

  @Test
  void aBlockedCallbackOfAnEmbeddedClientDoesNotStopItsReplica() throws Exception {
    CompletableFuture<String> thread = new CompletableFuture<>();
    CompletableFuture<Void> proceed = new CompletableFuture<>();
    try (SynodClient embedded = node.localClient()) {
      long next = client.get("a").block().revision() + 1;
      embedded
          .get("a", ReadOptions.staleFrom(next))
          .thenRun(
              () -> {
                thread.complete(Thread.currentThread().getName());
                proceed.join();
              });
      client.put("a", "1").block();
      assertThat(thread.get(10, TimeUnit.SECONDS)).startsWith("synod-callbacks-");
      assertThat(client.put("a", "2").block().isApplied()).isTrue();
      assertThat(embedded.get("a").block().text()).hasValue("2");
    } finally {
      proceed.complete(null);
    }
  }

  /** Records the signals of a subscription as text. */
  private static final class Signals implements Flow.Subscriber<KeyChange> {
    final BlockingQueue<String> received = new LinkedBlockingQueue<>();
    Flow.Subscription subscription;

    @Override
    public void onSubscribe(Flow.Subscription given) {
      subscription = given;
    }

    @Override
    public void onNext(KeyChange change) {
      received.add(change.entry().map(KeyValue::text).orElse("deleted"));
    }

    @Override
    public void onError(Throwable failure) {
      received.add(failure.getClass().getSimpleName());
    }

    @Override
    public void onComplete() {
      received.add("complete");
    }
  }

  @Test
  void aPublisherDeliversOnlyWhatWasRequestedAndReportsItsEnd() throws Exception {
    long first = client.put("flow/a", "1").block().revision();
    client.put("flow/a", "2").block();
    Signals signals = new Signals();
    try (SynodClient closing = node.localClient()) {
      closing.changes(WatchQuery.prefix("flow/").from(first)).subscribe(signals);
      signals.subscription.request(1);
      assertThat(take(signals.received)).isEqualTo("1");
      client.delete("flow/a").block();
      assertThat(signals.received).isEmpty();
      signals.subscription.request(Long.MAX_VALUE);
      signals.subscription.request(Long.MAX_VALUE);
      assertThat(List.of(take(signals.received), take(signals.received)))
          .containsExactly("2", "deleted");
    }
    assertThat(take(signals.received)).isEqualTo("complete");

    client.changes(WatchQuery.prefix("flow/").from(first)).subscribe(signals);
    signals.subscription.request(0);
    assertThat(take(signals.received)).isEqualTo("IllegalArgumentException");

    client.compact(first).block();
    client.changes(WatchQuery.prefix("flow/").from(first)).subscribe(signals);
    assertThat(take(signals.received)).isEqualTo("CompactedException");
  }

  @Test
  void typedValuesAreStoredThroughTheirCodec() {
    TypedKeys<Duration> keys =
        client.typedKeys("typed/", ValueCodec.ofText(Duration::toString, Duration::parse));
    assertThat(keys.get("a").block()).isEmpty();
    keys.put("a", Duration.ofSeconds(1)).block();
    keys.update("a", value -> value.orElseThrow().multipliedBy(2)).block();
    assertThat(client.get("typed/a").block().text()).hasValue("PT2S");
    assertThat(keys.getAll().block().values()).isEqualTo(Map.of("a", Duration.ofSeconds(2)));

    client.put("typed/b", "soon").block();
    assertThatThrownBy(() -> keys.get("b").block())
        .isInstanceOf(BadValueException.class)
        .hasMessageContaining("typed/b");
    assertThat(keys.getAll().block().values()).containsOnlyKeys("a");
    assertThat(keys.getAll().block().badValues()).containsOnlyKeys("b");
    keys.delete("b").block();
    assertThat(keys.get("b").block()).isEmpty();

    TypedValue<Duration> read = keys.getEntry("a").block().orElseThrow();
    assertThat(keys.compareAndSet("a", read.modRevision(), Duration.ZERO).block().isApplied())
        .isTrue();
    assertThat(keys.compareAndSet("a", read.modRevision(), Duration.ZERO).block().isApplied())
        .isFalse();
  }

  @Test
  void aCodecMayThrowCheckedExceptions() {
    ValueCodec.Conversion<String, String> failing =
        text -> {
          throw new IOException("not JSON");
        };
    TypedKeys<String> keys = client.typedKeys("checked/", ValueCodec.ofText(failing, failing));
    assertThatThrownBy(keys.put("a", "1")::block)
        .isInstanceOf(BadValueException.class)
        .hasCauseInstanceOf(IOException.class);
  }

  @Test
  void aConditionCannotFollowTheSecondBranch() {
    assertThatThrownBy(() -> client.transaction().orElse().ifAbsent("a"))
        .isInstanceOf(IllegalStateException.class);
    assertThatThrownBy(() -> client.transaction().orElse().ifValue("a", "1"))
        .isInstanceOf(IllegalStateException.class);
  }

  private static <T> T take(BlockingQueue<T> queue) throws InterruptedException {
    T next = queue.poll(10, TimeUnit.SECONDS);
    assertThat(next).isNotNull();
    return next;
  }

  @Test
  void aCacheShowsOneRevisionAfterTheOther() throws Exception {
    client.put("cache/a", "1").block();
    BlockingQueue<KeyChange> changes = new LinkedBlockingQueue<>();
    try (PrefixCache cache =
        client.cache("cache/", (now, reported) -> changes.addAll(reported)).block()) {
      assertThat(cache.get("cache/a").orElseThrow().text()).isEqualTo("1");
      long put = client.put("cache/b", "2").block().revision();
      cache.reached(put).get(10, TimeUnit.SECONDS);
      assertThat(cache.entries().keySet()).containsExactly("cache/a", "cache/b");
      long deleted = client.delete("cache/a").block().revision();
      cache.reached(deleted).get(10, TimeUnit.SECONDS);
      assertThat(cache.get("cache/a")).isEmpty();
      assertThat(cache.revision()).isGreaterThanOrEqualTo(deleted);
      assertThat(List.of(take(changes), take(changes), take(changes)))
          .extracting(change -> new String(change.key(), UTF_8) + " " + change.isDelete())
          .containsExactly("cache/a false", "cache/b false", "cache/a true");
    }
  }

  @Test
  void concurrentIncrementsAreEachCountedOnce() {
    SharedCounter counter = client.counter("counter");
    List<Pending<Long>> sums = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      sums.add(counter.add(1));
    }
    assertThat(sums).extracting(Pending::block).contains(10L).doesNotHaveDuplicates();
  }

  @Test
  void aWatchFollowsAKeyOrARangeWithPreviousValuesOnRequest() throws Exception {
    String large = "x".repeat(1_000_000);
    client.compact(client.put("span/b", large).block().revision()).block();
    BlockingQueue<KeyChange> ofKey = new LinkedBlockingQueue<>();
    BlockingQueue<KeyChange> ofRange = new LinkedBlockingQueue<>();
    try (Watch key = client.watchEach(WatchQuery.key("span/b").withPrevious(), ofKey::add);
        Watch range = client.watchEach(WatchQuery.between("span/b", "span/c"), ofRange::add)) {
      key.started().block();
      range.started().block();
      for (String name : List.of("a", "c", "bb", "b")) {
        client.put("span/" + name, name + large).block();
      }
      client.delete("span/b").block();
      client.put("span/b", "again").block();

      assertThat(take(ofKey).previous()).map(KeyValue::text).hasValue(large);
      assertThat(take(ofKey).previous()).map(KeyValue::text).hasValue("b" + large);
      assertThat(take(ofKey).previous()).isEmpty();
      assertThat(take(ofRange).keyText()).isEqualTo("span/bb");
      assertThat(take(ofRange).previous()).isEmpty();
    }
  }

  @Test
  void aWatchFailsOverWhenItsNodeDies() throws Exception {
    int port = node.uri("/").getPort();
    // The client connects to n1, because the node reports n1 as the leader.
    try (Cable dies = new Cable(port);
        Cable lives = new Cable(port);
        SynodClient watching =
            SynodClient.connect(
                ClientSettings.builder()
                    .node("n1", "127.0.0.1", dies.port())
                    .node("n2", "127.0.0.1", lives.port())
                    .build())) {
      long first = client.put("survivor/a", "1").block().revision();
      BlockingQueue<KeyChange> reported = new LinkedBlockingQueue<>();
      watching.watch(
          WatchQuery.prefix("survivor/").from(first),
          (changes, revision) -> reported.addAll(changes));
      assertThat(take(reported).value()).asString().isEqualTo("1");
      dies.unplug();
      client.put("survivor/a", "2").block();
      client.put("survivor/a", "3").block();
      assertThat(take(reported).value()).asString().isEqualTo("2");
      assertThat(take(reported).value()).asString().isEqualTo("3");
    }
  }

  @Test
  void aCacheThatMissedCompactedChangesReadsItsKeysAgain() throws Exception {
    client.put("missed/a", "1").block();
    client.put("missed/b", "1").block();
    try (Cable cable = new Cable(node.uri("/").getPort());
        SynodClient cutOff =
            SynodClient.connect(
                ClientSettings.builder().node("n1", "127.0.0.1", cable.port()).build());
        PrefixCache cache = cutOff.cache("missed/").block()) {
      cable.unplug();
      client.delete("missed/a").block();
      long last = client.put("missed/c", "2").block().revision();
      client.compact(last).block();
      assertThat(cache.entries().keySet()).containsExactly("missed/a", "missed/b");
      cable.plugIn();
      cache.reached(last).get(20, TimeUnit.SECONDS);
      assertThat(cache.entries().keySet()).containsExactly("missed/b", "missed/c");
    }
  }

  /** The examples in docs/develop/java.md must be excerpts from working programs. */
  @Test
  void theGuidesExamplesWork() throws Exception {
    Path source = Repository.path("examples/client/src/main/java/example/Tour.java");
    String program =
        withoutSpaces(
            Files.readString(source)
                // EmbeddingIT runs these example programs.
                + Files.readString(
                    Repository.path("examples/service/src/main/java/example/Greeter.java"))
                + Files.readString(
                    Repository.path("examples/service/src/test/java/example/GreeterTest.java"))
                + Files.readString(
                    Repository.path("examples/worker/src/main/java/example/Reports.java")));
    Matcher examples =
        Pattern.compile("```java\n(.+?)```", Pattern.DOTALL)
            .matcher(Files.readString(Repository.path("docs/develop/java.md")));
    // An example consists of imports and an excerpt, in which "// ..." marks an omission.
    Pattern gap = Pattern.compile("(?m)(?<=^import .{1,100};)$|// \\.\\.\\.$");
    assertThat(
            examples
                .results()
                .flatMap(example -> gap.splitAsStream(example.group(1)))
                .map(part -> withoutSpaces(part)))
        .isNotEmpty()
        .allMatch(program::contains);

    Path classes = Files.createDirectories(directory.resolve("classes"));
    int result =
        ToolProvider.getSystemJavaCompiler()
            .run(
                null,
                null,
                null,
                "-proc:none",
                "-cp",
                System.getProperty("java.class.path"),
                "-d",
                classes.toString(),
                source.toString());
    assertThat(result).isZero();
    ByteArrayOutputStream printed = new ByteArrayOutputStream();
    PrintStream out = System.out;
    try (URLClassLoader loader = new URLClassLoader(new URL[] {classes.toUri().toURL()})) {
      System.setOut(new PrintStream(printed, true, UTF_8));
      String[] addresses = {"127.0.0.1:" + node.uri("/").getPort()};
      loader
          .loadClass("example.Tour")
          .getMethod("main", String[].class)
          .invoke(null, (Object) addresses);
    } finally {
      System.setOut(out);
    }
    assertThat(printed.toString(UTF_8).lines().map(line -> line.replaceAll("\\d+$", "N")))
        .contains(
            "sold",
            "the door changed at revision N",
            "backup with token N",
            "leading with token N",
            "recorded",
            "bad values: [uploads]",
            "blue")
        .endsWith("hello");
  }

  private static String withoutSpaces(String text) {
    return text.replaceAll("\\s+", "");
  }
}
