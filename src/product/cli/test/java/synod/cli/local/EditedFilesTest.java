package synod.cli.local;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.node.config.ConfigReader;

class EditedFilesTest {
  private static final String ONE_NODE =
      """
      synod.cluster {
        name = mine, seed-nodes = [a]
        nodes = [{ name = a, host = "%s", peer-port = 1, client-port = 2 }]
      }
      """;

  @TempDir Path home;
  private final List<String> said = new ArrayList<>();

  private LocalCluster create(String host, String settings) throws IOException {
    Files.writeString(home.resolve("cluster.conf"), ONE_NODE.formatted(host));
    Files.writeString(home.resolve("application.conf"), settings);
    return create();
  }

  private LocalCluster create() throws IOException {
    try (NewClusterOptions options = new NewClusterOptions()) {
      return LocalCluster.create(
          home.resolve("local"), options, new EditedFiles(home), NodeLauncher.REAL, said::add);
    }
  }

  @Test
  void aNewClusterCopiesTheChangesAndThenKeepsItsOwnFiles() throws IOException {
    LocalCluster cluster =
        create("127.0.0.1", "synod { limits.max-txn-ops = 7, chaos.http = off }");
    LocalFiles own = new LocalFiles(cluster.directory());
    assertThat(LocalCluster.names(cluster.nodes())).isEqualTo("a");
    assertThat(own.load().getBoolean("synod.chaos.http")).as("a default is no change").isTrue();

    Files.writeString(home.resolve("application.conf"), "{");
    Files.setLastModifiedTime(own.settings(), FileTime.fromMillis(0));
    new EditedFiles(home).reportUnused(own, said::add);

    assertThat(own.load().getInt("synod.limits.max-txn-ops")).isEqualTo(7);
    assertThat(said).last().asString().contains("application.conf has changed", "start over");
  }

  @Test
  void aNewClusterGetsWhatTheFilesInclude() throws IOException {
    Files.writeString(home.resolve("nodes.conf"), ONE_NODE.formatted("127.0.0.1"));
    Files.writeString(home.resolve("cluster.conf"), "include \"nodes.conf\"");
    Files.writeString(home.resolve("limits.conf"), "synod.limits.max-txn-ops = 7");
    Files.writeString(home.resolve("application.conf"), "include \"limits.conf\"");

    LocalCluster cluster = create();

    assertThat(LocalCluster.names(cluster.nodes())).isEqualTo("a");
    assertThat(new LocalFiles(cluster.directory()).load().getInt("synod.limits.max-txn-ops"))
        .isEqualTo(7);
  }

  @Test
  void aNewClusterUsesALoggedChaosSeed() throws IOException {
    LocalCluster cluster = create("127.0.0.1", "synod.chaos.seed = random\nsynod.chaos.seed.a = 7");

    assertThat(ConfigReader.read(new LocalFiles(cluster.directory()).load(), "a").chaos().seed())
        .isEqualTo(7);
  }

  @Test
  void aFileThatCannotBeUsedCreatesNothing() {
    assertThatThrownBy(() -> create("10.0.0.1", "")).hasMessageContaining("pass --nodes");
    assertThatThrownBy(() -> create("localhost", "synod.limits.max-txn-ops = x"))
        .hasMessageContaining("application.conf: 1");
    assertThat(home.resolve("local")).doesNotExist();
  }
}
