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

  /** The place of a write in the history: those of a transaction share their revision. */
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

  /** A new list of all writes acknowledged so far, to be looked for in a replica's history. */
  public synchronized Missing missing() {
    return new Missing(new HashMap<>(writes));
  }

  /**
   * Writes that a replica's history of changes has not yet shown to be there. Used by one thread.
   */
  public static final class Missing {
    private final Map<Place, Invocation> writes;

    private Missing(Map<Place, Invocation> writes) {
      this.writes = writes;
    }

    /** The history has this change. */
    public void found(KeyChange change) {
      writes.computeIfPresent(
          new Place(change.revision(), Bytes.of(change.key())),
          (any, write) -> isMadeBy(change, write) ? null : write);
    }

    /** Gives up those up to this revision, which the history doesn't reach back to any more. */
    public void forget(long upTo) {
      writes.keySet().removeIf(place -> place.revision() <= upTo);
    }

    public int size() {
      return writes.size();
    }

    /** The revision of the first of them; {@link Long#MAX_VALUE} if there is none. */
    long first() {
      return writes.keySet().stream().mapToLong(Place::revision).min().orElse(Long.MAX_VALUE);
    }

    /** The revision of the last of them; 0 if there is none. */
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
