package synod.access.read;

/**
 * Converts the store's compacted revision to etcd's compact revision by adding one. The store
 * discards the changes at its compacted revision, whereas etcd clients expect to be able to start a
 * watch at the compact revision.
 */
public final class CompactRevision {
  private CompactRevision() {}

  /**
   * @param compacted the store's compacted revision; 0 if nothing is compacted, which stays 0
   */
  public static long of(long compacted) {
    return compacted == 0 ? 0 : compacted + 1;
  }
}
