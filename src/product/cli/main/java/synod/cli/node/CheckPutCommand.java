package synod.cli.node;

import com.typesafe.config.Config;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import synod.cli.local.PutCheck;
import synod.membership.Member;
import synod.node.config.ConfigReader;

/**
 * Runs a {@link PutCheck} with the credentials in a node's settings, for {@code scripts/service}.
 */
@Command(
    name = "check-put",
    hidden = true,
    description = "Find out whether a running node accepts a put, without changing a key.")
public final class CheckPutCommand implements Runnable {
  @Spec private CommandSpec spec;

  @Mixin private NodeOptions options;

  @Override
  public void run() {
    Config config = options.load();
    Member node = ConfigReader.read(config, options.name()).self();
    spec.commandLine().getOut().println(PutCheck.run(node, ConfigReader.localAccess(config)));
  }
}
