package synod.http.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class BatchQueueTest {
  private final Queue<Runnable> nextTurn = new ArrayDeque<>();
  private final BatchQueue queue = new BatchQueue(nextTurn::add);
  private final List<String> started = new ArrayList<>();

  @Test
  void aTurnStartsBoundedWorkAndAddressesTakeTurns() {
    for (int i = 0; i < 100; i++) {
      send("a");
    }
    send("b");
    assertThat(started).containsExactly("a", "a");

    nextTurn.remove().run();
    assertThat(started).containsExactly("a", "a", "a", "b");

    while (!nextTurn.isEmpty()) {
      int before = started.size();
      nextTurn.remove().run();
      assertThat(started.size() - before).isLessThanOrEqualTo(2);
    }
    assertThat(started).hasSize(101);
  }

  private void send(String client) {
    queue.awaitTurn(client, BatchQueue.WORK_PER_TURN / 2).thenRun(() -> started.add(client));
  }
}
