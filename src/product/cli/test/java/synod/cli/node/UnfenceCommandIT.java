package synod.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.cli.Main;
import synod.membership.Member;
import synod.membership.Members;
import synod.membership.NodeRecord;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.storage.DataDirectory;
import synod.storage.file.Identity;

class UnfenceCommandIT {
  @TempDir private Path directory;
  private final StringWriter said = new StringWriter();

  private static Members cluster(String id) {
    return Members.initialMembers(
        id,
        "",
        List.of(new Member("n1", "host", 1, 2, Set.of(Role.values()))),
        new Quorums(List.of("n1"), 1, 1),
        Map.of("n1", "disk"));
  }

  private Path claimed(String node, boolean hasData) {
    try (DataDirectory data = DataDirectory.open(directory.resolve(node), "synod", node)) {
      data.identity()
          .save(
              new NodeRecord(
                  hasData ? NodeRecord.Stage.FORMED : NodeRecord.Stage.EMPTY,
                  "disk",
                  "",
                  List.of(),
                  hasData ? cluster("own") : null,
                  null,
                  new NodeRecord.Claim(cluster("other"), true),
                  null));
      return data.path();
    }
  }

  private int unfence(Path path) {
    PrintWriter to = new PrintWriter(said, true);
    return Main.commandLine().setOut(to).setErr(to).execute("unfence", path.toString());
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "."})
  void theClaimingClusterIsIgnoredFromThenOn(String given) {
    Path data = claimed("n1", true);

    assertThat(unfence(directory.resolve(given))).isZero();
    assertThat(unfence(directory.resolve(given))).isZero();

    assertThat(said.toString())
        .containsSubsequence("n1 now ignores the cluster other", "n1 is not fenced");
    NodeRecord stored = Identity.read(data).membership();
    assertThat(stored.claim()).isNull();
    assertThat(stored.ignored()).containsExactly("other");
  }

  @Test
  void anEmptyDiskKeepsWaitingForItsCluster() {
    Path data = claimed("n1", false);
    assertThat(unfence(data)).isZero();
    assertThat(said.toString()).contains("waits to join the cluster other");
    assertThat(Identity.read(data).membership().claim()).isNotNull();
  }

  @Test
  void aRunningNodeIsLeftAlone() {
    try (DataDirectory running = DataDirectory.open(claimed("n1", true), "synod", "n1")) {
      assertThat(unfence(running.path())).isEqualTo(1);
      assertThat(said.toString()).contains("is in use by process");
      assertThat(Identity.read(running.path()).membership().claim()).isNotNull();
    }
  }

  @Test
  void theDirectoryMustBelongToExactlyOneNode() {
    assertThat(unfence(directory)).isEqualTo(1);
    assertThat(directory).isEmptyDirectory();
    claimed("n1", true);
    claimed("n2", true);
    assertThat(unfence(directory)).isEqualTo(1);
    assertThat(said.toString())
        .containsSubsequence("holds no data of a node", "holds the data of several nodes");
  }
}
