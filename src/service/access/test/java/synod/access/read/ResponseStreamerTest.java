package synod.access.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import synod.access.LastSliceSink;
import synod.access.loop.EventLoop;
import synod.access.memory.MemoryBudget;
import synod.model.KeyRange;
import synod.model.internal.AccessControl;
import synod.model.internal.Command;
import synod.model.internal.Principal;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.Selection;
import synod.model.internal.Transaction;
import synod.model.request.Outcome;
import synod.node.config.HeapBudget;
import synod.node.loop.NodeLoop;
import synod.node.runtime.ReaderThreads;
import synod.store.InMemoryReplica;
import synod.store.ReadView;
import synod.store.ReadViews;
import synod.store.mvcc.KeyVersion;
import synod.store.mvcc.ResumableIterator;

/** Tests how reads are scheduled, and the limits on the views that reads may pin. */
class ResponseStreamerTest {
  private static final Duration SOON = Duration.ofSeconds(10);
  private static final int PLACES = ResponseStreamer.permits(40_000);
  private static final Query GET = new Query.Get(new byte[] {1});

  private final EventLoop loop = new EventLoop(new NodeLoop("test"));
  private final InMemoryReplica replica = new InMemoryReplica();
  private final ReadViews views = replica.views;
  private final AtomicInteger tasks = new AtomicInteger();
  private final Executor threads =
      task -> {
        tasks.incrementAndGet();
        task.run();
      };
  private volatile String whyNotServing;
  private final ResponseStreamer streamer =
      new ResponseStreamer(
          loop,
          views,
          () -> AccessControl.NONE,
          () -> Optional.ofNullable(whyNotServing),
          new ReaderThreads(threads, threads),
          new MemoryBudget(loop, 1 << 20),
          40_000);

  @AfterEach
  void stop() {
    loop.thread().shutdownGracefully(0, 2, TimeUnit.SECONDS);
  }

  @Test
  void shortReadsThatArriveTogetherShareOneTask() {
    replica.client().put("k", "large".repeat(2_000));
    List<CompletableFuture<String>> reads =
        onLoop(() -> Stream.generate(() -> get("k")).limit(64).toList());

    reads.forEach(read -> assertThat(read).succeedsWithin(SOON));
    assertThat(tasks).hasValue(1);
  }

  @Test
  void viewsAreStillEvictedAfterATickHasFailed() {
    CompletableFuture<Void> failed = new CompletableFuture<>();
    AtomicBoolean isArmed = new AtomicBoolean();
    LastSliceSink<String> faulty =
        new LastSliceSink<>(
            "b",
            () -> {
              if (isArmed.get() && failed.complete(null)) {
                throw new IllegalStateException("a faulty sink");
              }
              return false;
            });
    // A read that stays queued is visited only by the tick.
    ResponseStreamer busy =
        new ResponseStreamer(
            loop,
            views,
            () -> AccessControl.NONE,
            Optional::empty,
            new ReaderThreads(threads, task -> {}),
            new MemoryBudget(loop, 1 << 20),
            40_000);
    onLoop(
        () -> busy.send(0, Principal.NODE, new Query.ListLeases(0, 1), view -> endless(), faulty));
    isArmed.set(true);
    assertThat(failed).succeedsWithin(SOON);

    InMemoryReplica.Client writer = replica.client();
    writer.putMany(1_000);
    CompletionStage<Void> slow =
        onLoop(() -> busy.send(0, Principal.NODE, GET, view -> endless(), trickling("a")));
    writer.putMany(1_000);

    assertThat(slow)
        .failsWithin(SOON)
        .withThrowableThat()
        .withCauseInstanceOf(ViewLostException.class);
  }

  @Test
  void aSmallValueNeedsAReaderThreadOnlyUntilItIsCached() {
    InMemoryReplica.Client writer = replica.client();
    writer.put("k", "old");
    replica.restart();

    assertThat(onLoop(() -> get("k"))).succeedsWithin(SOON).isEqualTo("old");
    assertThat(tasks).hasValue(1);
    assertThat(onLoop(() -> get("k"))).isCompletedWithValue("old");
    writer.put("k", "new");
    assertThat(onLoop(() -> get("k"))).isCompletedWithValue("new");
    assertThat(tasks).hasValue(1);
  }

  @Test
  void aLargeValueIsPlannedOnTheLoopAndReadInOneTask() {
    String value = "large".repeat(20_000);
    replica.client().put("k", value);

    assertThat(onLoop(() -> get("k", value.length()))).succeedsWithin(SOON).isEqualTo(value);
    assertThat(tasks).hasValue(1);
  }

  @Test
  void aReadStopsWaitingForAViewWhenItsClientHasGone() {
    onLoop(() -> Stream.generate(() -> trickle("a")).limit(PLACES).toList());
    AtomicInteger asked = new AtomicInteger();
    LastSliceSink<String> leaving = new LastSliceSink<>("a", () -> asked.incrementAndGet() > 1);
    assertThat(onLoop(() -> streamer.send(0, Principal.NODE, GET, view -> endless(), leaving)))
        .failsWithin(SOON)
        .withThrowableThat()
        .withCauseInstanceOf(ViewLostException.class);
  }

  private CompletableFuture<String> get(String key) {
    return get(key, 0);
  }

  private CompletableFuture<String> get(String key, long plannedBytes) {
    Query query = new Query.Get(InMemoryReplica.bytes(key));
    LastSliceSink<Query.Answer> answer = new LastSliceSink<>("a", () -> false);
    return streamer
        .send(
            0,
            Principal.NODE,
            query,
            view -> Slices.single(plannedBytes, () -> view.read(query)),
            answer)
        .thenApply(done -> ((Query.KeyAnswer) answer.last()).found().text())
        .toCompletableFuture();
  }

  @Test
  void aStreamEndsAndNoReadIsAnsweredOnceTheNodeMustNotServe() {
    replica.client().put("k", "v");
    LastSliceSink<String> eager = new LastSliceSink<>("a", () -> false);
    CompletableFuture<Void> stream =
        onLoop(
            () ->
                streamer
                    .send(0, Principal.NODE, GET, view -> endless(), eager)
                    .toCompletableFuture());

    whyNotServing = "removed";

    assertThat(stream).failsWithin(SOON).withThrowableThat().withMessageContaining("removed");
    assertThat(onLoop(() -> get("k")))
        .failsWithin(SOON)
        .withThrowableThat()
        .withMessageContaining("removed");
  }

  @Test
  void aSmallHeapKeepsThePlansOfFewerResponses() {
    assertThat(ResponseStreamer.permits(HeapBudget.KEY_INDEX_COPY.of(184L << 20))).isEqualTo(32);
    assertThat(ResponseStreamer.permits(HeapBudget.KEY_INDEX_COPY.of(736L << 20))).isEqualTo(256);
  }

  @Test
  void aViewFromBeforeTheReadIndexIsNotRead() {
    assertThat(onLoop(() -> read(1, "a", 100)))
        .failsWithin(SOON)
        .withThrowableThat()
        .withCauseInstanceOf(ViewLostException.class);
  }

  @Test
  void aClientThatStopsReadingGetsHalfOfTheViewsAndLosesThemWhenItWantsMore() {
    List<CompletableFuture<Void>> stalled = new ArrayList<>();
    AtomicInteger begun = new AtomicInteger();
    onLoop(
        () -> {
          for (int i = 0; i < PLACES; i++) {
            stalled.add(stall("a", begun));
          }
          return null;
        });

    CompletableFuture<Integer> begunMeanwhile =
        onLoop(() -> read(0, "b", 100_000).thenApply(done -> begun.get()));

    assertThat(begunMeanwhile).succeedsWithin(SOON);
    assertThat(begunMeanwhile.join()).isLessThanOrEqualTo(PLACES / 2);
    assertThat(stalled.get(0))
        .failsWithin(SOON)
        .withThrowableThat()
        .withCauseInstanceOf(ViewLostException.class);
  }

  @Test
  void twoClientsCannotTakeAllViewsWithReadsOrWithWrites() {
    CompletableFuture<Outcome> applied = new CompletableFuture<>();
    Transaction.Step get = new Transaction.Read(Selection.all(KeyRange.ALL), 0);
    Transaction transaction = new Transaction(List.of(), List.of(get), List.of());
    Result.Transacted result = new Result.Transacted(1, 0, List.of(true), List.of());
    onLoop(
        () -> {
          for (int i = 0; i < PLACES; i++) {
            streamer.transact(
                Principal.NODE,
                transaction,
                () -> applied,
                outcome -> result,
                (done, keys) -> endless(),
                trickling("a"));
            trickle("b");
          }
          return applied.complete(new Outcome.Written(result, 0));
        });

    assertThat(onLoop(() -> read(0, "c", 100_000))).succeedsWithin(SOON);
  }

  @Test
  void responsesToWritesThatWereAppliedTogetherProceedOnlyWithAPlace() {
    replica.client().put("k", "v");
    CompletableFuture<Outcome> applied = new CompletableFuture<>();
    Transaction.Step get = new Transaction.Read(Selection.all(KeyRange.ALL), 0);
    Transaction transaction = new Transaction(List.of(), List.of(get), List.of());
    Result.Transacted result = new Result.Transacted(1, 0, List.of(true), List.of());
    AtomicInteger read = new AtomicInteger();
    Slices<Integer> large = Slices.single(Slices.SMALL_BYTES + 1, read::incrementAndGet);
    AtomicInteger opened = new AtomicInteger();
    List<CompletableFuture<Void>> responses =
        onLoop(
            () ->
                Stream.generate(
                        () ->
                            streamer
                                .transact(
                                    Principal.NODE,
                                    transaction,
                                    () -> applied,
                                    outcome -> result,
                                    (done, keys) -> {
                                      opened.incrementAndGet();
                                      return large;
                                    },
                                    releasing())
                                .toCompletableFuture())
                    .limit(1_000)
                    .toList());

    onLoop(() -> applied.complete(new Outcome.Written(result, 0)));

    responses.forEach(response -> assertThat(response).succeedsWithin(SOON));
    assertThat(read).hasValue(1_000);
    assertThat(opened).as("responses without a place drop their plans").hasValueGreaterThan(1_000);
  }

  private static SliceSink<Integer> releasing() {
    return new SliceSink<>() {
      @Override
      public CompletionStage<Void> accept(
          Integer slice, MemoryBudget.Reservation memory, boolean isLast) {
        memory.release();
        return CompletableFuture.completedFuture(null);
      }

      @Override
      public boolean isClosed() {
        return false;
      }

      @Override
      public String client() {
        return "a";
      }
    };
  }

  @Test
  void queuedReadsWhoseClientHasGoneEndWithoutReading() throws InterruptedException {
    BlockingQueue<Runnable> queued = new LinkedBlockingQueue<>();
    ResponseStreamer busy =
        new ResponseStreamer(
            loop,
            views,
            () -> AccessControl.NONE,
            Optional::empty,
            new ReaderThreads(threads, queued::add),
            new MemoryBudget(loop, 1 << 20),
            40_000);
    CompletableFuture<Void> noticed = new CompletableFuture<>();
    LastSliceSink<String> gone =
        new LastSliceSink<>("a", () -> noticed.complete(null) || noticed.isDone());
    AtomicInteger opened = new AtomicInteger();
    Function<ReadView, Slices<String>> open =
        view -> {
          opened.incrementAndGet();
          return endless();
        };
    Query all = new Query.ListLeases(0, 1);
    List<CompletableFuture<Void>> reads =
        onLoop(
            () ->
                Stream.generate(() -> busy.send(0, Principal.NODE, all, open, gone))
                    .map(CompletionStage::toCompletableFuture)
                    .limit(10)
                    .toList());

    assertThat(noticed).succeedsWithin(SOON);
    onLoop(() -> null); // The turn that noticed it has ended.
    for (int i = 0; i < reads.size(); i++) {
      queued.take().run();
    }

    reads.forEach(read -> assertThat(read).succeedsWithin(SOON));
    assertThat(opened).hasValue(0);
  }

  @Test
  void aSortGetsItsMemoryAndEndsWhenItsClientHasGone() {
    replica.client().putMany(10_000);
    Selection.Bounds none = Selection.Bounds.NONE;
    Query.Range sorted =
        new Query.Range(
            new Selection(
                KeyRange.ALL,
                0,
                Selection.SortTarget.VALUE,
                false,
                none,
                none,
                Selection.Content.ALL),
            Query.Range.LATEST);
    AtomicInteger steps = new AtomicInteger();
    Function<ReadView, Slices<String>> open =
        view -> {
          ResumableIterator<KeyVersion> found = view.keys().range(sorted).iterator();
          return Slices.after(
              () -> steps.incrementAndGet() > 0 && found.isReady(),
              () -> Slices.single(0, () -> "sorted"));
        };
    ResponseStreamer roomy =
        new ResponseStreamer(
            loop,
            views,
            () -> AccessControl.NONE,
            Optional::empty,
            new ReaderThreads(threads, threads),
            new MemoryBudget(loop, 1 << 20),
            1 << 20);
    LastSliceSink<String> patient = new LastSliceSink<>("a", () -> false);
    LastSliceSink<String> leaving = new LastSliceSink<>("a", () -> steps.get() >= 3);

    assertThat(onLoop(() -> roomy.send(0, Principal.NODE, sorted, open, leaving)))
        .succeedsWithin(SOON);
    assertThat(steps).hasValue(3);
    assertThat(onLoop(() -> roomy.send(0, Principal.NODE, sorted, open, patient)))
        .succeedsWithin(SOON);
    assertThat(patient.last()).isEqualTo("sorted");
    assertThat(steps).hasValueGreaterThan(10);
  }

  @Test
  void theOldestViewsEndWhenPinnedViewsRetainTooMuchHeap() {
    InMemoryReplica.Client writer = replica.client();
    writer.putMany(200);
    List<CompletableFuture<Void>> slow = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      slow.add(onLoop(() -> trickle("a")));
      writer.putMany(200); // The old view now retains about 15,000 unshared bytes.
    }

    assertThat(slow.get(0))
        .failsWithin(SOON)
        .withThrowableThat()
        .withCauseInstanceOf(ViewLostException.class);
    assertThat(slow.subList(1, 3)).noneMatch(CompletableFuture::isDone);
  }

  @Test
  void aViewCountsWithTheUsersThatHaveBeenReplacedSince() {
    SortedMap<String, AccessControl.User> users = new TreeMap<>();
    for (int i = 0; i < 200; i++) {
      users.put("user" + i, new AccessControl.User("", 1, new TreeSet<>()));
    }
    InMemoryReplica.Client writer = replica.client();
    writer.apply(
        new Command.SetAccess(new AccessControl(1, false, new byte[0], users, new TreeMap<>())));
    CompletableFuture<Void> slow = onLoop(() -> trickle("a"));

    writer.apply(
        new Command.SetAccess(new AccessControl(2, false, new byte[0], users, new TreeMap<>())));

    assertThat(slow)
        .failsWithin(SOON)
        .withThrowableThat()
        .withCauseInstanceOf(ViewLostException.class);
  }

  private CompletableFuture<Void> trickle(String client) {
    return streamer
        .send(0, Principal.NODE, GET, view -> endless(), trickling(client))
        .toCompletableFuture();
  }

  /** Creates a client that reads just often enough to keep its view from being evicted. */
  private static SliceSink<String> trickling(String client) {
    return new SliceSink<>() {
      @Override
      public CompletionStage<Void> accept(
          String slice, MemoryBudget.Reservation memory, boolean isLast) {
        return new CompletableFuture<>();
      }

      @Override
      public boolean isClosed() {
        return false;
      }

      @Override
      public String client() {
        return client;
      }
    };
  }

  private <T> T onLoop(Supplier<T> work) {
    return CompletableFuture.supplyAsync(work, loop).join();
  }

  private CompletableFuture<Void> read(long slot, String client, long bytes) {
    LastSliceSink<String> sink = new LastSliceSink<>(client, () -> false);
    return streamer
        .send(slot, Principal.NODE, GET, view -> Slices.single(bytes, () -> "value"), sink)
        .toCompletableFuture();
  }

  private static Slices<String> endless() {
    return new Slices<>() {
      @Override
      public long plan() {
        return 1;
      }

      @Override
      public boolean isLast() {
        return false;
      }

      @Override
      public String read() {
        return "slice";
      }
    };
  }

  /** Starts an endless response whose client reads nothing. */
  private CompletableFuture<Void> stall(String client, AtomicInteger begun) {
    SliceSink<String> sink =
        new SliceSink<>() {
          private long takenAt;

          @Override
          public CompletionStage<Void> accept(
              String slice, MemoryBudget.Reservation memory, boolean isLast) {
            takenAt = loop.now();
            begun.incrementAndGet();
            return new CompletableFuture<>();
          }

          @Override
          public boolean isClosed() {
            return false;
          }

          @Override
          public String client() {
            return client;
          }

          @Override
          public boolean isStalledFor(Duration time) {
            return loop.hasPassed(time, takenAt);
          }
        };
    return streamer.send(0, Principal.NODE, GET, view -> endless(), sink).toCompletableFuture();
  }
}
