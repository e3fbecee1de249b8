package synod.cli.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import synod.cli.io.CommandFailedException;
import synod.cli.local.ClusterSearch;
import synod.cli.local.LocalFiles;
import synod.cli.local.OwnNodes;
import synod.platform.concurrent.Causes;
import synod.storage.file.Identity;

/** Finds the data of a stopped node, for the commands that take it as an argument. */
final class NodeDirectory {
  private NodeDirectory() {}

  /** Returns the given directory, or its only subdirectory that belongs to a node. */
  static Path find(Path directory) {
    if (isOfNode(directory)) {
      return directory;
    } else if (!Files.isDirectory(directory)) {
      throw new CommandFailedException(directory + " is not a directory");
    }
    try (Stream<Path> files = Files.list(directory)) {
      List<Path> nodes = files.filter(NodeDirectory::isOfNode).sorted().toList();
      if (nodes.size() != 1) {
        throw new CommandFailedException(
            directory
                + (nodes.isEmpty()
                    ? " holds no data of a node"
                    : " holds the data of several nodes; name one of " + nodes));
      }
      return nodes.get(0);
    } catch (IOException e) {
      throw new CommandFailedException(directory + " cannot be read: " + Causes.message(e), e);
    }
  }

  /** Returns the sentence that names the command which starts the node of a data directory. */
  static String howToStart(Path data, String node) {
    Path cluster = data.toAbsolutePath().resolve("../..").normalize();
    LocalFiles files = new LocalFiles(cluster);
    boolean isLocal =
        OwnNodes.ofLocalCluster(files.cluster()).isPresent()
            && files.data().resolve(node).equals(data.toAbsolutePath().normalize());
    return isLocal
        ? "Start it with " + ClusterSearch.command("start", cluster)
        : "Start it with its usual command, such as \"synod node %s\" or \"synod etcd\""
            .formatted(node);
  }

  private static boolean isOfNode(Path path) {
    return Files.exists(path.resolve(Identity.FILE));
  }
}
