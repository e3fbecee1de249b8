package synod.teaching.workload;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import synod.checker.history.Bytes;
import synod.checker.history.Invocation;
import synod.model.KeyChange;

/**
 * A set of acknowledged writes. An audit takes a {@link #copy} and removes each write that it finds
 * in a replica's change history; the remaining writes are missing. Thread-safe.
 */
public final class Acknowledged {
  private final Map<WriteId, Invocation> writes = new HashMap<>();

  /** Identifies a write in the history. The writes of a transaction share a revision. */
  private record WriteId(long revision, Bytes key) {}

  public synchronized void add(long revision, Invocation write) {
    writes.put(new WriteId(revision, write.key()), write);
  }

  public synchronized int size() {
    return writes.size();
  }

  synchronized Acknowledged copy() {
    Acknowledged copy = new Acknowledged();
    copy.writes.putAll(writes);
    return copy;
  }

  /** Removes the write that caused the given change. */
  synchronized void remove(KeyChange change) {
    writes.computeIfPresent(
        new WriteId(change.revision(), Bytes.of(change.key())),
        (any, write) -> isMadeBy(change, write) ? null : write);
  }

  private static boolean isMadeBy(KeyChange change, Invocation write) {
    return write instanceof Invocation.Put put
        ? !change.isDelete() && Arrays.equals(change.value(), put.value().toArray())
        : change.isDelete();
  }
}
