package synod.checker.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;

/**
 * The clients' operations with their outcomes and timestamps. The caller passes the timestamps, in
 * nanoseconds of a single real or virtual clock. Events with equal timestamps are ordered as they
 * were recorded. An operation that is never completed has an unknown outcome. Thread-safe.
 */
public final class OperationHistory {
  /** The return time of an operation that may still take effect at any later time. */
  public static final long NEVER = Long.MAX_VALUE;

  /** The transaction id used for an operation that is not part of a transaction. */
  public static final long ALONE = -1;

  private static final Response PENDING = new Response.Unknown("no answer");

  private final List<Entry> entries = new ArrayList<>();
  private final List<String> notes = new ArrayList<>();
  private long events;

  /**
   * One operation.
   *
   * @param id the operation's zero-based index in this history
   * @param transaction the id of the first operation in the same transaction, or {@link #ALONE}
   * @param invokedAt a time before the request was sent
   * @param completedAt a time after the response arrived, or {@link #NEVER}
   * @param invokeOrder the invocation's position among the recorded events
   * @param completeOrder the completion's position, or {@link #NEVER}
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
   * @param process the client that calls the operation
   * @param node the node that receives the request; empty if irrelevant
   * @param time a time no later than the sending of the request
   * @return the operation's id
   */
  public synchronized long invoke(String process, String node, Invocation operation, long time) {
    Objects.requireNonNull(process, "process");
    Objects.requireNonNull(node, "node");
    Objects.requireNonNull(operation, "operation");
    return add(ALONE, process, node, operation, time);
  }

  /**
   * Records an additional operation of a transaction. The operation takes effect in the same
   * revision as the transaction's first operation, or not at all. Each operation must use a
   * different key and is completed separately.
   *
   * @param first the id of the transaction's first operation, which must still be in flight
   * @return the operation's id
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
   * Records the return of an operation. May be called only once per operation.
   *
   * @param time a time no earlier than the arrival of the response
   * @throws IllegalArgumentException if the operation does not exist or has already completed, the
   *     time precedes its call, or the outcome is invalid for the operation
   */
  public synchronized void complete(long id, Response outcome, long time) {
    if (id < 0 || id >= entries.size()) {
      throw new IllegalArgumentException("there is no operation " + id);
    }
    Entry entry = entries.get((int) id);
    if (entry.completedAt() != NEVER) {
      throw new IllegalArgumentException("operation " + id + " has already ended");
    }
    if (time < entry.invokedAt()) {
      throw new IllegalArgumentException(
          "operation " + id + " ends at " + time + ", before it began at " + entry.invokedAt());
    }
    if (!outcome.fits(entry.operation())) {
      throw new IllegalArgumentException(
          "'" + entry.operation() + "' cannot end as '" + outcome + "'");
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

  /** All operations so far, ordered by id. */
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
