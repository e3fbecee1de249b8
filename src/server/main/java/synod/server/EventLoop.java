package synod.server;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import synod.log.Log;
import synod.node.peer.channel.NodeLoop;

/**
 * The node's event loop, as the server uses it. The same thread serves all clients and runs the
 * Paxos roles. State that is confined to it needs no lock. Code that runs on it must not block.
 */
public record EventLoop(io.netty.channel.EventLoop thread) implements Executor {
  /** A task that is scheduled to run later. */
  public interface Timer {
    /** Prevents the task from running, unless it has run already. */
    void cancel();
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

  /** Runs a task after the tasks that are already queued. */
  public void next(Runnable task) {
    try {
      thread.execute(task);
    } catch (RejectedExecutionException e) {
      task.run();
    }
  }

  /**
   * Runs a task on the event loop after the given delay, and never before the loop has polled the
   * network again. The task does not run if the node stops first.
   */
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
        Log.of(EventLoop.class).error("a timer of the server failed", e);
      }
    };
  }
}
