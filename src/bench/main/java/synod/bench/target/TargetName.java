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
                + "\": expected synod, http, grpc, etcd, or another build as FILE.jar,"
                + " http:FILE.jar or grpc:FILE.jar");
      }
      return new TargetName(name, null);
    }
    String client = name.startsWith(HTTP + ":") ? HTTP : name.startsWith(GRPC + ":") ? GRPC : SYNOD;
    Path build =
        Path.of(client.equals(SYNOD) ? name : name.substring(client.length() + 1)).toAbsolutePath();
    if (!Files.isReadable(build)) {
      throw new IllegalArgumentException("the target " + name + " is not a readable file");
    }
    if (client.equals(GRPC) && !LocalSynodServers.hasEtcdPort(build)) {
      throw new IllegalArgumentException("the target " + name + " is a build without etcd's API");
    }
    return new TargetName(client, build);
  }

  /** Whether the client uses etcd's gRPC API. */
  public boolean usesGrpc() {
    return client.equals(GRPC) || client.equals(ETCD);
  }
}
