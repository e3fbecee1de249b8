package synod.cli.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.cli.kv.FakeNode;
import synod.cli.kv.FakeNode.Reply;
import synod.node.config.ConfigFiles;
import synod.node.config.ConfigReader;
import synod.node.config.NodeConfig;

class JoiningTest {
  private static final String MEMBERS =
      """
      {"cluster":"lab","epoch":%s,"members":[
        {"name":"a","host":"127.0.0.1","peerPort":1,"clientPort":2,"etcdPort":3,"roles":["acceptor"]},
        {"name":"b","host":"127.0.0.2","peerPort":4,"clientPort":5,"etcdPort":6,"roles":["learner"]}]}
      """;

  @TempDir private Path data;

  @Test
  void oneMemberIsAskedAndOnlyAtTheFirstStart() throws Exception {
    try (FakeNode member = inEpoch(1)) {
      Path file = join("b", member);

      NodeConfig node = ConfigReader.read(new ConfigFiles(null, file, Map.of()).load(), "b");
      assertThat(node.self().url(false)).isEqualTo("http://127.0.0.2:5");
      assertThat(node.quorums().acceptors()).containsExactly("a", "b");

      Files.createDirectory(data.resolve("b"));
      member.received.clear();
      assertThat(join("b", member)).isEqualTo(file);
      assertThat(member.received).isEmpty();
    }
  }

  @Test
  void aNodeThatWasNotAddedGetsInstructions() throws Exception {
    try (FakeNode member = inEpoch(0)) {
      assertThatThrownBy(() -> join("c", member)).hasMessageContaining("synod member add c --host");
      assertThatThrownBy(() -> join("a", member)).hasMessageContaining("--cluster");
      assertThat(data).isEmptyDirectory();
    }
  }

  private static FakeNode inEpoch(int epoch) {
    return new FakeNode(request -> Reply.json(200, MEMBERS.formatted(epoch)));
  }

  private Path join(String name, FakeNode member) {
    Map<String, String> settings = Map.of("synod.data-directory", data.toString());
    return Joining.clusterFile(
        name, member.address(), new ConfigFiles(null, null, settings).load());
  }
}
