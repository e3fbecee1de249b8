package synod.cli.node;

import com.typesafe.config.Config;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;
import synod.cli.io.ErrorText;
import synod.cli.io.JsonOutput;
import synod.cli.io.Text;
import synod.cli.io.WordWrap;
import synod.node.config.Addresses;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.config.ConfigurationException;
import synod.node.config.EffectiveSetting;
import synod.node.config.NodeConfig;

/** {@code synod config}: inspects a configuration without starting a node. */
@Command(
    name = "config",
    mixinStandardHelpOptions = true,
    description = "Check a configuration without starting anything.",
    synopsisSubcommandLabel = "COMMAND",
    subcommands = {ConfigCommand.Check.class, ConfigCommand.Hosts.class})
public final class ConfigCommand {
  /** Prints {@code NAME=HOST} for each node of a cluster file, for {@code scripts/certs}. */
  @Command(name = "hosts", hidden = true)
  static final class Hosts implements Runnable {
    @Spec private CommandSpec spec;

    @Parameters(paramLabel = "FILE")
    private Path file;

    @Override
    public void run() {
      ConfigReader.nodes(new ConfigFiles(null, file, Map.of()).loadCluster())
          .forEach(node -> spec.commandLine().getOut().println(node.name() + "=" + node.host()));
    }
  }

  /** Prints the errors that would prevent a node from starting, or that there are none. */
  @Command(
      name = "check",
      mixinStandardHelpOptions = true,
      sortOptions = false,
      description = {
        "Check whether a node can be started with its configuration, and print any errors.",
        "Takes the options of \"synod node\". Does not open ports or the data directory."
      },
      exitCodeListHeading = "Exit codes:%n",
      exitCodeList = {"0:the configuration is valid", "2:wrong command line or configuration"})
  static final class Check implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Mixin private NodeOptions node;

    @Option(
        names = "--settings",
        description = "First list all effective settings and their sources.")
    private boolean listsSettings;

    @Option(
        names = "--json",
        description = "Print one JSON object with the settings and any errors.")
    private boolean json;

    private record Found(String node, List<EffectiveSetting> settings, List<String> problems) {}

    @Override
    public Integer call() {
      Config config = node.load();
      List<EffectiveSetting> settings = EffectiveSetting.of(config);
      List<String> problems = new ArrayList<>();
      try {
        NodeConfig read =
            ConfigReader.read(config, node.name(), warning -> problems.add(warning.message()));
        Addresses.requireReachable(read);
      } catch (ConfigurationException e) {
        problems.addAll(e.problems());
      }

      PrintWriter out = spec.commandLine().getOut();
      PrintWriter err = spec.commandLine().getErr();
      if (json) {
        out.println(JsonOutput.tree(new Found(node.name(), settings, problems)));
      } else {
        if (listsSettings) {
          settings.forEach(
              each -> out.println(each.path() + " = " + each.value() + "  # " + each.from()));
        }
        problems.forEach(problem -> err.println(ErrorText.of(problem)));
        out.println(WordWrap.fit(verdict(problems)));
      }
      out.flush();
      err.flush();
      return problems.isEmpty() ? ExitCode.OK : ExitCode.USAGE;
    }

    private String verdict(List<String> problems) {
      return problems.isEmpty()
          ? "%s can be started with this configuration. The node checks its heap when it starts."
              .formatted(node.name())
          : "The configuration of %s has %s."
              .formatted(node.name(), Text.count(problems.size(), "error"));
    }
  }
}
