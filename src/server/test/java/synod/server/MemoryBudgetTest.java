package synod.server;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import synod.http.io.HttpResponse;
import synod.http.io.Problem;
import synod.node.peer.channel.NodeLoop;

/** Large responses share a memory budget, and slow readers can't monopolize it. */
class MemoryBudgetTest {
  private static final EventLoop LOOP = new EventLoop(new NodeLoop("test"));

  private final MemoryBudget budget = new MemoryBudget(LOOP, 100);

  @AfterAll
  static void stop() {
    LOOP.thread().shutdownGracefully(0, 2, TimeUnit.SECONDS);
  }

  @Test
  void reservationsWaitForMemoryInOrder() throws Exception {
    MemoryBudget.Reservation first = budget.reserve(70).get(10, TimeUnit.SECONDS);
    CompletableFuture<MemoryBudget.Reservation> second = budget.reserve(50);
    CompletableFuture<MemoryBudget.Reservation> third = budget.reserve(10);
    onLoop();
    assertThat(second).isNotDone();
    assertThat(third).isNotDone();

    first.resize(50);
    first.release();
    first.release();
    second.get(10, TimeUnit.SECONDS);
    third.get(10, TimeUnit.SECONDS);
    CompletableFuture<MemoryBudget.Reservation> fourth = budget.reserve(50);
    onLoop();
    assertThat(fourth).isNotDone();
  }

  @Test
  void aResponseThatIsRefusedAtOnceKeepsNoMemory() throws Exception {
    Supplier<CompletionStage<HttpResponse>> refusing =
        () -> {
          throw Problem.invalid("too large");
        };

    LOOP.execute(() -> HttpResponse.within(budget, null, 60, Duration.ofSeconds(1), refusing));

    assertThat(
            CompletableFuture.supplyAsync(() -> budget.tryReserve(100), LOOP)
                .get(10, TimeUnit.SECONDS))
        .isNotNull();
  }

  @Test
  void aStalledClientLosesItsReservationToWaitingRequests() throws Exception {
    AtomicBoolean evicted = new AtomicBoolean();
    MemoryBudget.Reservation stalled = budget.reserve(60).get(10, TimeUnit.SECONDS);
    LOOP.execute(() -> stalled.evictBy(() -> evicted.set(true)));
    MemoryBudget.Reservation beingRead = budget.reserve(40).get(10, TimeUnit.SECONDS);

    CompletableFuture<MemoryBudget.Reservation> other = budget.reserve(60);

    other.get(10, TimeUnit.SECONDS);
    assertThat(evicted).isTrue();
    CompletableFuture<MemoryBudget.Reservation> last = budget.reserve(40);
    beingRead.release();
    last.get(10, TimeUnit.SECONDS);
  }

  @Test
  void aReservationThatIsGivenUpLeavesNeitherATimerNorAPlaceInTheQueue() throws Exception {
    budget.reserve(60).get(10, TimeUnit.SECONDS);
    AtomicBoolean hasTimerRun = new AtomicBoolean();
    CompletableFuture<MemoryBudget.Reservation> rest = new CompletableFuture<>();
    LOOP.execute(
        () -> {
          Supplier<RuntimeException> late =
              () -> {
                hasTimerRun.set(true);
                return new IllegalStateException();
              };
          budget.reserve(60, Duration.ofMillis(1), late).cancel(false);
          LOOP.after(Duration.ofMillis(20), () -> rest.complete(budget.tryReserve(40)));
        });

    assertThat(rest.get(10, TimeUnit.SECONDS)).isNotNull();
    assertThat(hasTimerRun).isFalse();
  }

  /** Waits until the loop has run all queued tasks. */
  private static void onLoop() throws Exception {
    CompletableFuture<Void> done = new CompletableFuture<>();
    LOOP.execute(() -> done.complete(null));
    done.get(10, TimeUnit.SECONDS);
  }
}
