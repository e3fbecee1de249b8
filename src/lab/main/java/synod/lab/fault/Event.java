package synod.lab.fault;

import synod.lab.fault.Fault.Effect;

/**
 * A completed fault.
 *
 * @param startNanos the time when the fault started
 * @param healNanos the time when the fault ended
 * @param backNanos the time when all nodes were available again
 * @param elections the number of elections that were won between the start and the recovery
 */
public record Event(
    Fault fault, Effect effect, long startNanos, long healNanos, long backNanos, int elections) {
  public long backMillis() {
    return (backNanos - healNanos) / 1_000_000;
  }
}
