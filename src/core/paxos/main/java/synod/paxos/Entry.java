package synod.paxos;

import java.util.Arrays;
import java.util.Objects;

/**
 * An accepted proposal for one slot: a value and the ballot it was proposed at.
 *
 * @param value opaque bytes; empty for a no-op. The array is shared and must not be modified.
 */
public record Entry(long slot, Ballot ballot, byte[] value) {
  /** The value that fills a gap in the log ("Paxos Made Simple" §3). */
  public static final byte[] NO_OP = new byte[0];

  public Entry {
    Objects.requireNonNull(ballot, "ballot");
    Objects.requireNonNull(value, "value");
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Entry that
        && slot == that.slot
        && ballot.equals(that.ballot)
        && Arrays.equals(value, that.value);
  }

  @Override
  public int hashCode() {
    return Objects.hash(slot, ballot, Arrays.hashCode(value));
  }

  @Override
  public String toString() {
    return "slot " + slot + " at " + ballot + " (" + value.length + " B)";
  }
}
