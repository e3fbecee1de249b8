package synod.node.actor;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import synod.paxos.Effect;

/**
 * The work of a role that is left for a thread that may block on the disk. What comes after it is
 * left too, so that everything is done in order, and all of it together, however much has come.
 */
final class BlockingWork {
  static final BooleanSupplier ALWAYS = () -> true;
  static final BooleanSupplier NEVER = () -> false;

  private final List<Supplier<List<Effect>>> left = new ArrayList<>();

  /** Whether this runs on a thread that may block, so that nothing has to be left. */
  private boolean mayBlock;

  /**
   * @param mayBlock whether the role is being made, which may block
   */
  BlockingWork(boolean mayBlock) {
    this.mayBlock = mayBlock;
  }

  /** From now on work that may block is left. */
  void begin() {
    mayBlock = false;
  }

  /**
   * Does some work, unless it has to be left.
   *
   * @param blocks whether the work may block; only asked if that matters
   * @return its effects, none if it was left
   */
  List<Effect> doOrLeave(BooleanSupplier blocks, Supplier<List<Effect>> work) {
    if (mayBlock || (left.isEmpty() && !blocks.getAsBoolean())) {
      return work.get();
    }
    left.add(work);
    return List.of();
  }

  /** Does some work without effects, unless it has to be left. */
  void runOrLeave(BooleanSupplier blocks, Runnable work) {
    doOrLeave(
        blocks,
        () -> {
          work.run();
          return List.of();
        });
  }

  /** See {@link RoleHandler#takeBlocking}. */
  Supplier<List<Effect>> take() {
    if (left.isEmpty()) {
      return null;
    }
    List<Supplier<List<Effect>>> taken = List.copyOf(left);
    left.clear();
    return () -> {
      mayBlock = true;
      List<Effect> effects = new ArrayList<>();
      taken.forEach(work -> effects.addAll(work.get()));
      mayBlock = false;
      return effects;
    };
  }
}
