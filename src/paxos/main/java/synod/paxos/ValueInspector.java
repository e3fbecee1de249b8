package synod.paxos;

/**
 * Tells the cores which values end an epoch, and whether their order matters; otherwise values are
 * opaque bytes to them.
 */
@FunctionalInterface
public interface ValueInspector {
  /**
   * Whether a value ends the epoch in which it is chosen, so that nothing may be proposed behind it
   * in that epoch. It does so whatever else becomes of it: if the members of the next epoch could
   * turn out to be the same epoch after all, later leaders couldn't tell whether what lies behind
   * the value is chosen.
   */
  boolean endsEpoch(byte[] value, long epoch);

  /**
   * Whether a value of an earlier leader must never be chosen behind a new value of a later one
   * ("primary order"). Paxos by itself allows that: a third leader may recover what the first had
   * in flight and the second didn't hear of.
   */
  default boolean needPrimaryOrder() {
    return false;
  }

  /** The same values in {@linkplain #needPrimaryOrder primary order}. */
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
