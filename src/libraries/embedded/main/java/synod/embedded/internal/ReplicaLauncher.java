package synod.embedded.internal;

/** Starts nodes in the private class loader. Thread-safe. */
public interface ReplicaLauncher {
  /** Starts a node, and blocks while its data directory is read. */
  NodeHandle start(NodeSpec spec);

  /** Returns a member with two loopback ports that are currently free. */
  NodeSpec.Member localMember(String name);
}
