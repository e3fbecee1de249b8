package synod.access.read;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Lets client addresses take turns on the threads for long reads. An address has at most {@link
 * #PER_CLIENT} steps in the executor's queue, and each step does bounded work, so a step waits for
 * at most that many steps of every other address. Thread-safe.
 */
final class FairReadExecutor {
  /** One less than the threads of {@code synod.readers.long-reads}. */
  static final int PER_CLIENT = 2;

  private final Executor threads;

  /** The clients that have a step in the executor. */
  private final Map<String, Client> clients = new HashMap<>();

  private static final class Client {
    final Queue<Runnable> waiting = new ArrayDeque<>();
    int started;
  }

  FairReadExecutor(Executor threads) {
    this.threads = threads;
  }

  void execute(String address, Runnable step) {
    if (admit(address, step)) {
      start(address, step);
    }
  }

  private void start(String address, Runnable step) {
    threads.execute(
        () -> {
          try {
            step.run();
          } finally {
            Runnable next = next(address);
            if (next != null) {
              start(address, next);
            }
          }
        });
  }

  /** Returns whether the step may start now, and otherwise queues it. */
  private synchronized boolean admit(String address, Runnable step) {
    Client client = clients.computeIfAbsent(address, first -> new Client());
    if (client.started == PER_CLIENT) {
      client.waiting.add(step);
      return false;
    }
    client.started++;
    return true;
  }

  /** Returns the step that replaces one that has ended; null if none is waiting. */
  private synchronized @Nullable Runnable next(String address) {
    Client client = requireNonNull(clients.get(address));
    Runnable next = client.waiting.poll();
    if (next == null && --client.started == 0) {
      clients.remove(address);
    }
    return next;
  }
}
