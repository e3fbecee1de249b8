package synod.lab.check;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import synod.lab.history.Bytes;

/**
 * The possible states of a key: absent, or a value at one of a set of mod revisions. If a client
 * saw the revision, the set contains only that revision. After a write of unknown outcome it
 * contains every revision from a lower bound on, except revisions that later failed conditions
 * ruled out. Methods that narrow the state return null if no state is left.
 *
 * @param value null if absent
 * @param lowest the lower bound of the latest change's revision
 * @param exact whether the lower bound is the only possible revision; false if absent, where it
 *     makes no difference
 * @param ruledOut excluded revisions above the lower bound, ascending; empty if exact or absent
 */
record KeyState(Bytes value, long lowest, boolean exact, List<Long> ruledOut) {
  static final KeyState INITIAL = new KeyState(null, 0, false, List.of());

  boolean absent() {
    return value == null;
  }

  boolean holds(Bytes content) {
    return content.equals(value);
  }

  /** The state after a put or, if the value is null, a deletion at this revision. */
  KeyState changedAt(long revision, Bytes newValue) {
    return revision > lowest ? new KeyState(newValue, revision, newValue != null, List.of()) : null;
  }

  /** The state after a put or, if the value is null, a deletion at an unknown revision. */
  KeyState changed(Bytes newValue) {
    return new KeyState(newValue, lowest + 1, false, List.of());
  }

  /** Narrows to a value at this revision. */
  KeyState at(long revision) {
    if (absent() || !mayBeAt(revision)) {
      return null;
    }
    return exact ? this : new KeyState(value, revision, true, List.of());
  }

  /** Narrows to an absent key or a value at another revision. */
  KeyState notAt(long revision) {
    if (absent() || !mayBeAt(revision)) {
      return this;
    }
    if (exact) {
      return null;
    }
    List<Long> without = new ArrayList<>(ruledOut);
    without.add(revision);
    without.sort(null);
    long least = lowest;
    while (!without.isEmpty() && without.get(0) == least) {
      without.remove(0);
      least++;
    }
    return new KeyState(value, least, false, List.copyOf(without));
  }

  private boolean mayBeAt(long revision) {
    return exact ? revision == lowest : revision >= lowest && !ruledOut.contains(revision);
  }

  /** The value, which is the same in all states that this one covers. */
  Object shape() {
    return Objects.requireNonNullElse(value, INITIAL);
  }

  /** Whether every possible revision of the other state is also possible in this one. */
  boolean covers(KeyState other) {
    if (!Objects.equals(value, other.value)) {
      return false;
    }
    if (absent()) {
      return lowest <= other.lowest;
    }
    if (exact || other.exact) {
      return (other.exact || !exact) && mayBeAt(other.lowest);
    }
    return lowest <= other.lowest && ruledOut.stream().noneMatch(other::mayBeAt);
  }

  @Override
  public String toString() {
    if (absent()) {
      return "absent";
    }
    String except = ruledOut.isEmpty() ? "" : " except " + ruledOut;
    return value + " at revision " + lowest + (exact ? "" : " or later" + except);
  }
}
