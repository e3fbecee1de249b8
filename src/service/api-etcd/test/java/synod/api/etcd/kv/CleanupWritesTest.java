package synod.api.etcd.kv;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import synod.model.Reason;
import synod.model.request.Outcome;

class CleanupWritesTest {
  @Test
  void aWriteIsRepeatedOnlyWhileTheNodeIsOverloaded() {
    Outcome overloaded = new Outcome.Refused(Reason.OVERLOADED, "busy");
    Outcome stopped = new Outcome.Refused(Reason.UNAVAILABLE, "stopped");
    Queue<Outcome> outcomes = new ArrayDeque<>(List.of(overloaded, overloaded, stopped));
    Queue<Runnable> timers = new ArrayDeque<>();

    CompletionStage<Void> done =
        new CleanupWrites((delay, task) -> timers.add(task), () -> false)
            .run(() -> completedFuture(outcomes.remove()));
    timers.remove().run();
    assertThat(done).isNotDone();
    timers.remove().run();

    assertThat(done).isCompleted();
    assertThat(timers).isEmpty();
  }

  @Test
  void aStalledNodeRepeatsAWriteThatItHasNotSent() {
    Outcome unsent = new Outcome.Refused(Reason.UNAVAILABLE, "no session");
    Queue<Outcome> outcomes = new ArrayDeque<>(List.of(unsent, new Outcome.Unknown("sent")));

    CompletionStage<Void> done =
        new CleanupWrites((delay, task) -> task.run(), () -> true)
            .run(() -> completedFuture(outcomes.remove()));

    assertThat(done).isCompleted();
    assertThat(outcomes).isEmpty();
  }

  @Test
  void aWriteBeyondTheLimitStartsWhenAnotherHasEnded() {
    Queue<CompletableFuture<Outcome>> submitted = new ArrayDeque<>();
    CleanupWrites cleanups = new CleanupWrites((delay, task) -> task.run(), () -> false);
    for (int i = 0; i < CleanupWrites.MAX_STARTED + 2; i++) {
      CompletableFuture<Outcome> outcome = new CompletableFuture<>();
      cleanups.run(
          () -> {
            submitted.add(outcome);
            return outcome;
          });
    }
    assertThat(submitted).hasSize(CleanupWrites.MAX_STARTED);

    submitted.element().complete(new Outcome.Unknown("timed out"));

    assertThat(submitted).hasSize(CleanupWrites.MAX_STARTED + 1);
  }
}
