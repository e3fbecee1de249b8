package synod.checker.search;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Places open operations, whose outcome is unknown, in the linearization. An open operation never
 * returns, so it remains a candidate indefinitely, and trying it at every position would take too
 * long.
 *
 * <p>An exhaustive search is unnecessary. If the remaining history is linearizable, it has a
 * linearization that uses as few open operations as possible, places each as late as possible, and
 * keeps equal operations in call order. In that linearization, open operations take effect only in
 * a <em>chain</em> directly before a completed operation that depends on them. Only such chains are
 * tried. A chain is skipped if the same state, or a more permissive one, can be reached
 *
 * <ul>
 *   <li>without one of the chain's operations, or
 *   <li>by moving the chain's last operation after the completed operation (an open operation may
 *       always take effect later).
 * </ul>
 *
 * <p>As a result, an open write that no client saw is never tried where the next write would
 * overwrite it. It is tried where a failed condition or a deletion depends on it.
 */
final class OpenEffects<S, O> {
  private static final int[] NO_CHAIN = {};

  private final Stepper<S, O> stepper;
  private final Model<S, O> model;
  private final List<Interval<O>> open;
  private final BitSet used = new BitSet();

  /** For each open operation, the index of the previous equal operation, or -1 if there is none. */
  private final int[] earlierTwin;

  /**
   * A possible next step of the search.
   *
   * @param operation the index of the completed operation that comes next
   * @param chain the indices of the open operations that take effect just before it
   * @param state the state after the step
   */
  record Step<S>(int operation, int[] chain, S state) {}

  /** Takes the open operations in the order of their calls. */
  OpenEffects(Stepper<S, O> stepper, List<Interval<O>> open) {
    this.stepper = stepper;
    this.model = stepper.model();
    this.open = open;

    this.earlierTwin = new int[open.size()];
    Map<O, Integer> latest = new HashMap<>();
    for (int i = 0; i < open.size(); i++) {
      Integer twin = latest.put(open.get(i).operation(), i);
      earlierTwin[i] = twin == null ? -1 : twin;
    }
  }

  /** Marks the operations of a chain as having taken effect, or reverts the mark. */
  void setUsed(int[] chain, boolean isUsed) {
    for (int link : chain) {
      used.set(link, isUsed);
    }
  }

  /** Returns the bit set of the open operations that have taken effect. */
  long[] used() {
    return used.toLongArray();
  }

  /**
   * Returns the step that linearizes the given operation with no open operation before it, or null
   * if the operation's outcome is impossible in the given state.
   */
  @Nullable Step<S> direct(S state, int operation, O what) {
    S after = stepper.step(state, what);
    return after == null ? null : new Step<>(operation, NO_CHAIN, after);
  }

  /**
   * Returns the steps that place a chain of open operations before the given operation.
   *
   * @param limit a position in the history; open operations called after it cannot have taken
   *     effect yet
   */
  List<Step<S>> throughChains(S state, int operation, O what, int limit) {
    if (open.isEmpty()) {
      return List.of();
    }
    List<Step<S>> found = new ArrayList<>();
    extend(new Chain<>(state, operation, what, limit, found), NO_CHAIN, List.of(state));
    return found;
  }

  /**
   * A search for chains of open operations that lead from a state to a given completed operation.
   */
  private record Chain<S, O>(S from, int operation, O what, int limit, List<Step<S>> found) {}

  /**
   * Extends the chain with each possible open operation in turn. {@code states} lists the states
   * along the chain, including the starting state.
   */
  private void extend(Chain<S, O> search, int[] chain, List<S> states) {
    S here = states.get(states.size() - 1);
    for (int link = 0; link < open.size() && open.get(link).call() < search.limit; link++) {
      if (stepper.exhausted()) {
        return;
      }
      // A blind write overwrites the effects of all earlier operations in a chain, so it is useful
      // only at the start.
      boolean hides = chain.length > 0 && model.blind(open.get(link).operation());
      if (hides || !available(link, chain)) {
        continue;
      }
      S there = stepper.step(here, open.get(link).operation());
      if (there == null || states.stream().anyMatch(state -> model.covers(state, there))) {
        continue;
      }
      int[] longer = Arrays.copyOf(chain, chain.length + 1);
      longer[chain.length] = link;
      if (!hasSpareLink(search.from, longer, there) && !model.lost(there, search.what)) {
        end(search, longer, there);
        List<S> more = new ArrayList<>(states);
        more.add(there);
        extend(search, longer, more);
      }
    }
  }

  private boolean available(int link, int[] chain) {
    int twin = earlierTwin[link];
    return !used.get(link)
        && !contains(chain, link)
        && (twin == -1 || used.get(twin) || contains(chain, twin));
  }

  private static boolean contains(int[] chain, int link) {
    for (int each : chain) {
      if (each == link) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns whether the state {@code reached} is still reachable if one operation is omitted from
   * the chain.
   */
  private boolean hasSpareLink(S from, int[] chain, S reached) {
    for (int spare = 0; spare < chain.length - 1; spare++) {
      if (model.covers(replay(from, chain, spare), reached)) {
        return true;
      }
    }
    return false;
  }

  private void end(Chain<S, O> search, int[] chain, S reached) {
    S after = stepper.step(reached, search.what);
    if (after == null) {
      return;
    }
    for (int spare = 0; spare < chain.length; spare++) {
      S without = stepper.step(replay(search.from, chain, spare), search.what);
      if (without != null && model.covers(without, after)) {
        return;
      }
      if (without != null && spare == chain.length - 1) {
        S later = stepper.step(without, open.get(chain[spare]).operation());
        if (model.covers(later == null ? without : later, after)) {
          return;
        }
      }
    }
    search.found.add(new Step<>(search.operation, chain, after));
  }

  private S replay(S from, int[] chain, int spare) {
    S state = from;
    for (int i = 0; i < chain.length; i++) {
      if (i != spare) {
        S after = stepper.step(state, open.get(chain[i]).operation());
        state = after == null ? state : after;
      }
    }
    return state;
  }
}
