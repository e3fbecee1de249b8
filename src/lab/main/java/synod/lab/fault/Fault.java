package synod.lab.fault;

import java.util.Random;
import synod.lab.machine.FaultKind;

/**
 * A type of fault that can be applied to the lab for a while, with new random parameters each time.
 */
public interface Fault {
  FaultKind kind();

  /** The variant, in a word or two; empty if there is only one of this kind. */
  String variant();

  default String label() {
    return variant().isEmpty() ? kind().label() : kind().label() + ": " + variant();
  }

  /** Starts the fault; all nodes are healthy. */
  Strike strike(Random random);

  /** An active fault. Used by one thread. */
  interface Strike {
    /** The affected nodes, and the fault's strength. */
    String what();

    /** The duration of the fault. */
    long millis();

    /** Observes the fault's effect; called a few times a second while it lasts. */
    default void watch() {}

    /**
     * Ends the fault. Any lasting change must be one that the nodes can tolerate permanently. They
     * may still need time to recover.
     */
    void heal();

    /** Whether the fault had its intended effect; called after {@link #heal}. */
    Effect effect();
  }

  /**
   * The observed effect of a fault.
   *
   * @param evidence observations that show the effect or its absence
   */
  record Effect(boolean occurred, String evidence) {}
}
