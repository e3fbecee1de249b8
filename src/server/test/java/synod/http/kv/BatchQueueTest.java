package synod.http.kv;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import synod.model.internal.Command;
import synod.model.request.Operation;
import synod.model.request.Request;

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

  @Test
  void aBatchWithManyPartsStartsInOrderOverSeveralTurns() {
    List<Request> batch = LongStream.range(0, 32).mapToObj(id -> renewal(id, 1_000)).toList();
    List<Request> begun = new ArrayList<>();

    CompletableFuture<Void> all = queue.start("a", batch, begun::add).toCompletableFuture();
    assertThat(begun).hasSize(2);
    assertThat(all).isNotDone();

    while (!nextTurn.isEmpty()) {
      nextTurn.remove().run();
    }
    assertThat(begun).isEqualTo(batch);
    assertThat(all).isCompleted();
  }

  private void send(String client) {
    Request half = renewal(1, BatchQueue.WORK_PER_TURN / 2 - 1);
    queue.start(client, List.of(half), request -> started.add(client));
  }

  private static Request renewal(long id, int leases) {
    Command renew = new Command.RenewLeases(Collections.nCopies(leases, 1L));
    return new Request(id, new Operation.Write(renew), null, 1);
  }
}
