package synod.lab.search;

import java.util.List;
import java.util.Optional;

/**
 * Sequential specification of a register, map or key. A state may represent a set of concrete
 * states, for example if a revision is unknown; a step then keeps the states in which the operation
 * could have this outcome.
 *
 * @param <S> the state, immutable and compared by content
 * @param <O> the operation with its outcome, immutable and compared by content: equal operations
 *     are interchangeable
 */
public interface Model<S, O> {
  S initial();

  /** Whether this operation's outcome is unknown, so that it may or may not take effect. */
  boolean open(O operation);

  /**
   * The state after the operation; null if this outcome is impossible in this state or, for an open
   * operation, if it would change nothing.
   */
  S step(S state, O operation);

  /** Whether the operation, with this outcome, never changes the key. */
  boolean observes(O operation);

  /**
   * The operation with an unknown outcome instead, which only allows more histories; null if it
   * then constrains nothing.
   */
  O forgotten(O operation);

  /** Whether every continuation possible from b is also possible from a. */
  default boolean covers(S a, S b) {
    return a.equals(b);
  }

  /** Whether the operation is impossible in this state and in every later one. */
  default boolean lost(S state, O operation) {
    return false;
  }

  /**
   * Key for grouping states: one state can cover another only if their shapes are equal. Fewer
   * distinct shapes make the search faster.
   */
  default Object shape(S state) {
    return state;
  }

  /**
   * Adds knowledge that follows from all operations together. From this initial state, the returned
   * operations must be linearizable exactly if the given ones are.
   */
  default List<Interval<O>> prepare(S initial, List<Interval<O>> operations) {
    return operations;
  }

  /** The operations that follow this one in every linearization; empty if unknown. */
  default Optional<Continuation<S, O>> after(Interval<O> first, List<Interval<O>> operations) {
    return Optional.empty();
  }

  /**
   * A part of a history that can be checked by itself, and is linearizable if the whole is.
   *
   * @param state the state at the start of the part
   */
  record Continuation<S, O>(S state, List<Interval<O>> operations) {}

  /** Whether the effect of this open operation is the same in every state. */
  default boolean blind(O operation) {
    return false;
  }
}
