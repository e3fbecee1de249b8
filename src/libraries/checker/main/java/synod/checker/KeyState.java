package synod.checker;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import synod.checker.history.Bytes;

/**
 * The possible states of a key: absent, or a value at one of a set of mod revisions. If a client
 * saw the revision, the set contains only that revision. After a write with an unknown outcome, the
 * set contains every revision at or above a lower bound, except revisions that failed conditions
 * have since ruled out. Methods that narrow the state return null if no possible state remains.
 *
 * @param value the value, or null if the key is absent
 * @param lowest the lower bound of the latest change's revision
 * @param exact whether the lower bound is the only possible revision; false for an absent key,
 *     where it makes no difference
 * @param ruledOut the excluded revisions above the lower bound, in ascending order; empty if the
 *     revision is exact or the key is absent
 */
record KeyState(@Nullable Bytes value, long lowest, boolean exact, List<Long> ruledOut) {
  static final KeyState INITIAL = new KeyState(null, 0, false, List.of());

  boolean absent() {
    return value == null;
  }

  /**
   * Returns the state after a put at the given revision, or after a deletion if the value is null.
   */
  @Nullable KeyState changedAt(long revision, @Nullable Bytes newValue) {
    return revision > lowest ? new KeyState(newValue, revision, newValue != null, List.of()) : null;
  }

  /**
   * Returns the state after a put at an unknown revision, or after a deletion if the value is null.
   */
  KeyState changed(@Nullable Bytes newValue) {
    return new KeyState(newValue, lowest + 1, false, List.of());
  }

  /** Narrows the state to the case in which the key exists with the given mod revision. */
  @Nullable KeyState at(long revision) {
    if (absent() || !mayBeAt(revision)) {
      return null;
    }
    return exact ? this : new KeyState(value, revision, true, List.of());
  }

  /**
   * Narrows the state to the cases in which the key is absent or its mod revision differs from the
   * given one.
   */
  @Nullable KeyState notAt(long revision) {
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

  /**
   * Returns whether every revision that is possible in {@code other} is also possible in this
   * state.
   */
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
