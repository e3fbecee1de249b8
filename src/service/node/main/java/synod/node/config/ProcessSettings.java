package synod.node.config;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValue;
import java.util.List;
import java.util.Map;

/**
 * Warns about settings for the log and for configuration files that are given where they have no
 * effect. They are not refused, because a node that starts with them must also start after an
 * upgrade.
 */
final class ProcessSettings {
  private static final String LEVELS = "(?i)ALL|TRACE|DEBUG|INFO|WARN|ERROR|OFF";

  /** The valid values of each system property that configures the log, as a regular expression. */
  private static final Map<String, String> LOG_PROPERTIES =
      Map.of(
          "synod.log.level", LEVELS,
          "synod.log.akka", LEVELS,
          "synod.log.format", "console|json",
          "synod.log.target", ".*",
          "logback.configurationFile", ".*");

  private ProcessSettings() {}

  static void check(Settings settings, Config config, boolean usesEtcdFlags) {
    for (String path : List.of("config.file", "config.resource", "config.url")) {
      settings.warnIfGiven(
          path,
          usesEtcdFlags
              ? "has no effect: put each setting into SYNOD_JAVA_OPTS as -DKEY=VALUE"
              : "has no effect: pass the file to \"synod node\" with --config");
    }
    settings.warnIfGiven(
        "akka.loglevel",
        "can only hide lines: remove it, and put -Dsynod.log.akka=LEVEL into SYNOD_JAVA_OPTS");
    config
        .withOnlyPath("synod.log")
        .withFallback(config.withOnlyPath("logback.configurationFile"))
        .entrySet()
        .stream()
        .sorted(Map.Entry.comparingByKey())
        .forEach(setting -> checkLog(settings, setting.getKey(), setting.getValue()));
  }

  private static void checkLog(Settings settings, String path, ConfigValue value) {
    String valid = LOG_PROPERTIES.get(path);
    String text = String.valueOf(value.unwrapped());
    if (valid == null) {
      settings.warnIfGiven(
          path, "has no effect: synod.log has only level, akka, format and target");
    } else if (!value.origin().equals(ConfigFactory.systemProperties().origin())) {
      settings.warnIfGiven(
          path,
          "has no effect here: put -D"
              + path
              + "="
              + text
              + " into SYNOD_JAVA_OPTS, or configure the log of the application that embeds the replica");
    } else if (!text.matches(valid)) {
      String choices = valid.replace("(?i)", "").replace("|", ", ");
      settings.warnIfGiven(path, "\"" + text + "\" has no effect: use one of " + choices);
    }
  }
}
