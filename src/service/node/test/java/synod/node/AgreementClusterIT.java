package synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.model.internal.Result;
import synod.model.request.Outcome;
import synod.node.health.NodeMonitor;
import synod.paxos.Role;
import synod.storage.DataDirectory;
import synod.storage.file.DescriptorBudget;
import synod.storage.rocksdb.SpaceReserve;
import synod.storage.rocksdb.StateStorage;
import synod.store.backend.OrderedStore;

/** Tests a cluster in which one replica's state was modified outside the log. */
class AgreementClusterIT {
  private static final List<String> NAMES = List.of("n1", "n2", "n3");

  @TempDir Path directory;

  @Test
  void aDivergedReplicaIsDetectedAndStopsServing() throws Exception {
    try (TestCluster cluster =
        new TestCluster(directory, 3, "synod.compare-interval = 100 ms").startAll()) {
      putEverywhere(cluster);
      cluster.stop("n3");
      cluster.expectDamage("n3");
      tamper(cluster.dataDirectory("n3"));
      cluster.configure("n3", "synod.auto-join = off");
      cluster.start("n3");
      TestCluster.await(() -> cluster.status("n3").appliedSlot() > 0, "n3 has its state back");
      assertThat(cluster.put("n1", "a", "2")).isInstanceOf(Outcome.Written.class);

      TestCluster.await(
          () -> {
            cluster.put("n1", "b", "3");
            return !cluster.status("n3").live();
          },
          "n3 stops its learner");
      assertThat(cluster.status("n3").roles().get(Role.LEARNER).detail())
          .contains("must not serve");
      assertThat(cluster.status("n3").ready()).isFalse();
      assertThat(cluster.get("n1", "a")).isEqualTo("2");
      assertThat(cluster.status("n1").live()).isTrue();
      assertThat(cluster.status("n2").live()).isTrue();

      // Without n2, the cluster needs the vote of n3, so n3 must keep its data.
      cluster.stop("n2");
      cluster.stop("n3");
      cluster.configure("n3", "");
      Node damaged = cluster.start("n3");
      TestCluster.await(() -> !cluster.status("n3").live(), "n3 remembers it");
      assertThat(cluster.status("n3").roles().get(Role.LEARNER).detail())
          .contains("found before the last start");

      NodeMonitor n3 = damaged.api().monitor();
      TestCluster.await(() -> n3.membership().reports().containsKey("n1"), "n3 has heard of n1");
      assertThat(damaged.wantsRestart()).isFalse();

      cluster.start("n2");
      TestCluster.await(damaged::wantsRestart, "n3 moves its data aside");
      cluster.stop("n3");
      cluster.start("n3");
      TestCluster.await(() -> cluster.status("n3").ready(), "n3 is repaired");
      assertThat(cluster.get("n3", "a")).isEqualTo("2");
    }
  }

  @Test
  void damageToARecordThatIsNeverRewrittenIsDetected() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "").startAll()) {
      putEverywhere(cluster);
      cluster.stop("n3");
      cluster.expectDamage("n3");
      tamper(cluster.dataDirectory("n3"));
      cluster.start("n3");
      TestCluster.await(() -> !cluster.status("n3").live(), "n3 stops its learner");
      assertThat(cluster.status("n3").roles().get(Role.LEARNER).detail())
          .contains("data corruption: the replica's records do not match their checksum");
      assertThat(cluster.get("n1", "a")).isEqualTo("1");
    }
  }

  private static void putEverywhere(TestCluster cluster) {
    Result result = ((Outcome.Written) cluster.put("n1", "a", "1")).result();
    long revision = ((Result.Applied) result).revision();
    TestCluster.await(() -> cluster.status("n3").revision() == revision, "n3 has applied it");
  }

  /** Changes the last byte of the value of the key "a". */
  private static void tamper(Path directory) {
    try (DataDirectory opened = DataDirectory.open(directory, "synod", "n3");
        StateStorage state = opened.openState(DescriptorBudget.ofProcess(100), SpaceReserve.NONE)) {
      byte[] key = {'k', 'a'};
      byte[] value = state.get(key);
      value[value.length - 1]++;
      state.commit(List.of(new OrderedStore.Change(key, value)));
      state.flush();
    }
  }
}
