package synod.node.state;

/**
 * What the membership actor publishes about the users that other members report. {@code
 * areDisabled} and {@code withdrawals} change only while this node cannot confirm its replica with
 * a linearizable read.
 *
 * @param required the latest users that another member reported at least {@link
 *     AuthState#USERS_LAG_MAX} ago
 * @param areDisabled whether the cluster has no users, so that the replica cannot lack any
 * @param withdrawals how often a report of users has ended the trust in the replica
 * @param hearsQuorum whether a quorum has reported recently, so that no change can have gone
 *     unreported
 */
public record PeerAuthState(
    NodeHealth.Users required, boolean areDisabled, int withdrawals, boolean hearsQuorum) {
  /** The value before any report. */
  public static final PeerAuthState UNKNOWN =
      new PeerAuthState(new NodeHealth.Users(0, false), false, 0, false);
}
