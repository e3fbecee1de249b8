package synod.model;

/** The reason why a lease, a lock, a permit or a leadership has ended. */
public enum LossReason {
  /** The lease could not be renewed in time, because of an outage or a pause of this process. */
  EXPIRED,
  /** The store no longer has the lease or the key, for example because an operator deleted it. */
  REVOKED,
  /** Another cluster, such as a restored or a new one, now answers at the client's addresses. */
  STORE_REPLACED,
  /** The client or the election was closed, or the embedded replica has stopped. */
  CLOSED,
  /** The leader resigned, or the owner released its ownership. */
  RESIGNED,
  /** A listener of the election threw an exception, so the leader resigned. */
  LISTENER_FAILED
}
