package synod.lab.search;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * The calls and returns of the operations that are not yet linearized, as a doubly linked list in
 * real-time order. Linearizing an operation removes it from the list, and backtracking reinserts
 * operations in reverse order.
 */
final class EventList {
  private static final int HEAD = 0;

  private final List<? extends Interval<?>> operations;
  private final int[] next;
  private final int[] previous;

  /**
   * @param operations the completed operations, in the order of their calls
   */
  EventList(List<? extends Interval<?>> operations) {
    this.operations = operations;
    List<Integer> nodes = new ArrayList<>();
    for (int i = 0; i < operations.size(); i++) {
      nodes.add(callOf(i));
      nodes.add(endOf(i));
    }
    nodes.sort(Comparator.comparingInt(this::rank));
    next = new int[nodes.size() + 1];
    previous = new int[nodes.size() + 1];
    int last = HEAD;
    for (int node : nodes) {
      next[last] = node;
      previous[node] = last;
      last = node;
    }
    next[last] = HEAD;
    previous[HEAD] = last;
  }

  private static int callOf(int operation) {
    return 2 * operation + 1;
  }

  private static int endOf(int operation) {
    return 2 * operation + 2;
  }

  private int rank(int node) {
    Interval<?> operation = operations.get((node - 1) / 2);
    return node % 2 == 1 ? operation.call() : operation.end();
  }

  /**
   * The candidates for the next position in the linearization: the operations called before the
   * earliest return in the list.
   *
   * @param candidates the candidates' indices, in call order
   * @param limit the position of the earliest return, or {@link Interval#OPEN} if no return remains
   */
  record Window(int[] candidates, int limit) {}

  Window window() {
    int node = next[HEAD];
    int count = 0;
    while (node != HEAD && node % 2 == 1) {
      count++;
      node = next[node];
    }
    int limit = node == HEAD ? Interval.OPEN : rank(node);
    int[] candidates = new int[count];
    node = next[HEAD];
    for (int i = 0; i < count; i++) {
      candidates[i] = (node - 1) / 2;
      node = next[node];
    }
    return new Window(candidates, limit);
  }

  void lift(int operation) {
    unlink(callOf(operation));
    unlink(endOf(operation));
  }

  /** Reinserts the operation that was most recently removed by {@link #lift}. */
  void putBack(int operation) {
    link(endOf(operation));
    link(callOf(operation));
  }

  private void unlink(int node) {
    next[previous[node]] = next[node];
    previous[next[node]] = previous[node];
  }

  private void link(int node) {
    next[previous[node]] = node;
    previous[next[node]] = node;
  }
}
