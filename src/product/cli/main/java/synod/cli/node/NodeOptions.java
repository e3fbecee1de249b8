package synod.cli.node;

import com.typesafe.config.Config;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import synod.node.config.ConfigReader;

/** Options that select a node and the sources of its configuration. */
final class NodeOptions extends ConfigOptions {
  @Parameters(paramLabel = "NAME", description = "The node's name in cluster.conf.")
  private String name;

  @Option(
      names = "--chaos",
      description =
          "Make the node's acceptor fail at random, with the schedule of application.conf, until \"synod chaos off\". Implies --allow-chaos.")
  private boolean chaos;

  @Option(
      names = "--allow-chaos",
      description = "Allow \"synod chaos\" and the live page to stop this node's roles.")
  private boolean allowsChaos;

  @Override
  Config load() {
    if (chaos || allowsChaos) {
      override("synod.chaos.http", "on");
    }
    return chaos ? ConfigReader.withFailingAcceptor(super.load()) : super.load();
  }

  String name() {
    return name;
  }
}
