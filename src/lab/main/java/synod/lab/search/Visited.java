package synod.lab.search;

import java.util.ArrayList;
import java.util.Arrays;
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
   * Adds a configuration. The arrays must not be modified afterwards.
   *
   * @param first the first completed operation that is not yet linearized
   * @param words the bit set of linearized operations, starting at the word that contains {@code
   *     first}
   * @param used the bit set of open operations that have taken effect
   * @return false if the configuration is redundant
   */
  boolean add(int first, long[] words, S state, long[] used) {
    List<Reached<S>> alike =
        reached.computeIfAbsent(
            new Placed(first, words, model.shape(state)), key -> new ArrayList<>(1));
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
      if ((smaller[i] & ~larger[i]) != 0) {
        return false;
      }
    }
    return true;
  }

  private record Reached<S>(S state, long[] used) {}

  /**
   * A cache key: a set of linearized operations and the {@link Model#shape} of the resulting state.
   */
  private static final class Placed {
    private final int first;
    private final long[] words;
    private final Object shape;
    private final int hash;

    Placed(int first, long[] words, Object shape) {
      this.first = first;
      this.words = words;
      this.shape = shape;
      this.hash = (first * 31 + Arrays.hashCode(words)) * 31 + shape.hashCode();
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Placed that
          && hash == that.hash
          && first == that.first
          && Arrays.equals(words, that.words)
          && shape.equals(that.shape);
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }
}
