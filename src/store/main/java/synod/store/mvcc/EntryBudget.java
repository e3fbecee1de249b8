package synod.store.mvcc;

import synod.model.KvLimits;

/**
 * A limit on the memory that the commands of one entry take beyond their own bytes: a few of these
 * can name a range or a lease with many keys. Everybody waits until it is committed. Depends on
 * nothing but the entry, so that all replicas refuse the same.
 */
public final class EntryBudget {
  private long bytesLeft;

  public void beginEntry() {
    bytesLeft = KvLimits.MAX_TRANSACTION_RANGE_BYTES;
  }

  /** Whether there was room for this much; if not, nothing is taken. */
  public boolean take(long bytes) {
    if (bytes > bytesLeft) {
      return false;
    }
    bytesLeft -= bytes;
    return true;
  }
}
