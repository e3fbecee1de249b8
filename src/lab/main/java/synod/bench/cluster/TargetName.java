package synod.bench.cluster;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import synod.bench.cluster.Servers.Member;
import synod.bench.load.Driver;

/**
 * A parsed target name. {@code synod}, {@code grpc}, {@code akka} and {@code etcd} select a store
 * and a client. {@code FILE.jar} and {@code grpc:FILE.jar} select another build of Synod.
 *
 * @param client the kind of client
 * @param build the synod.jar of another build; null for this build
 */
public record TargetName(String client, Path build) {
  public static final String SYNOD = "synod";
  public static final String GRPC = "grpc";
  public static final String AKKA = "akka";
  public static final String ETCD = "etcd";

  private static final String JAR = ".jar";

  /**
   * @throws IllegalArgumentException if there is no such target
   */
  public static TargetName of(String name) {
    if (!name.endsWith(JAR)) {
      if (!List.of(SYNOD, GRPC, AKKA, ETCD).contains(name)) {
        throw new IllegalArgumentException(
            "unknown target \""
                + name
                + "\": expected synod, grpc, akka, etcd, or another build as FILE.jar or grpc:FILE.jar");
      }
      return new TargetName(name, null);
    }
    String client = name.startsWith(GRPC + ":") ? GRPC : SYNOD;
    Path build =
        Path.of(client.equals(SYNOD) ? name : name.substring(client.length() + 1)).toAbsolutePath();
    if (!Files.isReadable(build)) {
      throw new IllegalArgumentException("the target " + name + " is not a readable file");
    }
    return new TargetName(client, build);
  }

  /**
   * Connects this kind of client. A gRPC client uses only the first node.
   *
   * @param outstanding the maximum number of operations in flight
   */
  public Driver connect(List<Member> nodes, int outstanding, boolean stale) {
    return usesGrpc()
        ? new EtcdDriver(nodes.get(0).grpc(), stale)
        : new SynodDriver(nodes, outstanding, stale);
  }

  /** Connects a client with linearizable reads and up to 4,096 operations in flight. */
  public Driver connect(List<Member> nodes) {
    return connect(nodes, 4_096, false);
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
