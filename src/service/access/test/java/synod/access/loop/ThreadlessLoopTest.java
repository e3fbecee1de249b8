package synod.access.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ThreadlessLoopTest {
  private final Queue<Runnable> scheduled = new ConcurrentLinkedQueue<>();
  private final Loop loop = new ThreadlessLoop(() -> 0, (delay, task) -> scheduled.add(task));
  private final List<String> ran = new ArrayList<>();

  private void runScheduled() {
    for (Runnable task = scheduled.poll(); task != null; task = scheduled.poll()) {
      task.run();
    }
  }

  @Test
  void anIdleLoopRunsATaskOnTheCallersThread() {
    List<Thread> threads = new ArrayList<>();

    loop.next(() -> threads.add(Thread.currentThread()));

    assertThat(threads).containsExactly(Thread.currentThread());
    assertThat(loop.inEventLoop()).isFalse();
  }

  @Test
  void onlyExecuteRunsATaskInsideAnother() {
    loop.next(
        () -> {
          loop.next(() -> ran.add("next"));
          loop.execute(() -> ran.add("execute"));
          ran.add("outer");
        });

    assertThat(ran).containsExactly("execute", "outer", "next");
  }

  @Test
  void aTaskThatFailsDoesNotStopTheLoop() {
    loop.next(
        () -> {
          loop.next(() -> ran.add("later"));
          throw new IllegalStateException("expected by this test");
        });

    assertThat(ran).containsExactly("later");
  }

  @Test
  void aFloodOfTasksReleasesTheBorrowedThread() {
    loop.next(() -> IntStream.range(0, 1_000).forEach(i -> loop.next(() -> ran.add("task"))));
    assertThat(ran).hasSizeLessThan(ThreadlessLoop.MAX_TASKS_IN_A_ROW);

    runScheduled();

    assertThat(ran).hasSize(1_000);
  }

  @Test
  void aCancelledTimerDoesNotRun() {
    loop.after(Duration.ZERO, () -> ran.add("cancelled")).cancel();
    loop.after(Duration.ZERO, () -> ran.add("on the loop: " + loop.inEventLoop()));

    runScheduled();

    assertThat(ran).containsExactly("on the loop: true");
  }

  @Test
  void theTasksOfManyThreadsRunOneAtATimeAndInEachThreadsOrder() {
    List<Integer> numbers = IntStream.range(0, 20_000).boxed().toList();
    List<List<Integer>> byThread = Stream.<List<Integer>>generate(ArrayList::new).limit(4).toList();
    List<Integer> all = new ArrayList<>();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (List<Integer> own : byThread) {
        threads.execute(
            () ->
                numbers.forEach(
                    number ->
                        loop.execute(
                            () -> {
                              own.add(number);
                              all.add(number);
                            })));
      }
    }
    runScheduled();

    assertThat(all.size()).isEqualTo(byThread.size() * numbers.size());
    assertThat(byThread.stream().allMatch(numbers::equals)).isTrue();
  }
}
