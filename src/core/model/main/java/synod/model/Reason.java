package synod.model;

/** The reason why a request was refused. */
public enum Reason {
  /** The request is invalid, for example because it exceeds a limit. A retry does not help. */
  INVALID,
  /** The client or the node has too many requests in flight. Retry after a pause. */
  OVERLOADED,
  /** The request would grow the store, and a node has exceeded its disk quota. */
  QUOTA_EXCEEDED,
  /** No node is reachable, there is no leader, or no quorum answers. Retry after a pause. */
  UNAVAILABLE,
  /** The login failed, or the token is missing or not valid. Correct the client's credentials. */
  UNAUTHENTICATED,
  /** The user's roles or the token do not allow the request. */
  PERMISSION_DENIED,
  /**
   * The client or the election was closed, or the embedded replica has stopped. A retry does not
   * help.
   */
  CLOSED
}
