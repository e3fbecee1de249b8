package synod.access.read;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class FairReadExecutorTest {
  private final Queue<Runnable> started = new ArrayDeque<>();
  private final FairReadExecutor reads = new FairReadExecutor(started::add);
  private final List<String> done = new ArrayList<>();

  @Test
  void theStepsOfOneAddressLeaveAThreadToOthers() {
    for (int round = 0; round < 2; round++) {
      done.clear();
      for (String step : List.of("a1", "a2", "a3", "a4", "b1")) {
        reads.execute(step.substring(0, 1), () -> done.add(step));
      }

      assertThat(started).hasSize(FairReadExecutor.PER_CLIENT + 1);
      while (!started.isEmpty()) {
        started.remove().run();
      }
      assertThat(done).containsExactly("a1", "a2", "b1", "a3", "a4");
    }
  }
}
