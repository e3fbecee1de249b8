package synod.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that the usual settings of an Akka application work, or are named with their replacement.
 */
@Isolated("changes system properties")
class AkkaSettingsTest {
  @ParameterizedTest
  @CsvSource({
    "akka.remote.artery.canonical.port, 2551, akka-port",
    "akka.remote.artery.canonical.hostname, lab1, host in synod.cluster.nodes",
    "akka.actor.provider, remote, synod.transport",
    "akka.loglevel, DEBUG, synod.log.akka",
    "config.file, own.conf, --config",
    "synod.log.levle, DEBUG, only level",
  })
  void aSettingWithoutEffectIsNamedWithItsReplacement(String path, String value, String advice) {
    for (Config config : List.of(withOption(path, value), withProperty(path, value))) {
      assertThat(warnings(config)).singleElement().asString().startsWith(path).contains(advice);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "akka.cluster.seed-nodes.0, synod.cluster.seed-nodes",
    "akka.cluster.roles.0, synod.cluster.nodes"
  })
  void aPropertyWithWhichAkkaCannotStartIsRefused(String path, String advice) {
    Config config = withProperty(path, "a");

    assertThatThrownBy(() -> ConfigReader.read(config, "n1"))
        .isInstanceOf(ConfigurationException.class)
        .hasMessageContaining(advice);
  }

  @Test
  void aLogLevelMustBeAValidSystemProperty() {
    assertThat(warnings(withProperty("synod.log.akka", "debug"))).isEmpty();
    assertThat(warnings(withProperty("synod.log.akka", "loud")))
        .singleElement()
        .asString()
        .contains("one of ALL, TRACE");
    assertThat(warnings(withOption("synod.log.level", "DEBUG")))
        .singleElement()
        .asString()
        .contains("-Dsynod.log.level=DEBUG into SYNOD_JAVA_OPTS");
  }

  @Test
  void akkasPropertiesApplyToANodeButNotToAnEmbeddedReplica() {
    String path = "akka.cluster.gossip-interval";
    Config embedded = withProperty(path, "7 s", () -> ConfigFiles.embedded(ConfigFactory.empty()));

    assertThat(withProperty(path, "7 s").getString(path)).isEqualTo("7 s");
    assertThat(embedded.getString(path)).isEqualTo("1 s");
  }

  private static List<String> warnings(Config config) {
    List<String> warnings = new ArrayList<>();
    ConfigReader.read(config, "n1", warnings::add);
    return warnings;
  }

  private static Config withOption(String path, String value) {
    return new ConfigFiles(null, null, Map.of(path, value)).load();
  }

  private static Config withProperty(String path, String value) {
    return withProperty(path, value, ConfigFiles.DEFAULT::load);
  }

  private static Config withProperty(String path, String value, Supplier<Config> load) {
    System.setProperty(path, value);
    ConfigFactory.invalidateCaches();
    try {
      return load.get();
    } finally {
      System.clearProperty(path);
      ConfigFactory.invalidateCaches();
    }
  }
}
