package synod.client;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;
import synod.logging.LogQueue;
import synod.model.Reason;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.request.Outcome;

/** Tests that work that keeps retrying reports both the outage and its end. */
class RetryLoggerTest {
  private static final Duration TTL = Duration.ofMinutes(1);
  private static final Outcome DOWN = new Outcome.Refused(Reason.UNAVAILABLE, "n1 is off");
  private static final Outcome GRANTED =
      new Outcome.Written(new Result.LeaseGranted(7, TTL.toMillis()), 1);
  private static final Outcome JOINED =
      new Outcome.Written(new Result.Transacted(2, 1, List.of(true), List.of()), 2);

  private final ManualStore store = new ManualStore();
  private final DefaultClient client = new DefaultClient(store, store);
  private final Logger logger = (Logger) LoggerFactory.getLogger("synod.client.RetryLogger");
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();

  @BeforeEach
  void listen() {
    LogQueue.SHARED.flush();
    logger.setLevel(Level.INFO);
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(log);
    logger.setLevel(null);
  }

  /** Refuses the oldest request, and lets the pause before the next attempt pass. */
  private void refuse() {
    store.timers.clear();
    store.reply(DOWN);
    store.timers.remove().run();
    store.runTasks();
  }

  /** Ignores the lines of clients that earlier tests have left running. */
  private List<String> lines() {
    LogQueue.SHARED.flush();
    return List.copyOf(log.list).stream()
        .map(line -> line.toString().replaceFirst(" \\(logged \\d+ s late\\)$", ""))
        .filter(line -> line.contains("n1 is off") || line.contains("Recovered"))
        .toList();
  }

  private void assertOutageAndRecovery(String work) {
    assertThat(lines())
        .containsExactly(
            "[WARN] Cannot " + work + ", and will keep trying: n1 is off",
            "[INFO] Recovered, and can " + work + " again");
  }

  @Test
  void aBlockedAppenderDoesNotDelayARetry() {
    // Logback calls an appender under its monitor.
    synchronized (log) {
      assertThat(
              CompletableFuture.runAsync(
                  () -> {
                    client.lock("backup", TTL).acquireAsync();
                    refuse();
                  }))
          .succeedsWithin(Duration.ofSeconds(30));
    }
    assertThat(lines()).hasSize(1);
  }

  @Test
  void aLockWarnsOnceAndReportsItsRecovery() {
    client.lock("backup", TTL).acquireAsync();
    refuse();
    refuse();
    store.reply(GRANTED);
    store.reply(JOINED);

    assertOutageAndRecovery("acquire backup");
  }

  @Test
  void theWarningIsRepeatedOnceAMinute() {
    client.lock("backup", TTL).acquireAsync();
    for (int seconds = 0; seconds < 150; seconds += 5) {
      store.nanos = Duration.ofSeconds(seconds).toNanos();
      refuse();
    }

    assertThat(lines()).hasSize(3);
  }

  @Test
  void allWatchesShareOneWarning() {
    client.watchEach(WatchQuery.prefix("a"), change -> {});
    client.watchEach(WatchQuery.prefix("b"), change -> {});
    refuse();
    refuse();
    store.reply(new Outcome.Answered(new Query.RevisionsAnswer(0, 1), 1));

    assertOutageAndRecovery("watch for changes");
  }

  @Test
  void aCacheWaitsForItsFirstLoadAsALockDoes() {
    Pending<PrefixCache> cache = client.cache("config/");
    store.runTasks();
    refuse();
    refuse();
    assertThat(cache).isNotDone();
    store.reply(new Outcome.Answered(new Query.RangeAnswer(List.of(), false, 0, null, 1, 1), 1));

    assertThat(cache).isCompleted();
    assertOutageAndRecovery("load the cache of config/");
  }

  @Test
  void aSubscriberThatGivesUpLeavesACacheToLaterSubscribers() {
    ValueCodec<String> text = ValueCodec.ofText(String::strip, String::strip);
    List<Pending<?>> caches =
        List.of(client.cache("a/"), client.typedKeys("b/", text).cache(TypedCache.OnBadValue.SKIP));
    for (Pending<?> cache : caches) {
      cache.thenRun(() -> {}).cancel(false);
      cache.runAfterEither(Pending.completed(0), () -> {});
      Pending.completed(0).thenCompose(_ -> cache).cancel(false);
    }

    for (Pending<?> cache : caches) {
      store.reply(new Outcome.Answered(new Query.RangeAnswer(List.of(), false, 0, null, 1, 1), 1));
      assertThat(cache).isCompleted();
    }
  }

  @Test
  void aCacheFailsAtOnceIfRetryingCannotHelp() {
    Pending<PrefixCache> cache = client.cache("config/");
    store.reply(new Outcome.Refused(Reason.PERMISSION_DENIED, "not for this user"));

    assertThat(cache).isCompletedExceptionally();
  }

  @Test
  void aCacheThatIsGivenUpAndAClosedGroupStopTrying() {
    Pending<PrefixCache> cache = client.cache("config/");
    GroupMembership group = client.group("workers").observe();
    store.reply(DOWN);
    store.reply(DOWN);
    cache.cancel(false);
    group.closeAsync();
    List.copyOf(store.timers).forEach(Runnable::run);
    store.runTasks();

    assertThat(store.sent).isEmpty();
  }

  @Test
  void aCacheStopsWaitingWhenItsClientIsClosed() {
    Pending<PrefixCache> cache = client.cache("config/");
    store.reply(DOWN);
    store.close();
    List.copyOf(store.timers).forEach(Runnable::run);
    store.runTasks();

    assertThat(cache).isCompletedExceptionally();
  }

  @Test
  void aFailedRenewalIsReported() {
    client.grantLease(TTL);
    store.reply(GRANTED);
    store.timers.remove().run();
    refuse();
    store.reply(new Outcome.Written(new Result.LeasesRenewed(List.of(TTL.toMillis())), 2));

    assertOutageAndRecovery("renew leases");
  }
}
