package synod.admin.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class SharedWaitTest {
  private final CompletableFuture<Void> event = new CompletableFuture<>();
  private final SharedWait shared = new SharedWait(event);

  @Test
  void callsThatHaveTimedOutLeaveNothingAttachedToTheEvent() {
    for (int i = 0; i < 100; i++) {
      shared.atMost(Duration.ZERO).join();
    }
    assertThat(event.getNumberOfDependents()).isOne();
  }

  @Test
  void theEventEndsEarlierAndLaterWaits() {
    CompletableFuture<Void> earlier = shared.atMost(Duration.ofHours(1));
    assertThat(earlier).isNotDone();
    event.complete(null);
    assertThat(earlier).isCompleted();
    assertThat(shared.atMost(Duration.ofHours(1))).isCompleted();
  }
}
