package synod.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LogRateLimiterTest {
  private final List<Runnable> timers = new ArrayList<>();
  private final List<Long> reported = new ArrayList<>();
  private long now;
  private final LogRateLimiter limit =
      new LogRateLimiter(3, () -> now, (delay, task) -> timers.add(task));

  private long admitted(String format, int lines) {
    return IntStream.range(0, lines).filter(i -> limit.admits(format, reported::add)).count();
  }

  @Test
  void everyLineIsEitherWrittenOrCountedInAReport() {
    assertThat(admitted("flood", 50)).isEqualTo(3);
    assertThat(admitted("rare", 3)).as("another format").isEqualTo(3);
    now += LogRateLimiter.INTERVAL.toNanos() - 1;
    assertThat(admitted("flood", 1)).isZero();
    now++;
    assertThat(admitted("flood", 5)).as("before the timer of the first interval").isEqualTo(3);
    timers.forEach(Runnable::run);

    assertThat(reported).containsExactly(48L, 2L);
  }
}
