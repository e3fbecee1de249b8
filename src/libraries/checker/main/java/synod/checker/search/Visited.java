package synod.checker.search;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Cache of the configurations that the search has visited. A new configuration is redundant if a
 * visited configuration meets three conditions. First, both have linearized the same completed
 * operations. Second, the visited state covers the new state. Third, every open operation used by
 * the visited configuration is also used by the new one. In that case, every continuation of the
 * new configuration has already been tried without success.
 */
final class Visited<S> {
  private final Model<S, ?> model;
  private final int limit;
  private final Map<Placed, List<Reached<S>>> reached = new HashMap<>();
  private int size;

  Visited(Model<S, ?> model, int limit) {
    this.model = model;
    this.limit = limit;
  }

  /** Whether the cache has reached its limit. */
  boolean full() {
    return size >= limit;
  }

  /**
   * Adds a configuration. The bit sets must not be modified afterwards.
   *
   * @param first the first completed operation that is not yet linearized
   * @param later the linearized operations, numbered from {@code first}
   * @param used the bit set of open operations that have taken effect
   * @return false if the configuration is redundant
   */
  boolean add(int first, BitSet later, S state, long[] used) {
    List<Reached<S>> alike =
        reached.computeIfAbsent(
            new Placed(first, later, model.shape(state)), key -> new ArrayList<>(1));
    for (Reached<S> earlier : alike) {
      if (contains(used, earlier.used()) && model.covers(earlier.state(), state)) {
        return false;
      }
    }
    alike.add(new Reached<>(state, used));
    size++;
    return true;
  }

  private static boolean contains(long[] larger, long[] smaller) {
    for (int i = 0; i < smaller.length; i++) {
      if (i == larger.length || (smaller[i] & ~larger[i]) != 0) {
        return false;
      }
    }
    return true;
  }

  private record Reached<S>(S state, long[] used) {}

  /**
   * A cache key: a set of linearized operations and the {@link Model#shape} of the resulting state.
   */
  private record Placed(int first, BitSet later, Object shape) {}
}
