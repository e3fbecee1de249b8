package synod.cli.node;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import synod.cli.io.CommandFailedException;
import synod.membership.NodeRecord;
import synod.storage.DataDirectory;
import synod.storage.file.Identity;

/** {@code synod unfence}: makes a stopped node ignore the cluster whose claim has fenced it. */
@Command(
    name = "unfence",
    mixinStandardHelpOptions = true,
    description = {
      "Let a stopped node serve its data, although another cluster has it as an acceptor.",
      "The node permanently ignores that cluster. Use this command only if the node's data is the data that its clients need."
    })
public final class UnfenceCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Parameters(
      paramLabel = "DIR",
      description =
          "The node's data directory, such as data/n1, or the --data-dir of \"synod etcd\".")
  private Path directory;

  @Override
  public void run() {
    Path path = nodeDirectory();
    Identity owner = Identity.read(path);
    try (DataDirectory data = DataDirectory.open(path, owner.cluster(), owner.node())) {
      spec.commandLine().getOut().println(unfence(data.identity()));
    }
  }

  private static String unfence(Identity identity) {
    NodeRecord stored = identity.membership();
    NodeRecord.Claim claim = stored.claim();
    if (claim == null) {
      return identity.node() + " is not fenced, so nothing was changed";
    } else if (!stored.isFormed()) {
      // This claim prevents a member that has lost its disk from forming an empty cluster.
      return "%s is not fenced, so nothing was changed. It has no data, and waits to join the cluster %s"
          .formatted(identity.node(), claim.members().cluster());
    }
    identity.save(stored.ignoringClaim());
    return "%s now ignores the cluster %s. Start it, and it serves the data of the cluster %s"
        .formatted(identity.node(), claim.members().cluster(), stored.clusterId());
  }

  /** Returns the given directory, or its only subdirectory that belongs to a node. */
  private Path nodeDirectory() {
    if (isOfNode(directory)) {
      return directory;
    } else if (!Files.isDirectory(directory)) {
      throw new CommandFailedException(directory + " is not a directory");
    }
    try (Stream<Path> files = Files.list(directory)) {
      List<Path> nodes = files.filter(UnfenceCommand::isOfNode).sorted().toList();
      if (nodes.size() != 1) {
        throw new CommandFailedException(
            directory
                + (nodes.isEmpty()
                    ? " holds no data of a node"
                    : " holds the data of several nodes; name one of " + nodes));
      }
      return nodes.get(0);
    } catch (IOException e) {
      throw new CommandFailedException(directory + " can't be read: " + e, e);
    }
  }

  private static boolean isOfNode(Path path) {
    return Files.exists(path.resolve(Identity.FILE));
  }
}
