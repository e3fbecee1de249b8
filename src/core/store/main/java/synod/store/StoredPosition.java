package synod.store;

import synod.model.bytes.CodecException;
import synod.model.internal.FeatureLevel;
import synod.store.backend.OrderedStore;
import synod.store.backend.StateRecord;

/**
 * A stored state's position in the log, read without loading the state machine.
 *
 * @param applied the last slot applied, 0 before the first
 * @param revision the store's revision, 1 before the first change
 * @param version the cluster's feature level: see {@link FeatureLevel}
 */
public record StoredPosition(long applied, long revision, int version) {
  /**
   * @throws CodecException if the state record cannot be decoded
   */
  public static StoredPosition read(OrderedStore store) {
    StateRecord state = StateRecord.load(store);
    return new StoredPosition(state.applied(), state.revision(), state.version());
  }
}
