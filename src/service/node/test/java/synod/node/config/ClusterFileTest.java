package synod.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.membership.Member;
import synod.node.role.RoleActorTest;
import synod.paxos.Role;

class ClusterFileTest {
  @TempDir Path directory;
  private Path file;
  private ClusterFile clusterFile;

  @BeforeEach
  void start() throws IOException {
    file = directory.resolve("cluster.conf");
    write("", 1);
    clusterFile =
        new ClusterFile(ConfigReader.read(new ConfigFiles(null, file, Map.of()).load(), "n1"));
  }

  @Test
  void eachChangeIsReportedOnce() throws IOException {
    write("", 1, 2);
    assertThat(listed()).as("a change before the first check").containsExactly("n1", "n2");
    assertThat(clusterFile.readIfChanged()).isEmpty();

    write("allowed = [\"n*@host:*\"]", 1, 2);
    assertThat(clusterFile.readIfChanged().orElseThrow().allowed()).containsExactly("n*@host:*");
  }

  @Test
  void aChangeOfAnIncludedFileIsNoticed() throws IOException {
    Path included = Files.writeString(directory.resolve("allowed.conf"), "");
    write("include \"allowed.conf\"", 1);
    clusterFile.readIfChanged();

    Files.writeString(included, "allowed = [\"n*@host:*\"]");

    assertThat(clusterFile.readIfChanged().orElseThrow().allowed()).containsExactly("n*@host:*");
  }

  @Test
  void anInvalidOrMissingFileIsIgnoredUntilItIsCorrected() throws IOException {
    clusterFile.readIfChanged();
    for (String invalid :
        List.of(
            "name = other",
            "nodes = [",
            "seed-nodes = [n1, n9]",
            "allowed = [everybody]",
            "nodes = ${missing}")) {
      write(invalid, 1, 2);
      assertThat(clusterFile.readIfChanged()).as(invalid).isEmpty();
    }
    Files.delete(file);
    assertThat(clusterFile.readIfChanged()).isEmpty();

    write("", 1, 3);
    assertThat(listed()).containsExactly("n1", "n3");
  }

  @Test
  void aSettingOfTheCommandLineStillOverridesTheFile() throws IOException {
    write("", 1, 2, 3);
    ConfigFiles files = new ConfigFiles(null, file, Map.of("synod.cluster.quorum.phase2", "3"));
    clusterFile = new ClusterFile(ConfigReader.read(files.load(), "n1"));

    assertThat(clusterFile.readIfChanged().orElseThrow().initialQuorums().phase2()).isEqualTo(3);
  }

  @Test
  void aListWithoutThisNodeIsIgnored() throws IOException {
    write("", 2, 3);
    assertThat(clusterFile.readIfChanged()).isEmpty();
  }

  @Test
  void nodesThatComeFromNoFileAreNotReadAgain() {
    assertThat(new ClusterFile(RoleActorTest.config()).readIfChanged()).isEmpty();
  }

  @Test
  void aWrittenFileOmitsTheDefaultsAndIsReadBack() throws IOException {
    List<Member> nodes =
        List.of(
            new Member("r", "::1", 7, 8, Set.of(Role.LEARNER)),
            new Member("n1", "127.0.0.1", 2380, 2379, Set.of(Role.values())));
    String text = ClusterFile.text("lab", nodes, node -> node.name().equals("r") ? 9 : 0);

    NodeConfig read =
        ConfigReader.read(
            new ConfigFiles(null, Files.writeString(file, text), Map.of()).load(), "r");

    assertThat(text).contains("{ name = n1, host = \"127.0.0.1\" }", "akka-port = 9");
    assertThat(read.clusterName()).isEqualTo("lab");
    assertThat(read.nodes()).isEqualTo(nodes);
    assertThat(read.seedNodes()).containsExactly("n1");
  }

  private List<String> listed() {
    return clusterFile.readIfChanged().orElseThrow().listed().stream().map(Member::name).toList();
  }

  private void write(String more, int... numbers) throws IOException {
    String node = "{ name = n%1$d, host = 127.0.0.%1$d }";
    Files.writeString(
        file,
        "synod.cluster {\n nodes = %s\n %s\n}"
            .formatted(IntStream.of(numbers).mapToObj(node::formatted).toList(), more));
  }
}
