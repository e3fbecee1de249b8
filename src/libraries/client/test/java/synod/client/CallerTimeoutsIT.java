package synod.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import synod.client.exception.UnknownOutcomeException;

class CallerTimeoutsIT {
  private static Pending<String> unanswered() {
    return Pending.of(new CompletableFuture<>());
  }

  @Test
  void callbacksThatBlockAfterTimeoutsDelayNoOtherTimeout() throws Exception {
    CompletableFuture<Boolean> proceed = new CompletableFuture<>();
    try {
      for (CompletableFuture<String> stage :
          List.of(
              unanswered(),
              unanswered().thenApply(String::strip),
              unanswered().copy(),
              unanswered().applyToEither(new CompletableFuture<>(), String::strip))) {
        CompletableFuture<String> thread = new CompletableFuture<>();
        stage.whenComplete(
            (_, _) -> {
              thread.complete(Thread.currentThread().getName());
              proceed.join();
            });
        stage.orTimeout(1, MILLISECONDS);
        assertThat(thread.get(20, SECONDS)).startsWith("synod-callbacks-");
      }

      for (CompletableFuture<String> other :
          List.of(unanswered(), new CompletableFuture<String>())) {
        assertThat(other.completeOnTimeout("late", 1, MILLISECONDS).get(20, SECONDS))
            .isEqualTo("late");
      }
    } finally {
      proceed.complete(true);
    }
  }

  @Test
  void aThreadCanBlockOnAResultWithATimeout() {
    assertThatThrownBy(() -> unanswered().orTimeout(1, MILLISECONDS).block())
        .isInstanceOf(UnknownOutcomeException.class)
        .hasCauseInstanceOf(TimeoutException.class);
    assertThat(unanswered().completeOnTimeout("late", 1, MILLISECONDS).block()).isEqualTo("late");
  }
}
