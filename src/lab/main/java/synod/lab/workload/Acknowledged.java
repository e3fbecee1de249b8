package synod.lab.workload;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import synod.lab.history.Bytes;
import synod.lab.history.Invocation;
import synod.model.KeyChange;

/** The acknowledged writes of all clients. Thread-safe. */
public final class Acknowledged {
  private final Map<Place, Invocation> writes = new HashMap<>();

  /** Identifies a write in the history. The writes of a transaction share a revision. */
  record Place(long revision, Bytes key) {}

  /**
   * @param revision the write's revision, as acknowledged
   */
  public synchronized void add(long revision, Invocation write) {
    writes.put(new Place(revision, write.key()), write);
  }

  public synchronized int size() {
    return writes.size();
  }

  /**
   * Returns a new collection of all writes acknowledged so far, for an audit to look up in a
   * replica's history.
   */
  public synchronized Missing missing() {
    return new Missing(new HashMap<>(writes));
  }

  /**
   * Acknowledged writes that have not yet been found in a replica's change history. Not
   * thread-safe.
   */
  public static final class Missing {
    private final Map<Place, Invocation> writes;

    private Missing(Map<Place, Invocation> writes) {
      this.writes = writes;
    }

    /** Marks the write that caused the given change as found. */
    public void found(KeyChange change) {
      writes.computeIfPresent(
          new Place(change.revision(), Bytes.of(change.key())),
          (any, write) -> isMadeBy(change, write) ? null : write);
    }

    /**
     * Stops looking for writes up to the given revision, because their history has been compacted.
     */
    public void forget(long upTo) {
      writes.keySet().removeIf(place -> place.revision() <= upTo);
    }

    public int size() {
      return writes.size();
    }

    /** The lowest revision of a missing write; {@link Long#MAX_VALUE} if there is none. */
    long first() {
      return writes.keySet().stream().mapToLong(Place::revision).min().orElse(Long.MAX_VALUE);
    }

    /** The highest revision of a missing write; 0 if there is none. */
    long last() {
      return writes.keySet().stream().mapToLong(Place::revision).max().orElse(0);
    }
  }

  private static boolean isMadeBy(KeyChange change, Invocation write) {
    return write instanceof Invocation.Put put
        ? Arrays.equals(change.value(), put.value().toArray())
        : change.isDelete();
  }
}
