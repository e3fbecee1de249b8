package synod.access.loop;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import synod.logging.Log;
import synod.node.loop.BatchingExecutor;
import synod.node.loop.NodeLoop;
import synod.node.loop.NodeLoops;

/**
 * The clients' event loop, as the server uses it. One thread serves all client connections, so
 * state that is confined to it needs no lock. Code that runs on it must not block. The Paxos roles
 * have another thread.
 */
public final class EventLoop implements Loop {
  /** The most that {@link #now} advances between two polls of the network. */
  private static final Duration TICK = Duration.ofMillis(200);

  private final io.netty.channel.EventLoop thread;

  /** Queues a task on the thread. */
  private final Executor inbox;

  private boolean isTicking;

  /** The value of {@link #now} at the last tick. */
  private long counted;

  /** The {@link System#nanoTime} of the last tick. */
  private long tickedAt;

  /** Uses the clients' loop of a node, to which the roles pass their tasks in batches. */
  public EventLoop(NodeLoops loops) {
    thread = loops.clients();
    inbox = new BatchingExecutor(loops.roles(), loops.clients());
  }

  /** Uses a loop that does not belong to a node. */
  public EventLoop(io.netty.channel.EventLoop thread) {
    this.thread = thread;
    inbox = thread;
  }

  public io.netty.channel.EventLoop thread() {
    return thread;
  }

  /** Once the node stops, tasks run on the threads that submit them. */
  @Override
  public boolean inEventLoop() {
    return thread.inEventLoop() || thread.isShuttingDown();
  }

  /**
   * The clock for deadlines that clients must meet, in nanoseconds since the first call. It stops
   * while the loop does not poll the network, so that no client is blamed for a long turn, a
   * garbage collection or a paused machine. Each such pause counts as at most 200 ms. Must be
   * called on the event loop.
   */
  @Override
  public long now() {
    assert inEventLoop();
    if (!isTicking) {
      isTicking = true;
      awaitTick();
    }
    return counted + Math.min(System.nanoTime() - tickedAt, TICK.toNanos());
  }

  private void awaitTick() {
    tickedAt = System.nanoTime();
    after(
        TICK,
        () -> {
          counted += TICK.toNanos();
          awaitTick();
        });
  }

  /**
   * Runs a task on the event loop. The task runs immediately if the caller is on the event loop,
   * and is queued otherwise. After the node has stopped, the task runs on the calling thread, which
   * is safe because no connections remain.
   */
  @Override
  public void execute(Runnable task) {
    if (thread.inEventLoop()) {
      task.run();
    } else {
      next(task);
    }
  }

  @Override
  public void next(Runnable task) {
    inbox.execute(task);
  }

  /**
   * Runs a task on the event loop after the given delay, and never before the loop has polled the
   * network again. The task does not run if the node stops first.
   */
  @Override
  public Timer after(Duration delay, Runnable task) {
    try {
      Future<?> timer = thread.schedule(reporting(task), delay.toNanos(), TimeUnit.NANOSECONDS);
      return () -> timer.cancel(false);
    } catch (RejectedExecutionException e) {
      return () -> {};
    }
  }

  /** Reports that the loop has stopped waiting for the network; see {@link NodeLoop#markBusy}. */
  public void markBusy() {
    if (thread instanceof NodeLoop loop) {
      loop.markBusy();
    }
  }

  /** Netty would store a timer's exception in a future that nobody reads. */
  private static Runnable reporting(Runnable task) {
    return () -> {
      try {
        task.run();
      } catch (RuntimeException e) {
        Log.of(EventLoop.class).error("a task of the server failed", e);
      }
    };
  }
}
