package synod.access;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.access.log.RequestLog;
import synod.access.loop.EventLoop;
import synod.access.loop.Loop;
import synod.access.loop.ThreadlessLoop;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.NodeApi;
import synod.node.Synod;
import synod.node.loop.BatchingExecutor;
import synod.node.loop.NodeLoops;
import synod.platform.concurrent.Timers;
import synod.platform.concurrent.Worker;
import synod.store.log.Descriptions;

/**
 * Executes a client's operations at a replica in the same JVM. It stops when it is closed or the
 * replica stops.
 */
public final class LocalWorker implements Worker {
  private final Synod replica;

  private final CompletableFuture<Object> stopped = new CompletableFuture<>();

  /** The way to the node that was used last; null before the first operation. */
  private @Nullable Connection latest;

  private record Connection(NodeLoops loops, Executor roles, LocalApi api) {}

  public LocalWorker(Synod replica) {
    this.replica = replica;
    replica.whenEnded().thenAccept(stopped::complete);
  }

  @Override
  public void submit(Operation operation, @Nullable Duration timeout, Consumer<Outcome> whenDone) {
    if (!RequestLog.shouldLog(operation)) {
      execute(operation, timeout, whenDone);
      return;
    }
    String node = replica.api().config().self().name();
    String request = Descriptions.of(operation);

    long start = System.nanoTime();
    RequestLog.received(node, request, "its application");
    execute(
        operation,
        timeout,
        outcome -> {
          RequestLog.answered(node, request, Descriptions.of(outcome), System.nanoTime() - start);
          whenDone.accept(outcome);
        });
  }

  private void execute(
      Operation operation, @Nullable Duration timeout, Consumer<Outcome> whenDone) {
    NodeApi node = replica.api();
    Duration limit = timeout == null ? node.config().timing().requestTimeout() : timeout;
    Connection to = connectionTo(node);
    // The application may hold locks, so its thread must not run the callbacks of other requests.
    // The request would go to the roles' thread anyway.
    to.roles().execute(() -> to.api().execute(operation, limit).thenAccept(whenDone));
  }

  /** A repair replaces the replica's node, and the requests that follow must use the new node. */
  private synchronized Connection connectionTo(NodeApi node) {
    NodeLoops loops = node.threads().loops();
    if (latest == null || !latest.loops().equals(loops)) {
      latest =
          new Connection(loops, new BatchingExecutor(loops.clients(), loops.roles()), open(node));
    }
    return latest;
  }

  private static LocalApi open(NodeApi node) {
    // The timers of an event loop end with their node, and a request would then never end.
    Executor clients = new EventLoop(node.threads().loops())::next;
    Loop loop =
        new ThreadlessLoop(
            System::nanoTime, (delay, task) -> Timers.delayed(delay, clients).execute(task));
    return new LocalApi(
        node.config(),
        node.requests(),
        node.views(),
        node.monitor(),
        node.threads().readers(),
        loop);
  }

  @Override
  public void close() {
    stopped.complete(null);
  }

  @Override
  public CompletionStage<?> stopped() {
    return stopped;
  }
}
