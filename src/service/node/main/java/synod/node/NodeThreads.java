package synod.node;

import akka.Done;
import akka.actor.CoordinatedShutdown;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import synod.node.loop.NodeLoops;
import synod.node.runtime.ReaderThreads;

/** The threads of a running node, and the order in which they stop. Thread-safe. */
public final class NodeThreads {
  private final ActorSystem<?> system;
  private final NodeLoops loops;
  private final ReaderThreads readers;

  NodeThreads(ActorSystem<?> system, NodeLoops loops) {
    this.system = system;
    this.loops = loops;
    readers = ReaderThreads.of(system);
  }

  /** Returns the threads of the roles and of the clients. Their tasks must not block. */
  public NodeLoops loops() {
    return loops;
  }

  public ReaderThreads readers() {
    return readers;
  }

  /** Returns the executor for work that blocks, such as reading files. */
  public Executor blocking() {
    return system.dispatchers().lookup(DispatcherSelector.blocking());
  }

  /**
   * Stops a server when the node stops: after the node has handed over its leadership, and before
   * its gateway ends.
   *
   * @param stop closes the server's ports, and completes when its requests are finished
   * @param close runs when the node's actors have ended
   */
  public void stopWithNode(Supplier<CompletionStage<?>> stop, Runnable close) {
    CoordinatedShutdown shutdown = CoordinatedShutdown.get(system);
    CompletableFuture<Done> drained = new CompletableFuture<>();
    shutdown.addTask(
        CoordinatedShutdown.PhaseServiceUnbind(),
        "close the client ports",
        () -> {
          stop.get().whenComplete((done, failure) -> drained.complete(Done.done()));
          return CompletableFuture.completedFuture(Done.done());
        });
    shutdown.addTask(
        CoordinatedShutdown.PhaseServiceRequestsDone(), "finish client requests", () -> drained);
    AkkaStages.afterTermination(system, close);
  }
}
