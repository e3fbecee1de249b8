package synod.server;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import synod.log.Log;
import synod.node.peer.channel.NodeLoop;

/**
 * The node's event loop, as the server uses it. The same thread serves all clients and runs the
 * Paxos roles. State that is confined to it needs no lock. Code that runs on it must not block.
 */
public final class EventLoop implements Executor {
  /** The most that {@link #now} advances between two polls of the network. */
  private static final Duration TICK = Duration.ofMillis(200);

  private final io.netty.channel.EventLoop thread;

  private final TurnQuota quota = new TurnQuota(this);
  private boolean isTicking;

  /** The value of {@link #now} at the last tick. */
  private long counted;

  /** The {@link System#nanoTime} of the last tick. */
  private long tickedAt;

  public EventLoop(io.netty.channel.EventLoop thread) {
    this.thread = thread;
  }

  public io.netty.channel.EventLoop thread() {
    return thread;
  }

  /**
   * The clock for deadlines that clients must meet, in nanoseconds since the first call. It stops
   * while the loop does not poll the network, so that no client is blamed for a long turn, a
   * garbage collection or a paused machine. Each such pause counts as at most 200 ms. Must be
   * called on the event loop.
   */
  public long now() {
    if (!isTicking) {
      isTicking = true;
      awaitTick();
    }
    return counted + Math.min(System.nanoTime() - tickedAt, TICK.toNanos());
  }

  /** Whether more than the given time has passed since {@link #now} returned {@code since}. */
  public boolean hasPassed(Duration time, long since) {
    return now() - since > time.toNanos();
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
   * Runs a small task like {@link #execute}, or in a later turn if many have run in this one. Use
   * it for work that can become due for thousands of requests at once. The waiting tasks are not in
   * the thread's own queue, so heartbeats overtake them. Thread-safe.
   */
  public void pace(Runnable task) {
    execute(() -> quota.execute(1, reporting(task)));
  }

  /**
   * Runs a task on the event loop after the given delay, and never before the loop has polled the
   * network again. The task does not run if the node stops first. Clients can make many timers
   * expire together, so a task with a delay is {@linkplain #pace paced}.
   */
  public Timer after(Duration delay, Runnable task) {
    AtomicBoolean isCancelled = new AtomicBoolean();
    Runnable unlessCancelled =
        () -> {
          if (!isCancelled.get()) {
            task.run();
          }
        };
    Runnable due = delay.isZero() ? reporting(task) : () -> pace(unlessCancelled);
    try {
      Future<?> timer = thread.schedule(due, delay.toNanos(), TimeUnit.NANOSECONDS);
      return () -> {
        isCancelled.set(true);
        timer.cancel(false);
      };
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
