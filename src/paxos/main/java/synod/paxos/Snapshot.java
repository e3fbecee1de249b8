package synod.paxos;

import java.util.Objects;

/**
 * Identifies a durable copy of a learner's state, a single sequence of bytes.
 *
 * @param slot the last slot applied in it
 * @param name identifies its content: snapshots with the same name have the same bytes
 * @param bytes its size
 */
public record Snapshot(long slot, String name, long bytes) {
  public Snapshot {
    Objects.requireNonNull(name, "name");
    if (slot < 0 || bytes <= 0) {
      throw new IllegalArgumentException("no snapshot: slot " + slot + ", " + bytes + " bytes");
    }
  }

  @Override
  public String toString() {
    return "snapshot of slot " + slot + ", " + bytes + " bytes";
  }
}
