package synod.store.mvcc;

import synod.model.Query;

/**
 * A point in the history of the keys, which may lie inside a transaction.
 *
 * @param changes how many of the revision's changes have taken place; {@link
 *     Query.Range#ALL_CHANGES} for all
 */
record Moment(long revision, int changes) {
  /** Whether a change has taken place at this moment. */
  boolean includes(long changeRevision, int position) {
    return changeRevision < revision || (changeRevision == revision && position < changes);
  }

  boolean includes(KeyVersion version) {
    return includes(version.modRevision(), version.position());
  }

  /** The latest revision that is complete at this moment. */
  long completed() {
    return changes == Query.Range.ALL_CHANGES ? revision : revision - 1;
  }
}
