package synod.cli.node;

import com.typesafe.config.Config;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Options that select a node and the sources of its configuration. */
final class NodeOptions extends ConfigOptions {
  @Parameters(paramLabel = "NAME", description = "The node's name in cluster.conf.")
  private String name;

  @Option(
      names = "--chaos",
      description = "Allow \"synod chaos\" and the live page to stop this node's roles.")
  private boolean chaos;

  @Override
  Config load() {
    if (chaos) {
      override("synod.chaos.http", "on");
    }
    return super.load();
  }

  String name() {
    return name;
  }
}
