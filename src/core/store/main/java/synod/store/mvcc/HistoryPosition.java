package synod.store.mvcc;

import synod.model.internal.Query;

/**
 * A point in the history of the keys, which may lie inside a transaction.
 *
 * @param changes how many of the revision's changes have taken place; {@link
 *     Query.Range#ALL_CHANGES} for all
 */
record HistoryPosition(long revision, int changes) {
  /** Whether the given change happened at or before this point in history. */
  boolean includes(long changeRevision, int position) {
    return changeRevision < revision || (changeRevision == revision && position < changes);
  }

  boolean includes(KeyVersion version) {
    return includes(version.modRevision(), version.position());
  }

  /** The latest revision that is complete at this point in history. */
  long completed() {
    return changes == Query.Range.ALL_CHANGES ? revision : revision - 1;
  }
}
