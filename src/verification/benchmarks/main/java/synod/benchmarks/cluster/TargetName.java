package synod.benchmarks.cluster;

import java.util.List;
import synod.benchmarks.cluster.Servers.Member;
import synod.benchmarks.load.Driver;

/** The name of a target, which selects a store and a client. */
public record TargetName(String client) {
  public static final String SYNOD = "synod";
  public static final String GRPC = "grpc";
  public static final String AKKA = "akka";
  public static final String ETCD = "etcd";

  /**
   * @throws IllegalArgumentException if there is no such target
   */
  public static TargetName of(String name) {
    if (!List.of(SYNOD, GRPC, AKKA, ETCD).contains(name)) {
      throw new IllegalArgumentException(
          "unknown target \"" + name + "\": expected synod, grpc, akka or etcd");
    }
    return new TargetName(name);
  }

  /**
   * Connects this kind of client. A gRPC client uses only the first node.
   *
   * @param outstanding the maximum number of operations in flight
   */
  public Driver connect(List<Member> nodes, int outstanding) {
    return usesGrpc() ? new EtcdDriver(nodes.get(0)) : new SynodDriver(nodes, outstanding);
  }

  /** Connects a client with up to 4,096 operations in flight. */
  public Driver connect(List<Member> nodes) {
    return connect(nodes, 4_096);
  }

  /** Whether the client uses etcd's gRPC API. */
  public boolean usesGrpc() {
    return !client.equals(SYNOD);
  }

  /** Whether Synod's nodes use the transport {@code akka} rather than {@code direct}. */
  public boolean usesAkka() {
    return client.equals(AKKA);
  }
}
