package synod.node.state;

/**
 * What the request service publishes when a quorum has answered: the replica has caught up.
 *
 * @param withdrawals the {@link PeerAuthState#withdrawals} at that time. A later withdrawal makes
 *     this confirmation invalid
 */
public record ReadConfirmation(int withdrawals) {
  /** The value before any answer. */
  public static final ReadConfirmation NONE = new ReadConfirmation(-1);
}
