package synod.node.role;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import synod.concurrent.Causes;
import synod.paxos.Effect;

/**
 * Queues the work of a role that may block on the disk, so that it runs on a storage thread. Once
 * any work is queued, all later work is queued too, to preserve the order. The whole queue runs as
 * one batch.
 */
final class BlockingWork {
  static final BooleanSupplier ALWAYS = () -> true;
  static final BooleanSupplier NEVER = () -> false;

  private final List<Supplier<List<Effect>>> deferred = new ArrayList<>();

  /** Whether the current thread may block, in which case no work has to be deferred. */
  private boolean mayBlock;

  /**
   * @param mayBlock whether work may block until {@link #begin} is called
   */
  BlockingWork(boolean mayBlock) {
    this.mayBlock = mayBlock;
  }

  /** Starts deferring work that may block. */
  void begin() {
    mayBlock = false;
  }

  /**
   * Runs the work now, or defers it.
   *
   * @param blocks whether the work may block; evaluated only when needed
   * @return the work's effects, or an empty list if the work was deferred
   */
  List<Effect> doOrDefer(BooleanSupplier blocks, Supplier<List<Effect>> work) {
    if (mayBlock || (deferred.isEmpty() && !blocks.getAsBoolean())) {
      return work.get();
    }
    deferred.add(work);
    return List.of();
  }

  /** Like {@link #doOrDefer}, for work that has no effects. */
  void runOrDefer(BooleanSupplier blocks, Runnable work) {
    doOrDefer(
        blocks,
        () -> {
          work.run();
          return List.of();
        });
  }

  /** See {@link RoleActor#takeBlocking}. */
  @Nullable Supplier<List<Effect>> take() {
    if (deferred.isEmpty()) {
      return null;
    }
    List<Supplier<List<Effect>>> taken = List.copyOf(deferred);
    deferred.clear();
    return () -> {
      mayBlock = true;
      List<Effect> effects = new ArrayList<>();
      taken.forEach(work -> effects.addAll(work.get()));
      mayBlock = false;
      return effects;
    };
  }

  /** Unwraps the exception that was thrown on the storage thread. */
  static RuntimeException cause(Throwable failure) {
    Throwable thrown = Causes.unwrap(failure);
    if (thrown instanceof Error error) {
      throw error;
    }
    return (RuntimeException) thrown;
  }
}
