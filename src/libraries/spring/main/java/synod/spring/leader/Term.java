package synod.spring.leader;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import synod.client.Ownership;
import synod.logging.Log;

/**
 * One period of leadership and the tasks that run in it. Thread-safe.
 *
 * <p>Invariant: no task starts after {@link #drain}, so a handover that waits for the result of
 * that method cannot overlap with a task.
 */
final class Term {
  private static final Log LOG = Log.of(Term.class);

  private final Ownership ownership;
  private final CompletableFuture<Void> drained = new CompletableFuture<>();

  /** The thread of each running task. A thread appears more than once if its tasks are nested. */
  @GuardedBy("this")
  private final List<Thread> running = new ArrayList<>();

  @GuardedBy("this")
  private boolean isDraining;

  @GuardedBy("this")
  private boolean hasInterrupted;

  Term(Ownership ownership) {
    this.ownership = ownership;
    ownership.lost().thenAccept(why -> interrupt("leadership was lost: " + why));
  }

  Ownership ownership() {
    return ownership;
  }

  synchronized boolean hasInterrupted() {
    return hasInterrupted;
  }

  /** Runs the task on the calling thread. Returns false instead if the term is ending. */
  boolean run(Consumer<? super Ownership> task) {
    synchronized (this) {
      if (isDraining || !ownership.isHeld()) {
        return false;
      }
      running.add(Thread.currentThread());
    }
    try {
      task.accept(ownership);
      return true;
    } finally {
      leave();
    }
  }

  private synchronized void leave() {
    running.remove(Thread.currentThread());
    if (hasInterrupted && !running.contains(Thread.currentThread())) {
      // The interrupt was meant for the task, which has returned.
      Thread.interrupted();
    }
    completeIfDrained();
  }

  /** Refuses further tasks. The result completes when the running tasks have returned. */
  synchronized CompletableFuture<Void> drain() {
    isDraining = true;
    completeIfDrained();
    return drained;
  }

  /** Interrupts and drains the tasks, except for a task that waits for this shutdown itself. */
  synchronized CompletableFuture<Void> shutDown() {
    running.removeIf(thread -> thread.equals(Thread.currentThread()) || isExiting(thread));
    interrupt("the application is stopping; the handover waits until the task has returned");
    return drain();
  }

  /** A thread in {@code System.exit} waits for Spring's shutdown hook, and never returns. */
  private static boolean isExiting(Thread thread) {
    return Stream.of(thread.getStackTrace())
        .anyMatch(
            frame ->
                frame.getClassName().equals(Runtime.class.getName())
                    && frame.getMethodName().equals("exit"));
  }

  private synchronized void interrupt(String why) {
    for (Thread thread : running) {
      hasInterrupted = true;
      thread.interrupt();
      LOG.warn("Interrupted the leader-only task on thread {}, because {}", thread.getName(), why);
    }
  }

  @GuardedBy("this")
  private void completeIfDrained() {
    if (isDraining && running.isEmpty()) {
      drained.complete(null);
    }
  }
}
