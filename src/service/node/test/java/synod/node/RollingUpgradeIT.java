package synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.model.internal.FeatureLevel;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.Finalization.Status;
import synod.node.admin.NodeAdmin;
import synod.paxos.Role;

/** Tests raising the level, which {@code scripts/dev/upgrade} cannot do while there is only one. */
class RollingUpgradeIT {
  private static final List<String> NAMES = List.of("n1", "n2", "n3");

  /** A version that exists only in tests. */
  private static final int NEXT = FeatureLevel.LATEST + 1;

  @TempDir Path directory;

  @Test
  void anUpgradeCanBeRolledBackUntilItIsFinalized() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "")) {
      cluster.start("n1", NEXT);
      cluster.start("n2", NEXT);
      cluster.start("n3", NEXT);
      awaitDue(cluster);
      write(cluster, "n1", "a");

      cluster.stop("n3");
      assertThat(finish(cluster).problem()).contains("the voter n3 does not answer");
      cluster.start("n3");
      TestCluster.await(() -> cluster.status("n3").ready(), "n3 serves after the rollback");
      write(cluster, "n3", "b");
      assertThat(finish(cluster).problem())
          .contains(
              "the voter n3 supports feature level " + FeatureLevel.LATEST + ", but not " + NEXT);

      cluster.stop("n3");
      cluster.start("n3", NEXT);
      awaitDue(cluster);
      NAMES.forEach(name -> assertThat(cluster.replica(name).clusterVersion()).isOne());
      assertThat(finish(cluster)).isEqualTo(new Finalization(Status.RAISED, NEXT, ""));
      TestCluster.await(
          () -> NAMES.stream().allMatch(name -> cluster.replica(name).clusterVersion() == NEXT),
          "all have the raised level");
      assertThat(finish(cluster)).isEqualTo(new Finalization(Status.UNCHANGED, NEXT, ""));

      cluster.stop("n3");
      cluster.start("n3");
      // A role that isn't up yet drops its messages.
      TestCluster.await(
          () -> !cluster.status("n3").live() && cluster.status("n3").isUp(Role.GATEWAY),
          "n3 stops its learner, and has a gateway");
      assertThat(cluster.status("n3").roles().get(Role.LEARNER).detail())
          .contains(
              "feature level " + NEXT + "; this program knows levels up to " + FeatureLevel.LATEST);
      assertThat(cluster.ask("n3", new Operation.StaleRead(new Query.Get(new byte[] {1}), 0)))
          .isInstanceOfSatisfying(
              Outcome.Refused.class,
              refused -> assertThat(refused.detail()).contains("has stopped permanently"));
      write(cluster, "n1", "c");

      cluster.stop("n3");
      cluster.start("n3", NEXT);
      TestCluster.await(() -> cluster.status("n3").ready(), "n3 serves with a new program");
      assertThat(cluster.get("n3", "c")).isEqualTo("value");
    }
  }

  private static void awaitDue(TestCluster cluster) {
    NAMES.forEach(name -> TestCluster.await(() -> cluster.status(name).ready(), name + " serves"));
    TestCluster.await(
        () ->
            cluster.health("n1").findings().isEmpty() && !cluster.health("n1").notices().isEmpty(),
        "finalizing is due");
  }

  @Test
  void aPollWithoutAnAnswerIsExplained() {
    try (TestCluster cluster = new TestCluster(directory, 1, "").startAll()) {
      NodeApi real = cluster.node("n1").api();
      NodeAdmin silent =
          (NodeAdmin)
              Proxy.newProxyInstance(
                  NodeAdmin.class.getClassLoader(),
                  new Class<?>[] {NodeAdmin.class},
                  (proxy, method, arguments) ->
                      CompletableFuture.failedFuture(new TimeoutException()));
      NodeApi api =
          new NodeApi(
              real.config(), real.requests(), real.views(), real.monitor(), silent, real.threads());

      Finalization done = Finalization.run(api, TestCluster.TIMEOUT).toCompletableFuture().join();

      assertThat(done.status()).isEqualTo(Status.UNAVAILABLE);
      assertThat(done.problem()).contains("ask another node").doesNotContain("Exception");
    }
  }

  private static Finalization finish(TestCluster cluster) {
    return Finalization.run(cluster.node("n1").api(), Duration.ofSeconds(30))
        .toCompletableFuture()
        .join();
  }

  private static void write(TestCluster cluster, String name, String key) {
    assertThat(cluster.put(name, key, "value")).isInstanceOf(Outcome.Written.class);
    assertThat(cluster.get(name, key)).isEqualTo("value");
  }
}
