package synod.junit;

/** What is deleted from a cluster between tests. Deletions increase the revision. */
public enum Wipe {
  /** All data stays. */
  NOTHING,

  /**
   * Deletes the keys that have no lease. Locks, leadership and ephemeral keys stay, so an
   * application that keeps running between tests is not disturbed.
   */
  UNLEASED_KEYS,

  /**
   * Deletes all keys and leases. If a test has changed users, roles or members, the cluster is
   * created again at the same addresses, and its revisions start over.
   */
  EVERYTHING
}
