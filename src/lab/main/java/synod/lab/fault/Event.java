package synod.lab.fault;

import synod.lab.fault.Fault.Effect;

/**
 * A completed fault.
 *
 * @param startNanos its start
 * @param healNanos its end
 * @param backNanos the time when all nodes were available again
 */
public record Event(Fault fault, Effect effect, long startNanos, long healNanos, long backNanos) {
  public long backMillis() {
    return (backNanos - healNanos) / 1_000_000;
  }
}
