package synod.node.runtime;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import synod.paxos.Effect;

/**
 * Queues the work of a role that may block on the disk, so that it runs on a storage thread. Once
 * any work is queued, all later work is queued too, to preserve the order. The whole queue runs as
 * one batch.
 */
public final class BlockingWork {
  public static final BooleanSupplier ALWAYS = () -> true;
  public static final BooleanSupplier NEVER = () -> false;

  private final List<Supplier<List<Effect>>> deferred = new ArrayList<>();

  /** Whether the current thread may block, in which case no work has to be deferred. */
  private boolean mayBlock;

  /**
   * Runs the work now, or defers it.
   *
   * @param blocks whether the work may block; evaluated only when needed
   * @return the work's effects, or an empty list if the work was deferred
   */
  public List<Effect> doOrDefer(BooleanSupplier blocks, Supplier<List<Effect>> work) {
    if (mayBlock || (deferred.isEmpty() && !blocks.getAsBoolean())) {
      return work.get();
    }
    deferred.add(work);
    return List.of();
  }

  /** Like {@link #doOrDefer}, for work that has no effects. */
  public void runOrDefer(BooleanSupplier blocks, Runnable work) {
    doOrDefer(
        blocks,
        () -> {
          work.run();
          return List.of();
        });
  }

  public boolean isWaiting() {
    return !deferred.isEmpty();
  }

  /** Runs the deferred work on the calling thread, which may block, and returns its effects. */
  public List<Effect> run() {
    mayBlock = true;
    List<Effect> effects = new ArrayList<>();
    deferred.forEach(work -> effects.addAll(work.get()));
    deferred.clear();
    mayBlock = false;
    return effects;
  }
}
