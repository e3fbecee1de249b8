package synod.paxos;

import java.util.Objects;

/**
 * Identifies a durable copy of a learner's state, stored as a single sequence of bytes.
 *
 * @param slot the last slot applied in the snapshot
 * @param name identifies the content; snapshots with the same name have the same bytes
 * @param bytes the size of the snapshot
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
