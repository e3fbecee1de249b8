package synod.embedded;

/**
 * A replica with valid settings could not start, because a host is unknown, a port is in use, or
 * the data directory is in use, damaged or belongs to another node. The message says which.
 */
public final class ReplicaStartException extends RuntimeException {
  private static final long serialVersionUID = 1;

  public ReplicaStartException(String message, Throwable cause) {
    super(message, cause);
  }
}
