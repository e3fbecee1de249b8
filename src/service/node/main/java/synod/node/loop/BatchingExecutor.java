package synod.node.loop;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import synod.logging.Log;

/**
 * Passes tasks from one event loop to another in batches, so that a batch needs only one wake-up.
 * The tasks of any other thread are passed on at once. Once the receiving loop has stopped, tasks
 * run on the calling thread. Thread-safe.
 */
public final class BatchingExecutor implements Executor {
  private static final Log LOG = Log.of(BatchingExecutor.class);

  private final NodeLoop from;
  private final NodeLoop to;

  /** The tasks that have not been passed on yet. Confined to {@link #from}. */
  private List<Runnable> batch = new ArrayList<>();

  public BatchingExecutor(NodeLoop from, NodeLoop to) {
    this.from = from;
    this.to = to;
  }

  @Override
  public void execute(Runnable task) {
    if (!from.inEventLoop()) {
      queueOrRun(to, task);
      return;
    }
    batch.add(task);
    if (batch.size() == 1) {
      queueOrRun(from, this::flush);
    }
  }

  private void flush() {
    List<Runnable> tasks = batch;
    batch = new ArrayList<>();
    queueOrRun(to, () -> tasks.forEach(BatchingExecutor::runAlone));
  }

  private static void queueOrRun(NodeLoop loop, Runnable task) {
    try {
      loop.execute(task);
    } catch (RejectedExecutionException stopped) {
      task.run();
    }
  }

  /** A task that fails must not prevent the rest of its batch. */
  private static void runAlone(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException e) {
      LOG.error("a task of an event loop failed", e);
    }
  }
}
