package synod.lab.search;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import synod.lab.search.OpenEffects.Step;

/**
 * Searches for a linearization of a key's operations. The algorithm is Wing and Gong's depth-first
 * search with Lowe's cache of visited configurations ("Testing for linearizability", 2017; see
 * {@link Visited}). A configuration is a set of linearized operations and the resulting state.
 *
 * <p>Three optimizations keep the running time nearly linear on typical histories. First, open
 * operations are placed only where needed ({@link OpenEffects}). Second, an observation that
 * matches the state and adds no information is placed immediately, because doing so excludes no
 * linearization. Third, a configuration is abandoned as soon as a pending operation has become
 * permanently impossible.
 */
public final class Search<S, O> {
  /** Result of the search. */
  public enum Answer {
    LINEARIZABLE,
    VIOLATION,
    UNDECIDED
  }

  private final Model<S, O> model;
  private final Stepper<S, O> stepper;
  private final List<Interval<O>> completed = new ArrayList<>();
  private final EventList waiting;
  private final OpenEffects<S, O> openEffects;
  private final long[] placed;
  private final Visited<S> visited;
  private final Deque<Node> path = new ArrayDeque<>();

  private final S initial;
  private int furthest;

  public Search(Model<S, O> model, List<Interval<O>> operations, Budget budget) {
    this(model, model.initial(), operations, budget);
  }

  Search(Model<S, O> model, S initial, List<Interval<O>> operations, Budget budget) {
    this.model = model;
    this.initial = initial;
    this.stepper = new Stepper<>(model, budget.steps());
    this.visited = new Visited<>(model, budget.configurations());
    List<Interval<O>> inOrder = new ArrayList<>(model.prepare(initial, operations));
    inOrder.sort(Comparator.comparingInt(Interval::call));
    List<Interval<O>> open = new ArrayList<>();
    for (Interval<O> operation : inOrder) {
      (model.open(operation.operation()) ? open : completed).add(operation);
    }
    waiting = new EventList(completed);
    openEffects = new OpenEffects<>(stepper, open);
    placed = new long[(completed.size() + 63) >> 6];
  }

  /** The number of model steps taken so far. */
  public long steps() {
    return stepper.taken();
  }

  /**
   * Returns the furthest position in the history that the search reached. The operation that
   * returns at that position could not be linearized.
   */
  int furthest() {
    return furthest;
  }

  public Answer run() {
    if (completed.isEmpty()) {
      return Answer.LINEARIZABLE;
    }
    path.push(new Node(initial, waiting.window()));
    while (!path.isEmpty()) {
      Node node = path.peek();
      Step<S> step = node.next();
      if (stepper.exhausted() || visited.full()) {
        return Answer.UNDECIDED;
      }
      if (step == null) {
        path.pop();
        if (!path.isEmpty()) {
          undo(path.peek().taken);
        }
      } else {
        take(step);
        node.taken = step;
        EventList.Window window = waiting.window();
        furthest = Math.max(furthest, window.limit());
        if (window.candidates().length == 0) {
          return Answer.LINEARIZABLE;
        }
        if (hopeless(step.state(), window) || !worthTrying(step.state(), window)) {
          undo(step);
        } else {
          path.push(new Node(step.state(), window));
        }
      }
    }
    return Answer.VIOLATION;
  }

  private void take(Step<S> step) {
    waiting.lift(step.operation());
    placed[step.operation() >> 6] |= 1L << step.operation();
    openEffects.use(step.chain());
  }

  private void undo(Step<S> step) {
    openEffects.giveBack(step.chain());
    placed[step.operation() >> 6] &= ~(1L << step.operation());
    waiting.putBack(step.operation());
  }

  private boolean hopeless(S state, EventList.Window window) {
    for (int candidate : window.candidates()) {
      if (model.lost(state, completed.get(candidate).operation())) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns whether the current search configuration has not been visited yet. All operations
   * before the first pending operation are linearized, and all operations called after the earliest
   * pending return are not. The part of the bit set between these two points therefore identifies
   * the set of linearized operations, regardless of the history's length.
   */
  private boolean worthTrying(S state, EventList.Window window) {
    int first = window.candidates()[0];
    int to = (calledBefore(window.limit()) + 63) >> 6;
    long[] words = Arrays.copyOfRange(placed, first >> 6, to);
    return visited.add(first, words, state, openEffects.used());
  }

  /** Returns the number of completed operations that were called before the given position. */
  private int calledBefore(int limit) {
    int low = 0;
    int high = completed.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (completed.get(middle).call() < limit) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  /** A point on the search path with its untried next steps. */
  private final class Node {
    private final S state;
    private final EventList.Window window;
    private int tried;
    private List<Step<S>> chains = List.of();
    private int chainsTried;
    private boolean forced;

    /** The step being tried. */
    Step<S> taken;

    Node(S state, EventList.Window window) {
      this.state = state;
      this.window = window;
    }

    /**
     * Returns the next step to try, or null if none remains. Steps that involve only completed
     * operations are tried first.
     */
    Step<S> next() {
      if (forced) {
        return null;
      }
      if (tried == 0) {
        Step<S> only = settled();
        if (only != null) {
          forced = true;
          return only;
        }
      }
      int candidates = window.candidates().length;
      while (tried < candidates) {
        int operation = window.candidates()[tried++];
        Step<S> step = openEffects.direct(state, operation, what(operation));
        if (step != null) {
          return step;
        }
      }
      while (chainsTried == chains.size()) {
        if (tried == 2 * candidates) {
          return null;
        }
        int operation = window.candidates()[tried++ - candidates];
        chains = openEffects.throughChains(state, operation, what(operation), window.limit());
        chainsTried = 0;
      }
      return chains.get(chainsTried++);
    }

    private Step<S> settled() {
      for (int operation : window.candidates()) {
        if (model.observes(what(operation))) {
          Step<S> step = openEffects.direct(state, operation, what(operation));
          if (step != null && step.state().equals(state)) {
            return step;
          }
        }
      }
      return null;
    }

    private O what(int operation) {
      return completed.get(operation).operation();
    }
  }
}
