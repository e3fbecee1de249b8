package synod.store;

import java.util.Arrays;
import java.util.List;
import synod.store.backend.Changes;
import synod.store.backend.ChecksummedStore;
import synod.store.backend.OrderedStore;
import synod.store.backend.Scrub;
import synod.store.backend.StateRecord;
import synod.store.backend.StoreKeys;

/**
 * Assigns new revisions and session ids to a store that was restored from a backup. This prevents a
 * number that a client obtained from the old cluster from meaning something else in the new one,
 * whether it is used as a session id, in a condition, as a watch position or as a minimum revision.
 *
 * <p>The old cluster may have run for any length of time after the backup, and may itself have been
 * restored. Numbering therefore continues from the time at which the new cluster formed, in
 * microseconds since 1970. This exceeds every number of the old cluster as long as it created fewer
 * than a million revisions and slots per second, because its numbers started at 0 or at its own
 * formation time and then grew more slowly than the clock. Two clusters restored from the same
 * backup differ for the same reason. Until the year 2255 the numbers stay below 2^53, so every JSON
 * parser can read them.
 *
 * <p>If the clock is not ahead of the backup's numbers, numbering continues {@link #LEAST_GAP}
 * above them.
 *
 * <p>All replicas must be renumbered identically, but each node restores on its own. The restore
 * therefore only {@linkplain #require marks} the state. Renumbering is {@linkplain #carryOut
 * carried out} before anything is applied or served, using the formation time that the nodes agreed
 * on.
 */
public final class Renumbering {
  /**
   * The amount added to revisions and session IDs after a restore if the wall clock time is not
   * greater than the backup's numbers.
   */
  static final long LEAST_GAP = 1_000_000_000;

  private static final byte[] REQUIRED = {1};
  private static final byte[] ONLY_SESSIONS = {2};

  private Renumbering() {}

  /** Marks a state that was restored from a backup as needing new revisions and session IDs. */
  public static void require(OrderedStore store) {
    store.commit(List.of(new OrderedStore.Change(StoreKeys.renumbering(), REQUIRED)));
  }

  /**
   * Marks a restored state as needing new session IDs only. Its revisions and history continue,
   * which is safe only if the old cluster accepted no write after the backup.
   */
  public static void requireForSessions(OrderedStore store) {
    store.commit(List.of(new OrderedStore.Change(StoreKeys.renumbering(), ONLY_SESSIONS)));
  }

  /**
   * Renumbers the revisions and session IDs atomically if the state is marked as restored;
   * otherwise does nothing.
   *
   * @param formedAtMillis when the cluster formed, in milliseconds since 1970; the same on all
   *     nodes
   */
  public static void carryOut(OrderedStore store, long formedAtMillis) {
    byte[] mark = store.get(StoreKeys.renumbering());
    if (mark == null) {
      return;
    }
    StateRecord state = StateRecord.load(store);
    long highest = Math.max(state.revision(), Restores.load(store).sessionNumber(state.applied()));
    long now = formedAtMillis * 1_000;
    long base = now > highest ? now : highest + LEAST_GAP;

    Changes changes = new Changes(store);
    ChecksummedStore records = new ChecksummedStore(changes, new Scrub(store), state);
    boolean keepsRevisions = Arrays.equals(mark, ONLY_SESSIONS);
    Restores.Restore restore =
        new Restores.Restore(base, keepsRevisions ? base : state.revision(), state.applied());
    records.put(StoreKeys.restore(base), null, restore.encode());
    changes.put(
        StoreKeys.state(),
        (keepsRevisions
                ? state.with(state.revision(), state.compacted(), records)
                : state.with(base, base, records))
            .encode());
    changes.delete(StoreKeys.renumbering());
    changes.commit();
  }
}
