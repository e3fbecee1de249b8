package synod.net;

import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import synod.access.memory.FairQueue;

/**
 * Queues the cryptography of TLS handshakes for another thread. Addresses take turns, and
 * handshakes that have begun do not wait behind new ones. Thread-safe.
 *
 * <p>Invariant: the queue holds at most one task for each open connection, so the limits on
 * connections bound it.
 */
final class Handshakes {
  private record Lane(String address, boolean hasBegun) {}

  private final Executor thread;
  private final FairQueue<Lane, Runnable> tasks = new FairQueue<>();
  private boolean isRunning;

  Handshakes(Executor thread) {
    this.thread = thread;
  }

  /** Runs the tasks of one connection, which submits them one at a time from the event loop. */
  final class Client implements Executor {
    private final String address;
    private @Nullable Runnable latest;
    private volatile boolean isQueued;

    private Client(String address) {
      this.address = address;
    }

    @Override
    public void execute(Runnable task) {
      Lane lane = new Lane(address, latest != null);
      isQueued = true;
      latest =
          () -> {
            isQueued = false;
            task.run();
            endTurn(lane);
          };
      if (add(lane, latest)) {
        thread.execute(Handshakes.this::runAll);
      }
    }

    /** Whether the connection's task waits for the thread. */
    boolean isQueued() {
      return isQueued;
    }

    /** Drops the connection's task, unless it has started. */
    void close() {
      if (latest != null) {
        remove(latest);
      }
    }
  }

  Client client(String address) {
    return new Client(address);
  }

  /** The number of tasks that wait for the thread. */
  synchronized int queued() {
    return tasks.size();
  }

  /** Returns whether the thread must be started. */
  private synchronized boolean add(Lane lane, Runnable task) {
    tasks.add(lane, task);
    boolean wasRunning = isRunning;
    isRunning = true;
    return !wasRunning;
  }

  /** A task that arrived during a lane's turn must not wait for the lane's next task as well. */
  private synchronized void endTurn(Lane lane) {
    tasks.moveToEnd(lane);
  }

  private synchronized void remove(Runnable task) {
    tasks.remove(task);
  }

  private synchronized @Nullable Runnable next() {
    isRunning = !tasks.isEmpty();
    return tasks.poll();
  }

  /** Netty's tasks report their own failures to their connections. */
  private void runAll() {
    for (Runnable task = next(); task != null; task = next()) {
      task.run();
    }
  }
}
