package synod.paxos;

/**
 * Answers the only two questions that the roles have about values: which values end an epoch, and
 * whether their order matters. Otherwise values are opaque bytes.
 */
@FunctionalInterface
public interface ValueInspector {
  /**
   * Whether a value ends the epoch in which it is chosen, so that nothing may be proposed after it
   * in that epoch. The answer must not depend on the result of applying the value. If the epoch
   * could turn out to continue after all, later leaders could not determine whether the slots after
   * the value are chosen.
   */
  boolean endsEpoch(byte[] value, long epoch);

  /**
   * Whether a value from an earlier leader must never be chosen at a slot after a new value from a
   * later leader ("primary order"). Plain Paxos allows this: a third leader may recover a value
   * that the first leader had in flight and the second leader never saw.
   */
  default boolean needPrimaryOrder() {
    return false;
  }

  /** Returns the same inspector, but requiring {@linkplain #needPrimaryOrder primary order}. */
  static ValueInspector inPrimaryOrder(ValueInspector values) {
    return new ValueInspector() {
      @Override
      public boolean endsEpoch(byte[] value, long epoch) {
        return values.endsEpoch(value, epoch);
      }

      @Override
      public boolean needPrimaryOrder() {
        return true;
      }
    };
  }
}
