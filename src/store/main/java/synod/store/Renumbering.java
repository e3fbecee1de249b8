package synod.store;

import java.util.List;
import synod.store.backend.Changes;
import synod.store.backend.ChecksummedStore;
import synod.store.backend.OrderedStore;
import synod.store.backend.Scrub;
import synod.store.backend.StateRecord;
import synod.store.backend.StoreKeys;

/**
 * Gives a store that was restored from a backup numbers of its own, so that no number that a client
 * still has from the backup's cluster means something else here: a session's id, a revision as a
 * condition, as a place in a watch or as the least one to read at.
 *
 * <p>The old cluster may have gone on for any time after the backup, and may have been restored
 * from one itself. So revisions and sessions' ids go on from the time at which the new cluster
 * formed, in microseconds since 1970. This is above every number that the old one has used, as long
 * as it made less than a million revisions, and filled less than a million slots, a second: its
 * numbers began at 0, or at the microsecond of its own forming, and grew more slowly than time
 * since. Two clusters from the same backup differ for the same reason. Numbers stay below 2^53, so
 * that every JSON parser reads them, until the year 2255.
 *
 * <p>If the clock was behind the last restore, numbers go on {@link #LEAST_GAP} above the backup's.
 *
 * <p>All replicas must be renumbered alike. So it isn't done by the restore, which happens at each
 * node for itself: that only {@linkplain #require marks} the state. It is {@linkplain #carryOut
 * carried out} with the time that the nodes agreed upon when they formed the cluster, before
 * anything is applied or served.
 */
public final class Renumbering {
  /** The least increase of the numbers. */
  static final long LEAST_GAP = 1_000_000_000;

  private static final byte[] REQUIRED = {1};

  private Renumbering() {}

  /** Marks the state from a backup as needing new numbers. */
  public static void require(OrderedStore store) {
    store.commit(List.of(new OrderedStore.Change(StoreKeys.renumbering(), REQUIRED)));
  }

  /**
   * Renumbers the state atomically if it is marked; else does nothing.
   *
   * @param formedAtMillis when the cluster formed, since 1970; the same at all nodes
   */
  public static void carryOut(OrderedStore store, long formedAtMillis) {
    if (store.get(StoreKeys.renumbering()) == null) {
      return;
    }
    StateRecord state = StateRecord.load(store);
    long highest = Math.max(state.revision(), Restores.load(store).sessionNumber(state.applied()));
    long now = formedAtMillis * 1_000;
    long base = now > highest ? now : highest + LEAST_GAP;

    Changes changes = new Changes(store);
    ChecksummedStore records = new ChecksummedStore(changes, new Scrub(store), state.sum());
    Restores.Restore restore = new Restores.Restore(base, state.revision(), state.applied());
    records.put(StoreKeys.restore(base), null, restore.encode());
    changes.put(StoreKeys.state(), state.restored(base, records.sum()).encode());
    changes.delete(StoreKeys.renumbering());
    changes.commit();
  }
}
