package synod.api.etcd.watch;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import synod.logging.Log;

/**
 * Runs the work that grows with the number of watches, and yields the event loop at regular
 * intervals. The work is divided into jobs, and each job into steps. A step must not take longer
 * than handling one page of changes. Confined to the event loop.
 *
 * <p>Invariant: jobs run in the order in which they were added, and a job ends before the next one
 * begins. Any other code may run between two steps.
 */
final class WatchScheduler {
  private static final Log LOG = Log.of(WatchScheduler.class);

  /** The time that steps may take before the loop polls the network again. */
  static final long SHARE_NANOS = Duration.ofMillis(2).toNanos();

  private final ChangeSource source;
  private final Runnable onFailure;
  private final Deque<Runnable> jobs = new ArrayDeque<>();

  /** The unfinished loops of the current job, innermost first. */
  private final Deque<Loop> loops = new ArrayDeque<>();

  /** The time that steps have taken since the last pause. */
  private long spentNanos;

  /** Whether steps are running, or will continue after a pause. */
  private boolean isActive;

  private record Loop(BooleanSupplier hasNext, Runnable step) {}

  /**
   * @param onFailure runs when a step has thrown an exception, before any other step
   */
  WatchScheduler(ChangeSource source, Runnable onFailure) {
    this.onFailure = onFailure;
    this.source = source;
  }

  /** Adds a job, given its first step. The step may run before this method returns. */
  void add(Runnable job) {
    jobs.add(job);
    if (!isActive) {
      run();
    }
  }

  /**
   * Continues the current job with one step per item. Must be called from a step. The new steps run
   * before the job's other remaining steps.
   */
  <T> void forEach(Iterable<T> items, Consumer<T> step) {
    Iterator<T> rest = items.iterator();
    repeat(rest::hasNext, () -> step.accept(rest.next()));
  }

  /** Like {@link #forEach}, but repeats a step for as long as a condition holds. */
  void repeat(BooleanSupplier condition, Runnable step) {
    loops.push(new Loop(condition, step));
  }

  private void run() {
    isActive = true;
    long since = source.nanoTime() - spentNanos;
    while (!loops.isEmpty() || !jobs.isEmpty()) {
      if (spentNanos >= SHARE_NANOS) {
        spentNanos = 0;
        source.after(Duration.ZERO, this::run);
        return;
      }
      try {
        step();
      } catch (RuntimeException e) {
        LOG.error(
            "a step of serving watches failed, so all watches end and their clients resume them",
            e);
        onFailure.run();
      }
      spentNanos = source.nanoTime() - since;
    }
    isActive = false;
  }

  private void step() {
    Loop loop = loops.peek();
    if (loop == null) {
      jobs.remove().run();
    } else if (loop.hasNext().getAsBoolean()) {
      loop.step().run();
    } else {
      loops.pop();
    }
  }
}
