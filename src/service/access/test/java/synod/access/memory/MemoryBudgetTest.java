package synod.access.memory;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import synod.access.Requester;
import synod.access.Reserved;
import synod.access.loop.EventLoop;
import synod.model.internal.Principal;
import synod.node.loop.NodeLoop;

/** Large responses share a memory budget, and slow readers cannot monopolize it. */
class MemoryBudgetTest {
  private static final EventLoop LOOP = new EventLoop(new NodeLoop("test"));

  private final MemoryBudget budget = new MemoryBudget(LOOP, 100);

  @AfterAll
  static void stop() {
    LOOP.thread().shutdownGracefully(0, 2, TimeUnit.SECONDS);
  }

  @Test
  void aClientsReservationsOfSimilarSizeWaitForMemoryInOrder() throws Exception {
    MemoryBudget.Reservation first = budget.reserve("a", 40).get(10, TimeUnit.SECONDS);
    CompletableFuture<MemoryBudget.Reservation> second = budget.reserve("a", 50);
    CompletableFuture<MemoryBudget.Reservation> third = budget.reserve("a", 16);
    onLoop();
    assertThat(second).isNotDone();
    assertThat(third).isNotDone();

    first.resize(4);
    second.get(10, TimeUnit.SECONDS);
    first.release();
    first.release();
    third.get(10, TimeUnit.SECONDS);
    CompletableFuture<MemoryBudget.Reservation> fourth = budget.reserve("a", 16);
    onLoop();
    assertThat(fourth).isNotDone();
  }

  @Test
  void aClientThatAsksForMuchDelaysNeitherOtherClientsNorMuchSmallerResponses() {
    MemoryBudget large = new MemoryBudget(new FakeLoop().loop, 9_000);
    for (int i = 0; i < 120; i++) {
      large.reserve("greedy", 1_000);
    }

    assertThat(large.reserve("greedy", 1_000)).isNotDone();
    assertThat(large.reserve("greedy", 20)).isDone();
    assertThat(large.reserve("other", 1_000)).isDone();
  }

  @Test
  void aLongQueueIsServedInTheTurnAfterARelease() {
    FakeLoop fake = new FakeLoop();
    MemoryBudget large = new MemoryBudget(fake.loop, 9_000);
    MemoryBudget.Reservation all = large.reserve("first", 9_000).join();
    List<CompletableFuture<?>> queued = new ArrayList<>();
    for (int i = 0; i < 1_000; i++) {
      queued.add(large.reserve("client " + i, 1));
    }

    all.release();
    assertThat(queued).noneMatch(CompletableFuture::isDone);
    fake.advance(Duration.ZERO);
    assertThat(queued).allMatch(CompletableFuture::isDone);
  }

  @Test
  void readyItemsArePolledWithoutSearchingTheOtherLanesAgain() {
    FairQueue<Integer, Integer> queue = new FairQueue<>();
    for (int item = 0; item < 200; item++) {
      queue.add(Math.min(item, 100), item);
    }
    List<Integer> examined = new ArrayList<>();
    List<Integer> polled = new ArrayList<>();

    queue.pollReady(item -> examined.add(item) && item >= 100, polled::add);

    assertThat(polled).hasSize(100).isSorted();
    assertThat(examined).doesNotHaveDuplicates();
  }

  @Test
  void aFinishedResponseCountsWithTheRegionsThatItsArrayTakes() {
    MemoryBudget large = new MemoryBudget(new FakeLoop().loop, 9 << 20);
    MemoryBudget.Reservation response = large.reserve("a", 1).join();

    response.resize(2 << 20);
    assertThat(large.tryReserve(6 << 20)).isNull();
    response.resize(4 << 20);
    assertThat(large.tryReserve(2 << 20)).isNull();
    assertThat(large.tryReserve(1 << 20)).isNotNull();
  }

  @Test
  void smallResponsesDoNotStarveALargeOne() {
    FakeLoop fake = new FakeLoop();
    MemoryBudget shared = new MemoryBudget(fake.loop, 100);
    MemoryBudget.Reservation small = shared.reserve("a", 1).join();
    CompletableFuture<MemoryBudget.Reservation> all = shared.reserve("b", 100);

    for (int i = 0; i < 20 && !all.isDone(); i++) {
      fake.advance(Duration.ofMillis(200));
      MemoryBudget.Reservation previous = small;
      small = shared.reserve("a", 1).getNow(null);
      previous.release();
    }
    assertThat(all).isDone();
  }

  @Test
  void onlyTheNewestStalledResponsesMakeRoom() {
    FakeLoop fake = new FakeLoop();
    MemoryBudget shared = new MemoryBudget(fake.loop, 100);
    List<String> evicted = new ArrayList<>();
    for (String client : List.of("a", "b", "c")) {
      shared.reserve(client, 25).join().evictBy(() -> evicted.add(client), time -> true);
    }

    CompletableFuture<MemoryBudget.Reservation> next = shared.reserve("d", 25);
    fake.advance(Duration.ofSeconds(1));

    assertThat(next).isDone();
    assertThat(evicted).containsExactly("c");
  }

  @Test
  void aBackupIsEvictedOnlyIfNothingElseMakesRoom() {
    FakeLoop fake = new FakeLoop();
    MemoryBudget shared = new MemoryBudget(fake.loop, 100);
    List<String> evicted = new ArrayList<>();
    Predicate<Duration> isStalled = time -> true;
    MemoryBudget.Reservation backup = shared.reserve("a", 10).join();
    backup.evictLast();
    backup.evictBy(() -> evicted.add("backup"), isStalled);
    shared.reserve("b", 50).join().evictBy(() -> evicted.add("read"), isStalled);

    CompletableFuture<MemoryBudget.Reservation> next = shared.reserve("c", 50);
    fake.advance(Duration.ofSeconds(1));
    assertThat(evicted).containsExactly("read");

    next.join().release();
    shared.reserve("c", 100);
    fake.advance(Duration.ofSeconds(1));
    assertThat(evicted).containsExactly("read", "backup");
  }

  @Test
  void aResponseThatNeedsMostOfTheBudgetSharesItWithAPausedBackup() {
    MemoryBudget shared = new MemoryBudget(new FakeLoop().loop, 100);
    shared.reserve("a", 10).join().evictLast();

    assertThat(shared.reserve("b", 70)).isDone();
    assertThat(shared.reserve("c", 20)).as("beside an ordinary response").isNotDone();
  }

  @Test
  void aResponseThatIsRefusedAtOnceKeepsNoMemory() throws Exception {
    Supplier<CompletionStage<String>> refusing =
        () -> {
          throw new IllegalArgumentException("too large");
        };

    Requester request = new Waiting(Principal.NOBODY, "a", false);
    LOOP.execute(() -> Reserved.within(budget, request, 60, Duration.ofSeconds(1), refusing));

    assertThat(
            CompletableFuture.supplyAsync(() -> budget.tryReserve(100), LOOP)
                .get(10, TimeUnit.SECONDS))
        .isNotNull();
  }

  @Test
  void aStalledClientLosesItsReservationToWaitingRequests() throws Exception {
    AtomicBoolean evicted = new AtomicBoolean();
    MemoryBudget.Reservation stalled = budget.reserve("a", 60).get(10, TimeUnit.SECONDS);
    LOOP.execute(() -> stalled.evictBy(() -> evicted.set(true), time -> true));
    MemoryBudget.Reservation beingRead = budget.reserve("b", 20).get(10, TimeUnit.SECONDS);

    CompletableFuture<MemoryBudget.Reservation> other = budget.reserve("c", 40);

    other.get(10, TimeUnit.SECONDS);
    assertThat(evicted).isTrue();
    CompletableFuture<MemoryBudget.Reservation> last = budget.reserve("d", 30);
    onLoop();
    assertThat(last).isNotDone();
    beingRead.release();
    last.get(10, TimeUnit.SECONDS);
  }

  @Test
  void aReservationThatIsGivenUpLeavesNeitherATimerNorAPlaceInTheQueue() throws Exception {
    budget.reserve("a", 60).get(10, TimeUnit.SECONDS);
    AtomicBoolean hasTimerRun = new AtomicBoolean();
    CompletableFuture<MemoryBudget.Reservation> rest = new CompletableFuture<>();
    LOOP.execute(
        () -> {
          Supplier<RuntimeException> late =
              () -> {
                hasTimerRun.set(true);
                return new IllegalStateException();
              };
          budget.reserve("a", 60, Duration.ofMillis(1), late).cancel(false);
          LOOP.after(Duration.ofMillis(20), () -> rest.complete(budget.tryReserve(40)));
        });

    assertThat(rest.get(10, TimeUnit.SECONDS)).isNotNull();
    assertThat(hasTimerRun).isFalse();
  }

  private record Waiting(Principal principal, String client, boolean isClosed)
      implements Requester {}

  /** Waits until the loop has run all queued tasks. */
  private static void onLoop() throws Exception {
    CompletableFuture<Void> done = new CompletableFuture<>();
    LOOP.execute(() -> done.complete(null));
    done.get(10, TimeUnit.SECONDS);
  }
}
