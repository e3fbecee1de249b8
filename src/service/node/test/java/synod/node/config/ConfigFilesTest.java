package synod.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the precedence of configuration sources, and the error messages for unreadable files. */
class ConfigFilesTest {
  @TempDir private Path directory;

  @Test
  void aConfigurationFileNeedsToHoldOnlyWhatDiffers() throws IOException {
    Path file = write("mine.conf", "synod.limits.max-txn-ops = 7");

    Config config = new ConfigFiles(file, null, Map.of()).load();

    assertThat(config.getInt("synod.limits.max-txn-ops")).isEqualTo(7);
    assertThat(config.getInt("synod.limits.max-requests-in-flight")).isEqualTo(10_000);
    assertThat(config.getConfigList("synod.cluster.nodes")).hasSize(5);
  }

  @Test
  void aMissingIncludedFileIsAnError() throws IOException {
    write("nested.conf", "include \"gone.conf\"");
    for (String included :
        List.of("\"gone.conf\"", "\"gone\"", "file(\"gone.conf\")", "\"nested.conf\"")) {
      ConfigFiles files =
          new ConfigFiles(write("mine.conf", "include " + included), null, Map.of());

      assertThatThrownBy(files::load)
          .isInstanceOf(ConfigurationException.class)
          .hasMessageContaining("gone");
    }
  }

  @Test
  void aConfigurationFileMayIncludeAClusterFileBesideIt() throws IOException {
    write("cluster.conf", "synod.cluster { name = beside }");
    Path file = write("mine.conf", "include \"cluster.conf\"");

    Config config = new ConfigFiles(file, null, Map.of()).load();

    assertThat(config.getString("synod.cluster.name")).isEqualTo("beside");
  }

  @Test
  void aClusterFileReplacesTheWholeCluster() throws IOException {
    Path file = write("two.conf", "synod.cluster { name = two }");

    Config config = new ConfigFiles(null, file, Map.of()).load();

    assertThat(config.getString("synod.cluster.name")).isEqualTo("two");
    assertThat(config.hasPath("synod.cluster.nodes")).isFalse();
    assertThat(config.getInt("synod.limits.max-txn-ops")).isEqualTo(128);
  }

  @Test
  void theCommandLineWinsOverFiles() throws IOException {
    Path config = write("mine.conf", "synod { limits.max-txn-ops = 7, cluster.name = mine }");
    Path cluster = write("two.conf", "synod.cluster { name = two }");
    Map<String, String> given =
        Map.of(
            "synod.limits.max-txn-ops", "9",
            "synod.cluster.name", "given",
            "synod.chaos.roles", "[acceptor, learner]",
            "synod.data-directory", "/tmp/x:y");

    Config loaded = new ConfigFiles(config, cluster, given).load();

    assertThat(loaded.getInt("synod.limits.max-txn-ops")).isEqualTo(9);
    assertThat(loaded.getString("synod.cluster.name")).isEqualTo("given");
    assertThat(loaded.getStringList("synod.chaos.roles")).containsExactly("acceptor", "learner");
    assertThat(loaded.getString("synod.data-directory")).isEqualTo("/tmp/x:y");
  }

  @Test
  void aFileThatCannotBeParsedIsNamedWithItsLine() throws IOException {
    Path file = write("broken.conf", "synod {\n  limits {\n    max-txn-ops = [1, \n");

    assertThatThrownBy(() -> new ConfigFiles(file, null, Map.of()).load())
        .isInstanceOf(ConfigurationException.class)
        .hasMessageContaining("broken.conf: 4")
        .hasMessageNotContaining("\n");
  }

  @Test
  void aMissingFileIsNamed() {
    Path file = directory.resolve("nowhere.conf");

    assertThatThrownBy(() -> new ConfigFiles(file, null, Map.of()).load())
        .isInstanceOf(ConfigurationException.class)
        .hasMessageContaining(file + ": no such file");
    assertThatThrownBy(() -> new ConfigFiles(null, directory, Map.of()).load())
        .isInstanceOf(ConfigurationException.class)
        .hasMessageContaining(directory + ": no such file, or it cannot be read");
  }

  @Test
  void aClusterFileWithoutAClusterIsRefused() throws IOException {
    Path file = write("empty.conf", "other = 1");

    assertThatThrownBy(() -> new ConfigFiles(null, file, Map.of()).load())
        .isInstanceOf(ConfigurationException.class)
        .hasMessage(file + ": has no synod.cluster");
  }

  @Test
  void anUnresolvedSubstitutionIsNamed() throws IOException {
    Path file = write("mine.conf", "synod.data-directory = ${no.such.setting}");

    assertThatThrownBy(() -> new ConfigFiles(file, null, Map.of()).load())
        .isInstanceOf(ConfigurationException.class)
        .hasMessageContaining("mine.conf")
        .hasMessageContaining("no.such.setting");
  }

  @Test
  void onlyAnApplicationsSynodSettingsAreUsed() {
    Config application =
        ConfigFactory.parseString(
            """
            akka { actor.provider = remote, cluster.downing-provider-class = other, loglevel = OFF }
            other = 1
            synod { limits.max-txn-ops = 7, cluster.name = mine }
            """);

    Config config = ConfigFiles.embedded(application);
    assertThat(config.getInt("synod.limits.open-files-percent")).isLessThan(50);

    assertThat(config.getString("akka.actor.provider")).isEqualTo("local");
    assertThat(config.getString("akka.cluster.downing-provider-class")).isEmpty();
    assertThat(config.getString("akka.loglevel")).isEqualTo("DEBUG");
    assertThat(config.hasPath("other")).isFalse();
    assertThat(config.getInt("synod.limits.max-txn-ops")).isEqualTo(7);
    assertThat(config.getString("synod.cluster.name")).isEqualTo("mine");
    assertThat(config.hasPath("synod.cluster.nodes")).isFalse();
    // A standalone node exits when it runs out of memory; an embedding application decides for
    // itself.
    assertThat(config.getBoolean("akka.jvm-exit-on-fatal-error")).isFalse();
  }

  private Path write(String name, String text) throws IOException {
    return Files.writeString(directory.resolve(name), text);
  }
}
