package synod.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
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
    "akka.remote.artery.transport, tcp, remove it",
    "akka.remote.artery.untrusted-mode, off, remove it",
    "akka.actor.allow-java-serialization, on, remove it",
    "akka.actor.serialization-bindings.Shop, jackson-cbor, remove it",
    "akka.no-such-setting, 1, remove it",
    "akka.remote, 1, remove it",
    "synod.loop-dispatcher.executor, fork-join-executor, remove it",
    "akka.remote.artery.canonical.port, 25520, akka-port",
    "akka.remote.artery.canonical.hostname, lab1, host in synod.cluster.nodes",
    "akka.remote.artery.bind.hostname, lab1, synod.listen",
    "akka.actor.provider, local, synod.transport",
    "akka.cluster.seed-nodes.0, a, synod.cluster.seed-nodes",
    "akka.cluster.roles.0, a, synod.cluster.nodes"
  })
  void aFixedSettingKeepsItsValueAndIsRefusedByName(String path, String value, String advice) {
    Config own = ConfigFiles.DEFAULT.load();
    for (Config config : List.of(withOption(path, value), withProperty(path, value))) {
      assertThat(config.getValue("akka")).isEqualTo(own.getValue("akka"));
      assertThat(config.getValue("synod")).isEqualTo(own.getValue("synod"));
      assertThatThrownBy(() -> ConfigReader.read(config, "n1"))
          .isInstanceOf(ConfigurationException.class)
          .hasMessageContainingAll(path.replace(".0", ""), "is not configurable", advice);
    }
  }

  @Test
  void aFileCannotChangeAFixedSettingIndirectly(@TempDir Path directory) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("own.conf"),
            """
            akka.remote.artery.untrusted-mode = ${akka.log-dead-letters}
            akka.remote.artery.transport = null
            akka.extensions += Metrics
            """);
    Config config = new ConfigFiles(file, null, Map.of()).load();

    assertThat(config.getValue("akka")).isEqualTo(ConfigFiles.DEFAULT.load().getValue("akka"));
    assertThatThrownBy(() -> ConfigReader.read(config, "n1"))
        .hasMessageContainingAll("akka.remote.artery.untrusted-mode", "akka.extensions");
  }

  @Test
  void aTunableSettingIsUsedAndChecked() {
    for (String path : AkkaOverrides.TUNABLE) {
      if (!path.equals("akka.loglevel")) {
        String value = path.contains("pool-size") ? "7" : "7 s";
        assertThat(withOption(path, value).getString(path)).isEqualTo(value);
        assertThat(warnings(withOption(path, value))).isEmpty();
        assertThatThrownBy(() -> warnings(withOption(path, "soon"))).hasMessageContaining(path);
      }
    }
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
    assertThat(embedded.getString(path)).isEqualTo("2 s");
  }

  private static List<String> warnings(Config config) {
    List<String> warnings = new ArrayList<>();
    ConfigReader.read(config, "n1", warning -> warnings.add(warning.message()));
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
