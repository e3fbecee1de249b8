package synod.bench.target;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A parsed target name. {@code synod}, {@code http}, {@code grpc} and {@code etcd} select a store
 * and a client. {@code FILE.jar}, {@code http:FILE.jar} and {@code grpc:FILE.jar} select another
 * build of Synod.
 *
 * @param client the kind of client
 * @param build the synod.jar of another build; null for this build
 */
public record TargetName(String client, Path build) {
  public static final String SYNOD = "synod";
  public static final String HTTP = "http";
  public static final String GRPC = "grpc";
  public static final String ETCD = "etcd";

  private static final String JAR = ".jar";

  /**
   * @throws IllegalArgumentException if there is no such target
   */
  public static TargetName of(String name) {
    if (!name.endsWith(JAR)) {
      if (!List.of(SYNOD, HTTP, GRPC, ETCD).contains(name)) {
        throw new IllegalArgumentException(
            "unknown target \""
                + name
                + "\": there are synod, http, grpc, etcd, and other builds as FILE.jar,"
                + " http:FILE.jar and grpc:FILE.jar");
      }
      return new TargetName(name, null);
    }
    String client = name.startsWith(HTTP + ":") ? HTTP : name.startsWith(GRPC + ":") ? GRPC : SYNOD;
    Path build =
        Path.of(client.equals(SYNOD) ? name : name.substring(client.length() + 1)).toAbsolutePath();
    if (!Files.isReadable(build)) {
      throw new IllegalArgumentException("the target " + name + " is no file");
    }
    if (client.equals(GRPC) && !SynodServers.hasEtcdPort(build)) {
      throw new IllegalArgumentException(
          "the target " + name + " is a build without an interface for clients of etcd");
    }
    return new TargetName(client, build);
  }

  /** Whether the client uses etcd's gRPC API. */
  public boolean usesGrpc() {
    return client.equals(GRPC) || client.equals(ETCD);
  }

  /**
   * Prepares this target's cluster without starting it.
   *
   * @param directory the directory to create
   * @param etcd the etcd program; null for the installed one
   */
  public Servers servers(Path directory, int nodes, Path etcd) {
    return client.equals(ETCD)
        ? EtcdServers.create(directory, nodes, etcd)
        : synod(directory, nodes);
  }

  /** Like {@link #servers}, for a Synod target. */
  public SynodServers synod(Path directory, int nodes) {
    return build == null
        ? SynodServers.create(directory, nodes)
        : SynodServers.createOf(build, directory, nodes);
  }
}
