package synod.node.maintenance;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import synod.logging.Log;
import synod.node.config.NodeConfig;

/**
 * Repeats a node's work on {@linkplain synod.storage.file.ExternalFiles files outside its data
 * directory}. Each task has a thread of its own, so a file that hangs delays only its task, and at
 * most one run of a task is pending. Thread-safe.
 */
public final class FileTasks implements AutoCloseable {
  private static final Log LOG = Log.of(FileTasks.class);

  private final String node;
  private final List<Thread> threads = new CopyOnWriteArrayList<>();
  private volatile boolean isClosed;

  public FileTasks(String node) {
    this.node = node;
  }

  /**
   * Runs a task at once, and again whenever the pause has passed since its previous run ended.
   *
   * @param name a part of the thread's name
   */
  public void repeat(String name, Duration pause, Runnable task) {
    threads.add(startDaemon("synod-" + name + "-" + node, () -> keepRunning(task, pause)));
  }

  private void keepRunning(Runnable task, Duration pause) {
    try {
      while (!isClosed) {
        try {
          task.run();
        } catch (RuntimeException e) {
          LOG.error("{} has failed, and tries again", Thread.currentThread().getName(), e);
        }
        TimeUnit.NANOSECONDS.sleep(pause.toNanos());
      }
    } catch (InterruptedException closed) {
      // The node stops.
    }
  }

  /**
   * Interrupts the tasks, and gives them a moment to end, for example to delete a partial backup. A
   * task that hangs is abandoned.
   */
  @Override
  public void close() {
    isClosed = true;
    // Interrupting a thread that is in a FileChannel blocks until its system call has returned.
    threads.forEach(thread -> startDaemon(thread.getName() + "-stop", thread::interrupt));
    long deadline = System.nanoTime() + NodeConfig.SHUTDOWN_STEP_TIMEOUT.toNanos();
    try {
      for (Thread thread : threads) {
        TimeUnit.NANOSECONDS.timedJoin(thread, deadline - System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static Thread startDaemon(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    thread.start();
    return thread;
  }
}
