package synod.net;

import synod.access.memory.ConnectionMemoryPool;

/**
 * The memory with which one connection counts against the limits. Confined to the event loop.
 *
 * <p>Invariant: the latest {@link #charge} counts in exactly one place. That is the {@link
 * UnauthenticatedConnections} at first, and the {@link ConnectionMemoryPool} after {@link #admit}.
 */
final class ConnectionAccount {
  private final ConnectionMemoryPool admitted;
  private final UnauthenticatedConnections unauthenticated;
  private final String address;

  private boolean isAdmitted;
  private long charged;

  /**
   * @param address the client's IP address
   */
  ConnectionAccount(
      ConnectionMemoryPool admitted, UnauthenticatedConnections unauthenticated, String address) {
    this.admitted = admitted;
    this.unauthenticated = unauthenticated;
    this.address = address;
  }

  boolean isAdmitted() {
    return isAdmitted;
  }

  /** Replaces the number of bytes with which the connection counts. */
  void charge(long bytes) {
    if (isAdmitted) {
      admitted.count(bytes - charged);
    } else {
      unauthenticated.count(address, bytes - charged);
    }
    charged = bytes;
  }

  /** Withdraws the current charge, and directs later charges to the pool of admitted clients. */
  void admit() {
    charge(0);
    isAdmitted = true;
  }
}
