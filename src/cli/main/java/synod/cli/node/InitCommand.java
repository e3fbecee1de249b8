package synod.cli.node;

import java.security.SecureRandom;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;
import synod.cli.io.CommandFailedException;
import synod.node.config.ClusterId;
import synod.node.config.ConfigReader;
import synod.node.config.NodeConfig;
import synod.paxos.Role;
import synod.paxos.acceptor.Formation.Standing;
import synod.storage.DataDirectory;
import synod.storage.file.Identity;

/**
 * {@code synod init}: initializes an empty data directory for a cluster member. By running this
 * command, the operator asserts that the member has never held data. Without this command, a
 * cluster forms automatically once all acceptors report that they have never run.
 */
@Command(
    name = "init",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    description = {
      "Mark a new node as a cluster member, before its first start.",
      "This command is needed only to form a cluster while some of its acceptors are unreachable. Give every acceptor the same cluster id.",
      "Never run init on a node that has lost its data: its acceptor has forgotten its promises, and the store could lose writes."
    })
public final class InitCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Mixin private NodeOptions node;

  @Option(
      names = "--cluster-id",
      paramLabel = "ID",
      description = "The cluster's id, as printed by the first init (default: a new random id).")
  private @Nullable UUID clusterId;

  @Override
  public void run() {
    NodeConfig config = ConfigReader.read(node.load(), node.name());
    if (!config.has(Role.ACCEPTOR)) {
      throw new CommandFailedException(node.name() + " runs no acceptor, so it needs no init");
    }
    String id =
        clusterId == null
            ? ClusterId.draw(System.currentTimeMillis(), new SecureRandom())
            : clusterId.toString();
    try (DataDirectory directory =
        DataDirectory.open(config.dataDirectory(), config.clusterName(), node.name())) {
      Identity identity = directory.identity();
      if (identity.standing() != Standing.UNFORMED) {
        throw new CommandFailedException(
            "%s is already initialized as %s of the cluster %s"
                .formatted(
                    config.dataDirectory(),
                    identity.standing(),
                    identity.clusterId().orElse("(none)")));
      }
      identity.advance(Standing.MEMBER, id, config.quorums().encode());
    }
    spec.commandLine().getOut().println(id);
  }
}
