package synod.store;

import synod.model.KeyChange;
import synod.model.internal.AccessControl;
import synod.model.internal.FeatureLevel;
import synod.store.backend.ChecksummedStore;
import synod.store.backend.OrderedStore;
import synod.store.backend.Scrub;
import synod.store.backend.StateRecord;
import synod.store.backend.StoreKeys;
import synod.store.backend.WriteBuffer;
import synod.store.expiry.Leases;
import synod.store.mvcc.HistoryStore;
import synod.store.mvcc.KeyLoader;

/**
 * Fills an empty store with the contents of a backup, in bounded memory. The result depends only on
 * the calls, so all replicas that are built from one backup are identical. The store must not be
 * used unless {@link #finish} has returned. Not thread-safe; may block on disk I/O.
 */
public final class StateBuilder {
  private final OrderedStore store;
  private final long logTime;
  private final WriteBuffer changes;
  private final ChecksummedStore records;
  private final HistoryStore history;
  private final KeyLoader keys;

  /**
   * @param compactedThrough the revision up to which changes are not kept in the history
   * @param logTime the log time in milliseconds, at which the TTL of every lease starts again
   */
  public StateBuilder(OrderedStore store, long compactedThrough, long logTime) {
    this.logTime = logTime;
    this.store = store;
    StateRecord empty =
        new StateRecord(
            0,
            0,
            1,
            logTime,
            FeatureLevel.INITIAL,
            compactedThrough,
            compactedThrough + 1,
            0,
            0,
            0,
            0);
    changes = new WriteBuffer(store);
    records = new ChecksummedStore(changes, new Scrub(store), empty);
    history = new HistoryStore(records, empty);
    keys = new KeyLoader(records, history, Leases.load(records, logTime));
  }

  /**
   * Adds a put or delete. Changes must be added in the order of their revisions, and an uncompacted
   * revision must change each key only once.
   */
  public void add(KeyChange change) {
    keys.add(change);
    commitIfLarge();
  }

  /** Adds a lease whose positive ID has not been added before. */
  public void addLease(long id, long ttlMillis) {
    Leases.store(records, id, ttlMillis, logTime);
    commitIfLarge();
  }

  /** Adds a record that {@link synod.store.expiry.SessionRecords} has checked. */
  public void addSessionRecord(byte[] key, byte[] value) {
    records.putNew(key, value);
    commitIfLarge();
  }

  /** Records an earlier restore of the store from which the backup was taken. */
  public void add(Restores.Restore restore) {
    records.putNew(StoreKeys.restore(restore.base()), restore.encode());
  }

  private void commitIfLarge() {
    if (changes.bytes() > KvStateMachine.MAX_UNCOMMITTED_BYTES) {
      changes.commit();
      if (store.wantsWrite()) {
        store.write();
      }
    }
  }

  /**
   * Completes the state and commits it.
   *
   * @param applied the slot after which the log continues
   */
  public void finish(long applied, long revision, AccessControl access) {
    if (!access.equals(AccessControl.NONE)) {
      records.putNew(StoreKeys.access(), access.encode());
    }
    StateRecord state =
        new StateRecord(
            applied,
            0,
            revision,
            logTime,
            FeatureLevel.INITIAL,
            history.compactedThrough(),
            history.oldestRevision(),
            history.oldestPosition(),
            history.bytes(),
            records.bytes(),
            records.sum());
    changes.put(StoreKeys.state(), state.encode());
    changes.commit();
  }
}
