package synod.client;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import synod.client.thread.Scheduler;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.platform.concurrent.Worker;

/** Lets the test answer each operation, and runs callbacks on the test's thread. */
final class ManualStore implements Worker, Scheduler {
  record Sent(Operation operation, Consumer<Outcome> whenDone) {}

  final Queue<Sent> sent = new ArrayDeque<>();
  private final Queue<Runnable> tasks = new ArrayDeque<>();
  private final CompletableFuture<Void> stopped = new CompletableFuture<>();
  final Queue<Runnable> timers = new ArrayDeque<>();

  long nanos;

  void reply(Outcome outcome) {
    sent.remove().whenDone().accept(outcome);
    runTasks();
  }

  void runTasks() {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  @Override
  public void submit(Operation operation, Duration timeout, Consumer<Outcome> whenDone) {
    sent.add(new Sent(operation, whenDone));
  }

  @Override
  public void close() {
    stopped.complete(null);
  }

  @Override
  public CompletionStage<?> stopped() {
    return stopped;
  }

  @Override
  public long nanoTime() {
    return nanos;
  }

  @Override
  public Future<?> later(Duration delay, Runnable task) {
    timers.add(task);
    return new CompletableFuture<>();
  }

  @Override
  public Executor callbacks() {
    return tasks::add;
  }
}
