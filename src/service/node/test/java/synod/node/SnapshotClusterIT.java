package synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.membership.MemberState;
import synod.model.request.Outcome;
import synod.node.health.NodeEvent;
import synod.paxos.PaxosSettings;
import synod.paxos.ProtocolEvent;
import synod.storage.Directories;

/** Tests real nodes that take snapshots and trim their logs. */
class SnapshotClusterIT {
  private static final List<String> NAMES = List.of("n1", "n2", "n3");

  private static final String VALUE = "v".repeat(4_000);

  @TempDir Path directory;

  @Test
  void aReplicaWithoutItsStateRecoversFromASnapshot() throws Exception {
    try (TestCluster cluster =
        new TestCluster(directory, 3, "synod.snapshots.after-bytes = 64 KiB").startAll()) {
      Queue<ProtocolEvent> n1 = events(cluster.node("n1"));
      Queue<ProtocolEvent> n2 = events(cluster.node("n2"));
      int written = 0;
      while (!hasTrimmedItsFirstSlots(n1) || !hasTrimmedItsFirstSlots(n2)) {
        put(cluster, "before" + written++, 10);
      }
      cluster.stop("n3");
      cluster.expectDamage("n3");
      TestCluster.delete(cluster.dataDirectory("n3").resolve("state"));
      TestCluster.delete(cluster.dataDirectory("n3").resolve("checkpoints"));
      put(cluster, "away", 10);

      Queue<ProtocolEvent> n3 = new ConcurrentLinkedQueue<>();
      cluster.start("n3", addingTo(n3));
      TestCluster.await(() -> cluster.status("n3").ready(), "n3 serves");
      assertThat(cluster.get("n3", "before07")).isEqualTo(VALUE);
      assertThat(cluster.get("n3", "away3")).isEqualTo(VALUE);
      long installed =
          n3.stream()
              .filter(ProtocolEvent.SnapshotInstalled.class::isInstance)
              .mapToLong(event -> ((ProtocolEvent.SnapshotInstalled) event).slot())
              .findFirst()
              .orElseThrow();
      // The node can offer the snapshot immediately, since other nodes may need it before the next
      // entry.
      TestCluster.await(
          () ->
              n3.stream()
                  .anyMatch(
                      event ->
                          event instanceof ProtocolEvent.SnapshotTaken taken
                              && taken.slot() == installed),
          "a snapshot of slot " + installed);

      // No node has the beginning of the log any more, so new leaders must continue after the
      // trimmed slots.
      for (String name : NAMES) {
        cluster.stop(name);
      }
      NAMES.forEach(cluster::start);
      NAMES.forEach(
          name -> TestCluster.await(() -> cluster.status(name).ready(), name + " serves again"));
      put(cluster, "after", 5);
      for (String name : NAMES) {
        assertThat(cluster.get(name, "after4")).isEqualTo(VALUE);
        assertThat(cluster.get(name, "before00")).isEqualTo(VALUE);
      }
      long revision = cluster.status("n1").revision();
      for (String name : NAMES) {
        TestCluster.await(
            () -> cluster.status(name).revision() == revision, name + " has all changes");
      }
    }
  }

  @Test
  void aDamagedSnapshotStopsItsSenderAndIsFetchedFromAnotherMember() throws Exception {
    try (TestCluster cluster =
        new TestCluster(directory, 3, "synod.snapshots.after-bytes = 64 KiB").startAll()) {
      Queue<ProtocolEvent> n1 = events(cluster.node("n1"));
      Queue<ProtocolEvent> n2 = events(cluster.node("n2"));
      put(cluster, "first", 1);
      cluster.stop("n3");
      int written = 0;
      while (!hasTrimmedItsFirstSlots(n1) || !hasTrimmedItsFirstSlots(n2)) {
        put(cluster, "away" + written++, 10);
      }
      cluster.stop("n2");
      cluster.stop("n1");
      cluster.expectDamage("n1");
      // The checkpoints get their own files, so that only a transfer can find the damage.
      Path checkpoints = cluster.dataDirectory("n1").resolve("checkpoints");
      Directories.copy(Directories.copy(checkpoints, directory.resolve("copy")), checkpoints);
      for (Path checkpoint : Directories.files(checkpoints, "[0-9]+")) {
        for (Path table : Directories.files(checkpoint.resolve("state"), ".*sst")) {
          byte[] content = Directories.read(table);
          content[0] ^= 1;
          Directories.write(table, content);
        }
      }

      cluster.start("n1");
      cluster.start("n3");
      TestCluster.await(() -> !cluster.status("n1").live(), "n1 finds its damage");
      TestCluster.await(() -> cluster.state("n1") == MemberState.Kind.DAMAGED, "n1 reports it");
      cluster.start("n2");

      TestCluster.await(() -> cluster.status("n3").ready(), "n3 serves");
      assertThat(cluster.get("n3", "away00")).isEqualTo(VALUE);
      assertThat(cluster.status("n3").live()).isTrue();
    }
  }

  private static void put(TestCluster cluster, String prefix, int count) {
    for (int i = 0; i < count; i++) {
      assertThat(cluster.put("n1", prefix + i, VALUE)).isInstanceOf(Outcome.Written.class);
    }
  }

  private static Queue<ProtocolEvent> events(Node node) {
    Queue<ProtocolEvent> events = new ConcurrentLinkedQueue<>();
    node.api().monitor().events().listen(addingTo(events));
    return events;
  }

  private static Consumer<NodeEvent> addingTo(Queue<ProtocolEvent> events) {
    return event -> {
      if (event instanceof NodeEvent.Protocol step) {
        events.add(step.event());
      }
    };
  }

  /**
   * Returns whether both the node's acceptor and its learner have trimmed the beginning of the log.
   */
  private static boolean hasTrimmedItsFirstSlots(Queue<ProtocolEvent> events) {
    long snapshots =
        events.stream()
            .filter(
                event ->
                    event instanceof ProtocolEvent.SnapshotTaken taken
                        && taken.slot() > PaxosSettings.CAUGHT_UP_SLOTS)
            .count();
    // The log is kept from that many slots before the second newest snapshot.
    return snapshots > 2
        && events.stream().anyMatch(event -> event instanceof ProtocolEvent.EntriesTrimmed);
  }
}
