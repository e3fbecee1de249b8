package synod.store.mvcc;

/**
 * Identifies one put or delete.
 *
 * @param position the number of earlier changes in the same revision
 */
record ChangeId(long revision, int position) {
  /** The change that made a version. */
  static ChangeId of(KeyVersion version) {
    return new ChangeId(version.modRevision(), version.position());
  }

  /** The change under which a version's value is stored. */
  static ChangeId ofValue(KeyVersion version) {
    return new ChangeId(version.valueRevision(), version.valuePosition());
  }
}
