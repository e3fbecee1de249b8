package synod.junit;

/**
 * Specifies which data is deleted from a cluster between tests. Deletions increase the revision.
 */
public enum Wipe {
  /** Keeps all data. */
  NOTHING,

  /**
   * Deletes the keys that have no lease. Locks, leadership and ephemeral keys are kept, so an
   * application that keeps running between tests is not affected.
   */
  UNLEASED_KEYS,

  /**
   * Deletes all keys and leases. If a test has changed users, roles or members, the cluster is
   * created again at the same addresses, and its revisions start over.
   */
  EVERYTHING
}
