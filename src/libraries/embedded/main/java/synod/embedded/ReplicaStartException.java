package synod.embedded;

import synod.client.exception.SynodException;

/**
 * Thrown when a replica with valid settings cannot start: a host is unknown, a port is in use,
 * RocksDB cannot be loaded, or the data directory is in use, is damaged or belongs to another node.
 * The message gives the cause.
 */
public final class ReplicaStartException extends SynodException {
  private static final long serialVersionUID = 1;

  public ReplicaStartException(String message, Throwable cause) {
    super(message, cause);
  }
}
