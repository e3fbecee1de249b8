package synod.cli.node;

import picocli.CommandLine.Parameters;

/** Options that select a node and the sources of its configuration. */
final class NodeOptions extends ConfigOptions {
  @Parameters(paramLabel = "NAME", description = "The node's name in cluster.conf.")
  private String name;

  String name() {
    return name;
  }
}
