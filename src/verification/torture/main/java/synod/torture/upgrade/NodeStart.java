package synod.torture.upgrade;

import java.util.Locale;

/** The ways in which a node's process is started. Every deployment uses one of them. */
enum NodeStart {
  /** {@code scripts/node} with a {@code cluster.conf}, and the transport {@code akka}. */
  NODE,
  /** {@code scripts/etcd} with etcd's flags. */
  ETCD,
  /** An application with a {@code SynodReplica}. */
  EMBEDDED;

  String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
