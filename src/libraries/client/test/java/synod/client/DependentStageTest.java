package synod.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class DependentStageTest {
  private final CompletableFuture<String> grant = new CompletableFuture<>();
  private final CompletableFuture<Void> abandoned = new CompletableFuture<>();
  private final Pending<String> request = Pending.owning(grant, () -> abandoned.complete(null));

  @Test
  void aTimeoutAtTheEndOfAChainWithdrawsTheRequest() {
    CompletableFuture<Integer> limited =
        request.thenApply(String::strip).thenApply(String::length).orTimeout(0, TimeUnit.SECONDS);

    assertThatThrownBy(limited::join).hasCauseInstanceOf(TimeoutException.class);
    abandoned.join();
    assertThat(request).isCancelled();
  }

  @Test
  void aStageKeepsTheValueWithWhichItWasGivenUp() {
    CompletableFuture<Integer> stage = request.thenApply(String::length);

    stage.complete(-1);

    assertThat(stage).isCompletedWithValue(-1);
    assertThat(abandoned).isDone();
  }

  @Test
  void aGrantThatArrivesWhileAStageIsGivenUpIsReleased() {
    CompletableFuture<Integer> stage = request.thenApply(String::length);
    stage.whenComplete((_, _) -> grant.complete("lock"));

    stage.cancel(false);

    assertThat(request).isCancelled();
    assertThat(abandoned).isDone();
  }

  @Test
  void aGrantThatWasDeliveredStaysWithItsCaller() {
    CompletableFuture<Object> work = request.thenCompose(_ -> new CompletableFuture<>());
    grant.complete("lock");

    work.cancel(false);

    assertThat(request).isCompletedWithValue("lock");
    assertThat(abandoned).isNotDone();
  }

  @Test
  void aCopyIsIndependent() {
    request.copy().thenApply(String::length).cancel(false);
    request.thenApply(String::length).copy().cancel(false);
    CompletableFuture<String> copy = request.copy();

    grant.complete("lock");

    assertThat(copy).isCompletedWithValue("lock");
    assertThat(abandoned).isNotDone();
  }

  @Test
  void aResultThatNeedsNoReleaseIgnoresItsStages() {
    Pending<String> read = Pending.of(grant);

    read.thenApply(String::length).cancel(false);

    assertThat(read).isNotDone();
  }
}
