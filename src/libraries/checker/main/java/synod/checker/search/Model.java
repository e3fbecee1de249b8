package synod.checker.search;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The sequential specification of a register, map or key. A state may represent a set of concrete
 * states, for example when a revision is unknown. A step then keeps only the concrete states that
 * are consistent with the operation's outcome.
 *
 * @param <S> the state, immutable and compared by content
 * @param <O> the operation with its outcome, immutable and compared by content; equal operations
 *     are interchangeable
 */
public interface Model<S, O> {
  S initial();

  /** Whether this operation's outcome is unknown, so that it may or may not take effect. */
  boolean open(O operation);

  /**
   * Returns the state after the operation. Returns null if the operation's outcome is impossible in
   * the given state, or if the outcome is unknown and the operation would change nothing.
   */
  @Nullable S step(S state, O operation);

  /** Returns whether the operation, given its outcome, is guaranteed to leave the key unchanged. */
  boolean observes(O operation);

  /**
   * Returns a copy of the operation with an unknown outcome, which can only permit more
   * linearizations. Returns null if the copy would impose no constraint.
   */
  @Nullable O withoutOutcome(O operation);

  /**
   * Returns whether every sequence of operations that is possible from state {@code b} is also
   * possible from state {@code a}.
   */
  default boolean covers(S a, S b) {
    return a.equals(b);
  }

  /** Returns whether the operation is impossible in the given state and in all later states. */
  default boolean lost(S state, O operation) {
    return false;
  }

  /**
   * Returns a key for grouping states. One state can cover another (see {@link #covers}) only if
   * both have the same shape. Fewer distinct shapes make the search faster.
   */
  default Object shape(S state) {
    return state;
  }

  /**
   * Refines the operations with facts that can be inferred from the history as a whole. Starting
   * from the initial state, the returned operations must be linearizable if and only if the given
   * operations are.
   */
  default List<Interval<O>> prepare(S initial, List<Interval<O>> operations) {
    return operations;
  }

  /**
   * Returns the operations that follow {@code first} in every linearization, or empty if the model
   * cannot determine them.
   */
  default Optional<Continuation<S, O>> after(Interval<O> first, List<Interval<O>> operations) {
    return Optional.empty();
  }

  /**
   * A part of a history that can be checked independently. The part is linearizable if the whole
   * history is.
   *
   * @param state the state at the start of the part
   */
  record Continuation<S, O>(S state, List<Interval<O>> operations) {}

  /**
   * Returns whether the given operation, whose outcome is unknown, is a blind write. A blind write
   * has the same effect in every state.
   */
  default boolean blind(O operation) {
    return false;
  }
}
