package synod.cli.node;

import com.typesafe.config.Config;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;
import picocli.CommandLine.Unmatched;
import synod.admin.etcd.EtcdOptions;
import synod.cli.etcd.EtcdFlags;
import synod.cli.etcd.FlagNames;
import synod.cli.etcd.FlagTable;
import synod.cli.etcd.LogFlags;
import synod.cli.io.Failures;
import synod.cli.io.ProgramName;
import synod.cli.io.Version;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.config.ConfigurationException;
import synod.node.config.NodeConfig;
import synod.server.ClientEndpoint;

/**
 * {@code synod etcd}: runs a node that is configured with etcd's flags, until the node is stopped.
 * The client URLs serve both etcd's API and Synod's own HTTP API.
 */
@Command(name = "etcd", description = "Run one node as a replacement for etcd, with etcd's flags.")
public final class EtcdCommand implements Runnable {
  private static final String HELP =
      """
      Usage: %s etcd [FLAGS]

      Runs a node of Synod that serves etcd's v3 interface, until Ctrl-C, SIGTERM or its removal from
      the cluster. Takes etcd's flags, its environment variables (ETCD_NAME for --name), and its
      --config-file.

      %s
      etcd's other flags are ignored with a warning, or refused. docs/reference/etcd-flags.md lists them all.
      """;

  @Spec private CommandSpec spec;

  @Unmatched private List<String> flags = new ArrayList<>();

  @Override
  public void run() {
    run(flags, spec.commandLine().getOut());
  }

  /** Runs the command without picocli, and returns the exit code. */
  public static int execute(List<String> flags) {
    PrintWriter err =
        ProgramName.CURRENT.adapting(new PrintWriter(System.err, true, StandardCharsets.UTF_8));
    try {
      run(flags, new PrintWriter(System.out, true, StandardCharsets.UTF_8));
      return 0;
    } catch (RuntimeException e) {
      try {
        return Failures.report(e, err);
      } catch (RuntimeException bug) {
        // Return an exit code instead of throwing, so that the caller still exits the JVM.
        // Non-daemon threads could otherwise keep the process alive.
        bug.printStackTrace(err);
        return 1;
      }
    }
  }

  /**
   * Parses the flags in the same way as a real startup, so that the classes involved are included
   * in the AOT cache.
   */
  public static void rehearse(List<String> flags) {
    EtcdSettings settings = new EtcdSettings(EtcdFlags.read(flags, Map.of()));
    settings.prepareStart();
    settings.options();
  }

  private static void run(List<String> flags, PrintWriter out) {
    if (flags.contains("--help") || flags.contains("-help") || flags.contains("-h")) {
      out.print(HELP.formatted(ProgramName.CURRENT.name(), FlagTable.help()));
      out.flush();
      return;
    }
    if (flags.contains("--version") || flags.contains("-version")) {
      Config defaults = new ConfigFiles(null, null, Map.of()).load();
      out.println("etcd Version: " + defaults.getString(ConfigReader.ETCD_VERSION));
      out.println(new Version().getVersion()[0]);
      out.flush();
      return;
    }
    EtcdFlags given = EtcdFlags.read(flags, System.getenv());
    LogFlags.apply(given);
    FlagNames names = new FlagNames(given);
    try {
      serve(given, names);
    } catch (ConfigurationException refusal) {
      throw names.in(refusal);
    }
  }

  private static void serve(EtcdFlags given, FlagNames names) {
    // Logging is configured on first use, so the logger must not be a static field.
    Logger log = LoggerFactory.getLogger(EtcdCommand.class);
    EtcdSettings settings = new EtcdSettings(given);
    settings.warnings().forEach(log::warn);
    settings.checkClientPorts();
    Config config = settings.prepareStart();
    NodeConfig node =
        ConfigReader.read(
            config, settings.cluster().node(), warning -> log.warn(names.in(warning)));
    node.admission()
        .requireHeap(); // The data directory is not assigned to a node that cannot start.
    EtcdOptions options = settings.options();
    settings.data().assignTo(node);
    NodeProcess.run(
        node,
        ConfigReader.akkaConfig(config, node),
        () -> new ClientEndpoint(options),
        () ->
            log.info(
                "{} serves clients at {}",
                node.self().name(),
                String.join(", ", options.clientUrls())));
  }
}
