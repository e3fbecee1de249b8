package synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.membership.ChangeResult;
import synod.membership.Member;
import synod.membership.MemberState;
import synod.model.request.Outcome;
import synod.storage.DataDirectory;
import synod.storage.rocksdb.StateStorage;
import synod.store.backend.StoreReader.Cursor;

/** Tests real clusters of the voters n1 and n2 and the witness n3. */
class WitnessClusterIT {
  private static final List<String> NAMES = List.of("n1", "n2", "n3");
  private static final String VALUE = "v".repeat(4_000);

  @TempDir Path directory;
  private int keys;

  @Test
  void theClusterSurvivesTheLossOfAnyMemberWithItsDiskAfterTheLogIsTrimmed() throws Exception {
    try (TestCluster cluster =
        TestCluster.withWitness(directory, "synod.snapshots.after-bytes = 64 KiB").startAll()) {
      for (String lost : NAMES) {
        String voter = lost.equals("n1") ? "n2" : "n1";
        long before = cluster.status(voter).appliedSlot() + 1;
        TestCluster.await(
            () -> {
              put(cluster, voter);
              return NAMES.stream()
                  .allMatch(name -> cluster.status(name).progress().trimmedBelow() > before);
            },
            "all logs are trimmed");

        cluster.stop(lost);
        TestCluster.delete(cluster.dataDirectory(lost));
        put(cluster, voter);

        cluster.start(lost);
        TestCluster.await(() -> cluster.status(lost).ready(), lost + " votes again");
        assertThat(cluster.state(lost)).isEqualTo(MemberState.Kind.VOTING);
      }
      cluster.stop("n1");
      for (int key = 0; key < keys; key++) {
        assertThat(cluster.get("n2", "key" + key)).isEqualTo(VALUE);
      }
      assertThat(cluster.put("n3", "a", "b")).asString().contains("is a witness");
    }
  }

  /** The witness holds the only available copy of the writes that the second voter has missed. */
  @Test
  void aVoterFetchesWhatItMissedFromTheWitnessWhichStoresNoKeys() throws Exception {
    try (TestCluster cluster =
        TestCluster.withWitness(directory, "synod.snapshots.after-bytes = 64 KiB").startAll()) {
      cluster.stop("n2");
      while (keys < 60) {
        put(cluster, "n1");
      }
      assertThat(cluster.status("n3").progress().trimmedBelow())
          .as("n2 lacks the entries")
          .isLessThan(5);
      cluster.stop("n1");

      cluster.start("n2");
      TestCluster.await(() -> cluster.status("n2").ready(), "n2 serves");
      for (int key = 0; key < keys; key++) {
        assertThat(cluster.get("n2", "key" + key)).isEqualTo(VALUE);
      }
    }
    assertThat(stateBytes("n2")).isGreaterThan(keys * VALUE.length());
    assertThat(stateBytes("n3")).isLessThan(VALUE.length());
  }

  @Test
  void aFullWitnessStopsAcceptingAndSaysSo() throws Exception {
    try (TestCluster cluster = TestCluster.withWitness(directory, "")) {
      cluster.configure("n3", "synod.limits.low-space-bytes = " + 2 * freeBytes());
      NAMES.forEach(cluster::start);
      TestCluster.await(
          () -> cluster.status("n3").lowSpace() && cluster.status("n1").ready(), "n3 is full");
      put(cluster, "n1");

      long slot = cluster.status("n1").appliedSlot();
      TestCluster.await(
          () -> cluster.status("n3").appliedSlot() >= slot, "n3 has heard of the write");
      assertThat(cluster.status("n3").progress().acceptedSlot()).isLessThan(slot);
      TestCluster.await(
          () -> cluster.health("n1").voting() == 2 && findings(cluster).contains("disk n3"),
          "the health names the witness");
    }
  }

  @Test
  void aNearlyFullWitnessKeepsItsLastSpaceForAMembershipChange() throws Exception {
    try (TestCluster cluster = TestCluster.withWitness(directory, "")) {
      // Puts are refused below twice this limit, and votes below the limit itself.
      cluster.configure("n3", "synod.limits.low-space-bytes = " + freeBytes() / 4 * 3);
      cluster.startAll();
      put(cluster, "n1");

      cluster.stop("n2");
      TestCluster.await(
          () -> cluster.node("n1").api().monitor().admission().overQuota().contains("n3"),
          "n1 misses a quorum with room");
      assertThat(cluster.put("n1", "a", "b"))
          .isInstanceOf(Outcome.Refused.class)
          .asString()
          .contains("n3");

      List<Member> n1 = cluster.members("n1").nodes().subList(0, 1);
      assertThat(cluster.change("n1", n1).status()).isEqualTo(ChangeResult.Status.DONE);
      TestCluster.await(
          () -> cluster.node("n1").api().monitor().admission().overQuota().isEmpty(),
          "n1 is a quorum with room");
      put(cluster, "n1");
    }
  }

  private void put(TestCluster cluster, String node) {
    assertThat(cluster.put(node, "key" + keys++, VALUE)).isInstanceOf(Outcome.Written.class);
  }

  private static List<String> findings(TestCluster cluster) {
    return cluster.health("n1").findings().stream()
        .map(each -> each.check() + " " + each.member())
        .toList();
  }

  private long freeBytes() throws IOException {
    return Files.getFileStore(directory).getUsableSpace();
  }

  /** Returns the size of all records in the state of a stopped node. */
  private int stateBytes(String name) {
    int bytes = 0;
    try (StateStorage state = DataDirectory.openStateReadOnly(directory.resolve(name));
        Cursor cursor = state.scan(new byte[0], new byte[] {-1})) {
      while (cursor.next()) {
        bytes += cursor.key().length + cursor.value().length;
      }
    }
    return bytes;
  }
}
