package synod.cli.node;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import synod.cli.io.Installation;
import synod.node.config.ConfigFiles;

/** Options that select the sources of a node's configuration. */
class ConfigOptions {
  @Option(
      names = "--cluster",
      paramLabel = "FILE",
      description =
          "The members of the cluster, instead of the cluster.conf of the source tree or package (or set SYNOD_CLUSTER).")
  private @Nullable Path clusterFile;

  @Option(
      names = "--config",
      paramLabel = "FILE",
      description =
          "Settings that differ from the defaults, instead of the application.conf of the source tree or package.")
  private @Nullable Path configFile;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "Keep the node's data in DIR/NAME; short for -D synod.data-directory=DIR.")
  private @Nullable Path data;

  @Option(
      names = "-D",
      paramLabel = "KEY=VALUE",
      description = "Override one setting, as in -D synod.limits.max-txn-ops=256.")
  private Map<String, String> settings = new HashMap<>();

  /** Sets a setting for which an option is the short form. */
  final void override(String path, String value) {
    settings.put(path, value);
  }

  /** Whether none of the options was given. */
  boolean isEmpty() {
    return clusterFile == null && configFile == null && data == null && settings.isEmpty();
  }

  /**
   * @throws synod.node.config.ConfigurationException if the configuration cannot be read
   */
  Config load() {
    if (data != null) {
      override("synod.data-directory", data.toString());
    }
    return files().load();
  }

  ConfigFiles files() {
    // The variable is not the option's default value, because it must not count as given.
    String variable = System.getenv("SYNOD_CLUSTER");
    Path cluster = clusterFile == null && variable != null ? Path.of(variable) : clusterFile;
    return new ConfigFiles(configFile, cluster, settings, Installation.home());
  }
}
