package synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.model.request.Outcome;
import synod.storage.file.Identity;
import synod.storage.format8.Recording;

/** Starts nodes on the directories of a {@link Recording}. */
class MigratedClusterIT {
  @TempDir Path directory;

  @Test
  void theClusterKeepsItsAcknowledgedWritesAndItsVoters() throws IOException {
    Recording.unpack(directory);
    int last = Recording.acknowledged(directory);
    Map<String, String> disks = Map.of("n1", disk("n1"), "n2", disk("n2"), "n3", disk("n3"));

    try (TestCluster cluster = new TestCluster(directory, 3, "").startAll()) {
      for (String node : Recording.NODES) {
        assertThat(cluster.get(node, "changed")).isEqualTo("second");
        assertThat(cluster.get(node, "deleted")).isNull();
        assertThat(cluster.get(node, "leased")).isEqualTo("held");
        assertThat(cluster.get(node, "load/" + last)).isEqualTo(String.valueOf(last));
        assertThat(cluster.put(node, "new", node)).isInstanceOf(Outcome.Written.class);
        assertThat(cluster.replica(node).differing()).isEmpty();
        assertThat(cluster.members(node).voterDisks()).isEqualTo(disks);
      }
    }
  }

  private String disk(String node) {
    return Identity.read(directory.resolve(node)).membership().disk();
  }
}
