package synod.storage.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.membership.NodeRecord;
import synod.paxos.InvariantViolation;
import synod.storage.TestRecords;

class IdentityTest {
  @TempDir Path directory;

  /** A node opens its log before it joins a cluster, and the identity refers to the log's mark. */
  @BeforeEach
  void createTheMarkOfTheLog() throws IOException {
    Path log = Files.createDirectory(directory.resolve(Identity.LOG_DIRECTORY));
    Files.createFile(log.resolve(AcknowledgedMark.FILE));
  }

  @Test
  void aSavedRecordIsReadAgain() {
    Identity identity = Identity.create(directory, "synod", "n1");
    assertThat(read().clusterId()).isEmpty();

    // An empty disk gets a new ID when it joins a running cluster.
    NodeRecord joined = TestRecords.formed(NodeRecord.empty("new"), "c1");
    identity.save(joined);

    assertThat(read().membership()).isEqualTo(joined);
    assertThat(read().clusterId()).contains("c1");
  }

  /** Other nodes rely on the promises that this disk has made to this cluster. */
  @Test
  void aDiskThatBelongsToAClusterKeepsThatCluster() {
    Identity identity = Identity.create(directory, "synod", "n1");
    NodeRecord formed = TestRecords.formed(identity.membership(), "c1");
    identity.save(formed);

    for (NodeRecord other :
        List.of(TestRecords.formed(formed, "c2"), NodeRecord.empty(formed.disk()))) {
      assertThatThrownBy(() -> identity.save(other)).isInstanceOf(InvariantViolation.class);
    }
    assertThat(identity.membership()).isEqualTo(formed);
    assertThat(read().membership()).isEqualTo(formed);
  }

  private Identity read() {
    return Identity.read(directory, "synod", "n1");
  }
}
