package synod.lab.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * A history: the clients' operations and their outcomes, with times. The caller passes the times,
 * real or virtual, in nanoseconds of one clock; events at the same time happened in the order in
 * which they were recorded here. An operation that is never completed has an unknown outcome. Any
 * thread may call.
 */
public final class OperationHistory {
  /** The return time of an operation that may still take effect at any later time. */
  public static final long NEVER = Long.MAX_VALUE;

  /** The transaction of an operation that isn't part of one. */
  public static final long ALONE = -1;

  private static final Response PENDING = new Response.Unknown("no answer");

  private final List<Entry> entries = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();
  private long events;

  /**
   * One operation.
   *
   * @param id its number in this history, from 0
   * @param transaction the number of its transaction's first operation, or {@link #ALONE}
   * @param invokedAt before the request was sent
   * @param completedAt after the answer had come, or {@link #NEVER}
   * @param invokeOrder the invocation's place among the events as recorded
   * @param completeOrder the completion's place, or {@link #NEVER}
   */
  public record Entry(
      long id,
      long transaction,
      String process,
      String node,
      Invocation operation,
      Response outcome,
      long invokedAt,
      long completedAt,
      long invokeOrder,
      long completeOrder) {
    /** Whether the outcome is unknown. */
    public boolean open() {
      return outcome instanceof Response.Unknown;
    }

    public Entry completed(Response how, long time, long order) {
      return new Entry(
          id, transaction, process, node, operation, how, invokedAt, time, invokeOrder, order);
    }

    private Entry first() {
      return new Entry(
          id, id, process, node, operation, outcome, invokedAt, completedAt, invokeOrder, NEVER);
    }
  }

  /**
   * Records the call of an operation.
   *
   * @param process the client that calls it
   * @param node the node that receives it; empty if irrelevant
   * @param time at which it was sent, or before
   * @return the operation's number
   */
  public synchronized long invoke(String process, String node, Invocation operation, long time) {
    Objects.requireNonNull(process, "process");
    Objects.requireNonNull(node, "node");
    Objects.requireNonNull(operation, "operation");
    return add(ALONE, process, node, operation, time);
  }

  /**
   * Records another operation of a transaction: with the first one it takes effect in one revision,
   * or not at all. It is on another key, and ends by itself in this history.
   *
   * @param first the number of the transaction's first operation, which hasn't ended
   * @return the operation's number
   */
  public synchronized long invokeWith(long first, Invocation operation) {
    Entry one = entries.get((int) first).first();
    entries.set((int) first, one);
    return add(first, one.process(), one.node(), operation, one.invokedAt());
  }

  private long add(long transaction, String process, String node, Invocation operation, long time) {
    long id = entries.size();
    entries.add(
        new Entry(
            id, transaction, process, node, operation, PENDING, time, NEVER, events++, NEVER));
    return id;
  }

  /**
   * Records the return of an operation, once.
   *
   * @param time at which its answer had come, or later
   * @throws IllegalArgumentException if there is no such operation, it has ended, ends before it
   *     began, or can't have this outcome
   */
  public synchronized void complete(long id, Response outcome, long time) {
    if (id < 0 || id >= entries.size()) {
      throw new IllegalArgumentException("there is no operation " + id);
    }
    Entry entry = entries.get((int) id);
    if (entry.completedAt() != NEVER) {
      throw new IllegalArgumentException("operation " + id + " has ended before");
    }
    if (time < entry.invokedAt()) {
      throw new IllegalArgumentException(
          "operation " + id + " ends at " + time + ", before it began at " + entry.invokedAt());
    }
    if (!outcome.fits(entry.operation())) {
      throw new IllegalArgumentException(
          "'" + entry.operation() + "' can't end as '" + outcome + "'");
    }
    entries.set((int) id, entry.completed(outcome, time, events++));
  }

  /** Adds a note about the history's origin, to be shown with the verdict. */
  synchronized void note(String note) {
    notes.add(note);
  }

  public synchronized List<String> notes() {
    return List.copyOf(notes);
  }

  /** All operations so far, in the order of their numbers. */
  public synchronized List<Entry> entries() {
    return List.copyOf(entries);
  }

  public synchronized int size() {
    return entries.size();
  }

  /** The call or return of an operation. */
  public record Event(Entry entry, boolean invocation) {
    private long time() {
      return invocation ? entry.invokedAt() : entry.completedAt();
    }

    private long order() {
      return invocation ? entry.invokeOrder() : entry.completeOrder();
    }
  }

  /** All calls and returns of operations, in real-time order. */
  public static List<Event> events(List<Entry> entries) {
    List<Event> all = new ArrayList<>();
    for (Entry entry : entries) {
      all.add(new Event(entry, true));
      if (entry.completedAt() != NEVER) {
        all.add(new Event(entry, false));
      }
    }
    all.sort(Comparator.comparingLong(Event::time).thenComparingLong(Event::order));
    return all;
  }
}
