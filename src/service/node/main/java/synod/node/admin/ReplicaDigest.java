package synod.node.admin;

/**
 * The digest of the replicated state.
 *
 * @param slot the last applied slot
 * @param sha256 equal on all replicas that have applied the same slots
 */
public record ReplicaDigest(long slot, long revision, byte[] sha256) {}
