package synod.cli.local;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import synod.cli.io.CommandFailedException;
import synod.cli.io.HttpAnswer;
import synod.concurrent.Causes;
import synod.http.live.StatusJson;

/**
 * Tells a local cluster's nodes from other programs at their ports, such as the nodes of another
 * user. The identity is the cluster ID in the nodes' data, so a restore changes it too.
 */
public final class ClusterIdentity {
  private final LocalFiles files;

  private ClusterIdentity(LocalFiles files) {
    this.files = files;
  }

  /** Returns the identity of the local cluster with this cluster file; empty for any other file. */
  public static Optional<ClusterIdentity> of(Path clusterFile) {
    LocalFiles files = new LocalFiles(clusterFile.resolveSibling(""));
    boolean isLocal =
        files.cluster().equals(clusterFile.toAbsolutePath().normalize())
            && Files.isDirectory(files.run())
            && Files.isDirectory(files.data());
    return isLocal ? Optional.of(new ClusterIdentity(files)) : Optional.empty();
  }

  public Path directory() {
    return files.directory();
  }

  /**
   * Whether the node's process runs on this machine. Its port then needs no check, because a node
   * exits if it cannot listen there.
   */
  public boolean isRunning(String node) {
    try {
      return files.isRunning(node);
    } catch (IOException e) {
      throw new CommandFailedException(node + ": " + Causes.message(e), e);
    }
  }

  /**
   * Whether an answer to {@code /v1/status} comes from this cluster.
   *
   * @param nodes the names of the cluster's nodes
   */
  public boolean matches(HttpAnswer status, List<String> nodes) {
    try {
      String id = status.read(StatusJson.class).cluster().id();
      return nodes.stream()
          .flatMap(node -> files.clusterId(node).stream())
          .anyMatch(own -> own.equals(id));
    } catch (IOException e) {
      // The listener is another program, or a node that refuses to report its status.
      return false;
    }
  }
}
