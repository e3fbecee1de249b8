package synod.node.state;

/**
 * What the learner publishes about its replica's key index.
 *
 * @param keys the number of keys
 * @param leases the number of open leases
 * @param indexBytes the heap that the key index takes
 */
public record ReplicaSize(long keys, int leases, long indexBytes) {
  /** The size until the replica has been opened. */
  public static final ReplicaSize NONE = new ReplicaSize(0, 0, 0);
}
