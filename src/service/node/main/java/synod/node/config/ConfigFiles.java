package synod.node.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigOrigin;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigValueFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import synod.storage.file.ExternalFiles;

/**
 * The sources of a node's configuration, highest priority first: settings given by the caller (the
 * command line), JVM system properties, the cluster file, the configuration file, the files in
 * {@code home} that they do not replace, the {@code application.conf} and {@code actor-system.conf}
 * in Synod's jar, and the libraries' defaults.
 *
 * <p>A cluster file replaces all of {@code synod.cluster}, and so does a configuration file that
 * lists nodes. A configuration file only needs to contain the settings that differ from the
 * defaults. Most settings of the actor system are fixed: see {@link AkkaOverrides}.
 *
 * @param configFile null for none
 * @param clusterFile null for none
 * @param settings values by path, in configuration file syntax; a value that cannot be parsed is
 *     treated as a string
 * @param home the directory of the source tree or package, whose files users edit; null to ignore
 *     them
 */
public record ConfigFiles(
    @Nullable Path configFile,
    @Nullable Path clusterFile,
    Map<String, String> settings,
    @Nullable Path home) {
  /** A configuration that consists only of the defaults and the system properties. */
  public static final ConfigFiles DEFAULT = new ConfigFiles(null, null, Map.of());

  /** The resource with Synod's default settings. */
  static final String DEFAULTS = "/synod/application.conf";

  private static final String COMMAND_LINE = "command line";
  private static final String CLUSTER = "synod.cluster";
  private static final String APPLICATION_OWNS_THE_JVM =
      "akka { jvm-exit-on-fatal-error = off, jvm-shutdown-hooks = off }";
  private static final String DIRECT = AkkaSettings.TRANSPORT + " = direct";

  public ConfigFiles {
    settings = Map.copyOf(settings);
  }

  /** Creates sources that are not affected by the files of a source tree or package. */
  public ConfigFiles(
      @Nullable Path configFile, @Nullable Path clusterFile, Map<String, String> settings) {
    this(configFile, clusterFile, settings, null);
  }

  private Optional<Path> inHome(String name) {
    return Optional.ofNullable(home)
        .map(directory -> directory.resolve(name))
        .filter(Files::exists);
  }

  /** The configuration file that is read, if there is one. */
  public Optional<Path> settingsFile() {
    return Optional.ofNullable(configFile).or(() -> inHome("application.conf"));
  }

  /** The cluster file that is read, if there is one. */
  public Optional<Path> membersFile() {
    return Optional.ofNullable(clusterFile).or(() -> inHome("cluster.conf"));
  }

  /** Names the files that {@link #load} reads, for a message. */
  public List<String> sources() {
    return List.of(
        membersFile().map(file -> file.toAbsolutePath().toString()).orElse("the built-in members"),
        settingsFile()
            .map(file -> file.toAbsolutePath().toString())
            .orElse("the built-in settings"));
  }

  /**
   * Reads the files and returns the resolved configuration, including the libraries' defaults.
   *
   * @throws ConfigurationException if a file is missing or cannot be parsed; the message names the
   *     file and line
   */
  public Config load() {
    try {
      Config own = settingsFile().map(ConfigFiles::parse).orElse(ConfigFactory.empty());
      if (clusterFile == null && !own.withOnlyPath(CLUSTER + ".nodes").isEmpty()) {
        // The default seed nodes would name nodes that this list lacks.
        own = alone(own);
      }
      Config defaults = defaults();
      Config all =
          given()
              .withFallback(systemProperties())
              .withFallback(
                  clusterFile == null ? own.withFallback(cluster()) : cluster().withFallback(own))
              .withFallback(defaults)
              .resolve();
      return AkkaOverrides.confined(all, defaults.resolve());
    } catch (ConfigException e) {
      throw new ConfigurationException(List.of(Settings.oneLine(e)));
    }
  }

  /**
   * Returns the resolved configuration of a replica that is embedded in an application. Only the
   * application's settings under {@code synod} are used, because its Akka settings are meant for
   * its own actor system. The default transport is {@code direct}, and most of the heap and of the
   * file descriptors are left to the application.
   */
  public static Config embedded(Config settings) {
    try {
      Config own = settings.withOnlyPath("synod");
      return (own.hasPath(CLUSTER) ? alone(own) : own)
          .withFallback(ConfigFactory.parseString(APPLICATION_OWNS_THE_JVM))
          .withFallback(
              ConfigFactory.parseString("synod.limits { heap = 25%, open-files-percent = 25 }"))
          .withFallback(ConfigFactory.parseString(DIRECT))
          .withFallback(defaults())
          .resolve();
    } catch (ConfigException e) {
      throw new ConfigurationException(List.of(Settings.oneLine(e)));
    }
  }

  /** Synod's own defaults, in files that no other library reads. */
  private static Config defaults() {
    return ConfigFactory.parseResources(ConfigFiles.class, DEFAULTS)
        .withFallback(ConfigFactory.parseResources(ConfigFiles.class, "/synod/actor-system.conf"))
        .withFallback(ConfigFactory.defaultReferenceUnresolved());
  }

  /** Returns the system properties that a node uses, or names in a warning. */
  private static Config systemProperties() {
    Config all = ConfigFactory.defaultOverrides();
    return all.withOnlyPath("synod")
        .withFallback(all.withOnlyPath("akka"))
        .withFallback(all.withOnlyPath("config"));
  }

  /**
   * Loads only the cluster settings, for tools that start no node. Skipping the other settings and
   * the libraries' defaults makes this fast.
   *
   * @throws ConfigurationException if the file is missing or cannot be parsed; the message names
   *     the file and line
   */
  public Config loadCluster() {
    try {
      Config cluster =
          membersFile().isEmpty()
              ? ConfigFactory.parseResources(ConfigFiles.class, "/synod/cluster.conf")
              : cluster();
      return given().withFallback(cluster).resolve();
    } catch (ConfigException e) {
      throw new ConfigurationException(List.of(Settings.oneLine(e)));
    }
  }

  static boolean isCommandLine(ConfigOrigin origin) {
    return origin.withLineNumber(-1).description().equals(COMMAND_LINE);
  }

  private Config given() {
    Config given = ConfigFactory.empty(COMMAND_LINE);
    for (Map.Entry<String, String> setting : settings.entrySet()) {
      given = given(setting.getKey(), setting.getValue()).withFallback(given);
    }
    return given;
  }

  private static Config given(String path, String value) {
    ConfigParseOptions options =
        ConfigParseOptions.defaults().setOriginDescription(COMMAND_LINE).setAllowMissing(false);
    try {
      Config parsed = ConfigFactory.parseString("value = " + value, options);
      return ConfigFactory.empty().withValue(path, parsed.root().get("value"));
    } catch (ConfigException.Parse e) {
      return ConfigFactory.empty()
          .withValue(path, ConfigValueFactory.fromAnyRef(value, COMMAND_LINE));
    }
  }

  private Config cluster() {
    Path file = membersFile().orElse(null);
    if (file == null) {
      return ConfigFactory.empty();
    }
    Config cluster = parse(file);
    if (!cluster.root().containsKey("synod")) {
      throw new ConfigurationException(List.of(file + ": has no " + CLUSTER));
    }
    return alone(cluster);
  }

  /**
   * Prevents the default cluster's settings from being merged in. In HOCON, a non-object value
   * hides all later fallbacks.
   */
  private static Config alone(Config cluster) {
    return cluster.withFallback(ConfigFactory.parseString(CLUSTER + " = replaced"));
  }

  private static Config parse(Path file) {
    return ExternalFiles.access(
        file,
        () -> {
          if (!Files.isReadable(file) || Files.isDirectory(file)) {
            throw new ConfigurationException(
                List.of(file + ": no such file, or it cannot be read"));
          }
          return ConfigFactory.parseFile(file.toFile(), RequiredIncludes.OPTIONS);
        });
  }
}
