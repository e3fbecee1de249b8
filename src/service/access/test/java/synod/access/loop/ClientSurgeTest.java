package synod.access.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.junit.jupiter.api.Test;

class ClientSurgeTest {
  private record Task(long dueAt, Runnable body) {}

  private final PriorityQueue<Task> tasks =
      new PriorityQueue<>(Comparator.comparingLong(Task::dueAt));
  private long now;
  private final ClientSurge surge =
      new ClientSurge(
          new ThreadlessLoop(
              () -> now, (delay, task) -> tasks.add(new Task(now + delay.toNanos(), task))));

  /** When each request has left, in milliseconds. */
  private final List<Long> left = new ArrayList<>();

  private void request() {
    surge.gather(() -> left.add(Duration.ofNanos(now).toMillis()));
  }

  private void pass(long millis) {
    now += Duration.ofMillis(millis).toNanos();
    while (!tasks.isEmpty() && tasks.peek().dueAt() <= now) {
      tasks.remove().body().run();
    }
  }

  private void surgeFor(int millis) {
    for (int i = 0; i < millis; i++) {
      surge.admitted(true);
      request();
      pass(1);
    }
  }

  @Test
  void withoutASurgeARequestLeavesAtOnce() {
    request();

    assertThat(left).containsExactly(0L);
  }

  @Test
  void aShortBurstIsBarelyDelayed() {
    surgeFor(100);
    pass(10);

    assertThat(left).hasSize(100);
    for (int sentAt = 0; sentAt < 90; sentAt++) {
      assertThat(left.get(sentAt) - sentAt).isBetween(0L, 10L);
    }
  }

  @Test
  void aLastingSurgeSendsFiveBatchesInASecond() {
    surgeFor(3_000);
    left.clear();
    surgeFor(1_000);

    assertThat(left).hasSize(1_000);
    assertThat(left.stream().distinct()).hasSize(5);
  }

  @Test
  void clientsThatConnectForEachRequestDoNotKeepASurgeAlive() {
    for (int wave = 0; wave < 4; wave++) {
      for (int client = 0; client < 200; client++) {
        surge.admitted(true);
      }
      pass(ClientSurge.MAX_PAUSE.toMillis());
      for (int client = 0; client < 200; client++) {
        surge.leftEarly();
      }
    }
    assertThat(surge.isActive()).isFalse();

    for (int client = 0; client <= 200; client++) {
      surge.admitted(true);
    }
    assertThat(surge.isActive()).isTrue();
  }

  @Test
  void aRequestAfterTheSurgeDoesNotOvertakeTheGatheredOnes() {
    surgeFor(3_000);
    pass(ClientSurge.QUIET.toMillis() - 100);
    request();
    pass(0);
    List<String> order = new ArrayList<>();
    surge.gather(() -> order.add("during"));
    pass(101);
    assertThat(surge.isActive()).isFalse();

    surge.gather(() -> order.add("after"));
    pass(100);

    assertThat(order).containsExactly("during", "after");
  }
}
