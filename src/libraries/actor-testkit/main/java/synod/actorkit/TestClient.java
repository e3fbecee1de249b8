package synod.actorkit;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import synod.client.thread.Scheduler;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.paxos.Role;
import synod.platform.concurrent.Worker;
import synod.store.log.Descriptions;

/**
 * The connection and the clock of a Java client in the kit. Like the client of an embedded replica,
 * it calls a node directly. The nodes take turns. Not thread-safe.
 */
final class TestClient implements Worker, Scheduler {
  private final List<TestNode> nodes;
  private final ManualScheduler clock;
  private final Trace trace;
  private final Duration defaultTimeout;
  private final CompletableFuture<Boolean> stopped = new CompletableFuture<>();
  private int next;

  TestClient(List<TestNode> nodes, ManualScheduler clock, Trace trace, Duration defaultTimeout) {
    this.nodes = nodes;
    this.clock = clock;
    this.trace = trace;
    this.defaultTimeout = defaultTimeout;
  }

  @Override
  public void submit(Operation operation, @Nullable Duration timeout, Consumer<Outcome> whenDone) {
    TestNode node = nextNode();
    String request = Descriptions.of(operation) + " through " + node.name();
    trace.turningPoint("client: " + request);
    node.api
        .execute(operation, timeout == null ? defaultTimeout : timeout)
        .thenAccept(
            outcome -> {
              trace.note(request + " returns " + Descriptions.of(outcome));
              whenDone.accept(outcome);
            });
  }

  /** Skips the nodes whose gateway is down, unless all of them are. */
  private TestNode nextNode() {
    int chosen =
        IntStream.range(next, next + nodes.size())
            .map(index -> index % nodes.size())
            .filter(index -> nodes.get(index).isUp(Role.GATEWAY))
            .findFirst()
            .orElse(next);
    next = (chosen + 1) % nodes.size();
    return nodes.get(chosen);
  }

  @Override
  public void close() {
    stopped.complete(true);
  }

  @Override
  public CompletionStage<?> stopped() {
    return stopped;
  }

  @Override
  public long nanoTime() {
    return clock.now();
  }

  @Override
  public Future<?> later(Duration delay, Runnable task) {
    FutureTask<Boolean> timer = new FutureTask<>(task, true);
    clock.after(delay.toNanos(), timer);
    return timer;
  }

  @Override
  public Executor callbacks() {
    return clock;
  }
}
