package synod.platform.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class PollTest {
  private final AtomicInteger attempts = new AtomicInteger();

  @Test
  void theFirstAcceptedResultEndsTheWait() {
    int result =
        Poll.repeat(Duration.ofMinutes(1), Duration.ZERO, attempts::incrementAndGet, n -> n >= 3);

    assertThat(result).isEqualTo(3);
  }

  @Test
  void aTimeoutThatHasPassedStillAllowsOneAttempt() {
    int result =
        Poll.repeat(Duration.ofSeconds(-1), Duration.ZERO, attempts::incrementAndGet, n -> false);

    assertThat(result).isEqualTo(1);
  }
}
