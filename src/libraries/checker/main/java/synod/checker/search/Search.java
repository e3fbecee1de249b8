package synod.checker.search;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import synod.checker.search.OpenEffects.Step;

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
  public enum Linearizability {
    LINEARIZABLE,
    VIOLATION,
    UNDECIDED
  }

  private final Model<S, O> model;
  private final Stepper<S, O> stepper;

  /** The operations with a known outcome, in the order of their calls. */
  private final List<Interval<O>> completed = new ArrayList<>();

  private final OpenEffects<S, O> openEffects;

  /** The indices of the completed operations that are linearized on the current path. */
  private final BitSet placed = new BitSet();

  private final Visited<S> visited;
  private final Deque<Node> path = new ArrayDeque<>();

  private final S initial;
  private int furthest;

  /**
   * The operations that may come next in the linearization: the pending operations that were called
   * before the earliest pending return.
   *
   * @param candidates the operations' indices, in call order
   * @param limit the position of the earliest pending return, or {@link Interval#OPEN} if no
   *     operation is pending
   */
  private record Window(int[] candidates, int limit) {}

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

    openEffects = new OpenEffects<>(stepper, open);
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

  public Linearizability run() {
    if (completed.isEmpty()) {
      return Linearizability.LINEARIZABLE;
    }
    path.push(new Node(initial, window(0)));
    while (!path.isEmpty()) {
      Node node = path.peek();
      Step<S> step = node.next();
      if (stepper.exhausted() || visited.full()) {
        return Linearizability.UNDECIDED;
      }
      if (step == null) {
        path.pop();
        if (!path.isEmpty()) {
          undo(requireNonNull(path.element().taken));
        }
      } else {
        take(step);
        node.taken = step;
        Window window = window(node.window.candidates()[0]);
        furthest = Math.max(furthest, window.limit());
        if (window.candidates().length == 0) {
          return Linearizability.LINEARIZABLE;
        }
        if (hopeless(step.state(), window) || !worthTrying(step.state(), window)) {
          undo(step);
        } else {
          path.push(new Node(step.state(), window));
        }
      }
    }
    return Linearizability.VIOLATION;
  }

  private void take(Step<S> step) {
    placed.set(step.operation());
    openEffects.setUsed(step.chain(), true);
  }

  private void undo(Step<S> step) {
    placed.clear(step.operation());
    openEffects.setUsed(step.chain(), false);
  }

  /** Computes the current window. All operations before the index {@code from} are linearized. */
  private Window window(int from) {
    IntStream.Builder candidates = IntStream.builder();
    int limit = Interval.OPEN;
    int next = placed.nextClearBit(from);
    while (next < completed.size() && completed.get(next).call() < limit) {
      candidates.add(next);
      limit = Math.min(limit, completed.get(next).end());
      next = placed.nextClearBit(next + 1);
    }
    return new Window(candidates.build().toArray(), limit);
  }

  private boolean hopeless(S state, Window window) {
    for (int candidate : window.candidates()) {
      if (model.lost(state, completed.get(candidate).operation())) {
        return true;
      }
    }
    return false;
  }

  /**
   * Returns whether the current configuration has not been visited yet. All operations before the
   * first pending operation are linearized, so only the rest of the bit set is stored. Its size
   * does not depend on the history's length.
   */
  private boolean worthTrying(S state, Window window) {
    int first = window.candidates()[0];
    BitSet later = placed.get(first, Math.max(first, placed.length()));
    return visited.add(first, later, state, openEffects.used());
  }

  /** A point on the search path with its untried next steps. */
  private final class Node {
    private final S state;
    private final Window window;
    private int tried;
    private List<Step<S>> chains = List.of();
    private int chainsTried;
    private boolean forced;

    /** The step being tried. */
    @Nullable Step<S> taken;

    Node(S state, Window window) {
      this.state = state;
      this.window = window;
    }

    /**
     * Returns the next step to try, or null if none remains. Steps that involve only completed
     * operations are tried first.
     */
    @Nullable Step<S> next() {
      if (forced) {
        return null;
      }
      if (tried == 0) {
        Step<S> only = readOnlyStep();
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

    private @Nullable Step<S> readOnlyStep() {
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
