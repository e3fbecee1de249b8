package synod.node.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.membership.Member;
import synod.node.role.RoleActorTest;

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
            "acceptors = [n1, n9]",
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

  private List<String> listed() {
    return clusterFile.readIfChanged().orElseThrow().listed().stream().map(Member::name).toList();
  }

  private void write(String more, int... numbers) throws IOException {
    String node =
        "{ name = n%1$d, host = 127.0.0.%1$d, peer-port = 1, client-port = 2, roles = [acceptor, proposer, learner, gateway] }";
    List<String> names = IntStream.of(numbers).mapToObj(number -> "n" + number).toList();
    Files.writeString(
        file,
        """
    synod.cluster {
      name = synod, nodes = %s, acceptors = %s, seed-nodes = %2$s
      quorum { phase1 = majority, phase2 = majority }
      %3$s
    }
    """
            .formatted(IntStream.of(numbers).mapToObj(node::formatted).toList(), names, more));
  }
}
