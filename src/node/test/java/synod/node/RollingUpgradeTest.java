package synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.model.internal.Command;
import synod.model.internal.FormatVersion;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.paxos.Role;

/** Tests a cluster whose nodes support different format versions. */
@Tag("slow")
class RollingUpgradeTest {
  private static final List<String> NAMES = List.of("n1", "n2", "n3");

  /** A version that exists only in tests. */
  private static final int NEXT = FormatVersion.LATEST + 1;

  @TempDir Path directory;

  @Test
  void theVersionIsRaisedOnceEveryNodeSupportsItAndNotBefore() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "")) {
      NAMES.forEach(name -> cluster.start(name));
      NAMES.forEach(
          name -> TestCluster.await(() -> cluster.status(name).ready(), name + " serves"));
      write(cluster, "n1", "a");

      // Upgrade one node at a time while the other nodes keep serving.
      for (String name : List.of("n3", "n1")) {
        cluster.stop(name);
        write(cluster, "n2", "while " + name + " is away");
        cluster.start(name, NEXT);
        TestCluster.await(() -> cluster.status(name).ready(), name + " serves again");
        write(cluster, name, "after " + name + " is back");
      }
      TestCluster.await(
          () -> {
            String leader = cluster.leader();
            return leader.equals("n2")
                || NAMES.stream()
                    .allMatch(
                        cluster.node(leader).services().status().announcedVersions()::containsKey);
          },
          "a leader that knows more has asked all");
      NAMES.forEach(name -> assertThat(cluster.replica(name).clusterVersion()).isEqualTo(1));

      cluster.stop("n2");
      cluster.start("n2", NEXT);
      for (String name : NAMES) {
        TestCluster.await(
            () -> cluster.replica(name).clusterVersion() == NEXT, name + " has the version raised");
      }
      TestCluster.await(() -> cluster.status("n1").ready(), "n1 serves");
      write(cluster, "n1", "after the upgrade");
    }
  }

  @Test
  void aNewClusterHasEveryFeatureAlthoughALearnerNeverStarts() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 2, 1, "")) {
      cluster.start("n1");
      assertThat(cluster.status("n1").revision()).isEqualTo(1);
      TestCluster.await(() -> cluster.status("n1").ready(), "n1 serves");
      byte[] key = {1};
      var put = cluster.send("n1", new Command.Put(key, key, Command.Condition.NONE, false));
      var grant = cluster.send("n1", new Command.GrantLease(7, 60_000));

      assertThat(((Outcome.Written) put.join()).result())
          .isInstanceOfSatisfying(
              Result.Applied.class, applied -> assertThat(applied.revision()).isEqualTo(2));
      assertThat(((Outcome.Written) grant.join()).result()).isInstanceOf(Result.LeaseGranted.class);
    }
  }

  @Test
  void aNodeThatIsTooOldForTheLogStopsServingAndReportsWhy() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "")) {
      NAMES.forEach(name -> cluster.start(name, NEXT));
      TestCluster.await(
          () ->
              NAMES.stream()
                  .allMatch(
                      name ->
                          cluster.status(name).ready()
                              && cluster.replica(name).clusterVersion() == NEXT),
          "all serve at the raised version");
      write(cluster, "n1", "a");
      cluster.stop("n3");
      cluster.start("n3");
      // A role that isn't up yet drops its messages.
      TestCluster.await(
          () -> !cluster.status("n3").live() && cluster.status("n3").isUp(Role.GATEWAY),
          "n3 stops its learner, and has a gateway");
      assertThat(cluster.status("n3").roles().get(Role.LEARNER).detail())
          .contains("format version " + NEXT + "; this program knows versions up to 1");
      assertThat(cluster.ask("n3", new Operation.StaleRead(new Query.Get(new byte[] {1}), 0)))
          .isInstanceOfSatisfying(
              Outcome.Refused.class,
              refused -> assertThat(refused.detail()).contains("has stopped permanently"));
      write(cluster, "n1", "b");

      cluster.stop("n3");
      cluster.start("n3", NEXT);
      TestCluster.await(() -> cluster.status("n3").ready(), "n3 serves with a new program");
      assertThat(cluster.get("n3", "b")).isEqualTo("value");
    }
  }

  private static void write(TestCluster cluster, String name, String key) {
    assertThat(cluster.put(name, key, "value")).isInstanceOf(Outcome.Written.class);
    assertThat(cluster.get(name, key)).isEqualTo("value");
  }
}
