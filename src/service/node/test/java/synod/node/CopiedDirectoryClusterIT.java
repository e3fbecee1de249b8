package synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.membership.MemberState;
import synod.model.request.Outcome;
import synod.node.advice.MemberAdvice;
import synod.storage.Directories;

class CopiedDirectoryClusterIT {
  private static final List<String> THREE = List.of("n1", "n2", "n3");

  @TempDir private Path directory;

  private static void restore(TestCluster cluster, String name, Path backup) throws Exception {
    TestCluster.delete(cluster.dataDirectory(name));
    Directories.copy(backup, cluster.dataDirectory(name));
  }

  private static void awaitReady(TestCluster cluster, List<String> names) {
    names.forEach(name -> TestCluster.await(() -> cluster.status(name).ready(), name + " serves"));
  }

  @Test
  void aRestoredDirectoryWaitsForTheMemberThatHoldsItsLostWrite() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "").startAll()) {
      cluster.stop("n2");
      cluster.stop("n3");
      Path backup = Directories.copy(cluster.dataDirectory("n3"), directory.resolve("backup"));
      cluster.start("n3");
      awaitReady(cluster, List.of("n1", "n3"));
      assertThat(cluster.put("n1", "paid", "yes")).isInstanceOf(Outcome.Written.class);
      cluster.stop("n1");
      cluster.stop("n3");
      restore(cluster, "n3", backup);

      cluster.start("n3");
      cluster.start("n2");

      TestCluster.await(() -> cluster.state("n2") == MemberState.Kind.VOTING, "n2 gives up on n1");
      assertThat(cluster.state("n3")).isEqualTo(MemberState.Kind.CHECKING);
      assertThat(MemberAdvice.problem(cluster.status("n3").membership()).orElseThrow())
          .contains("is a copy", "waits for n1.", "synod trust-copy");
      cluster.start("n1");
      awaitReady(cluster, THREE);
      assertThat(cluster.get("n3", "paid")).isEqualTo("yes");
    }
  }

  @Test
  void aStoppedClusterCanBeCopiedToNewDisks() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "").startAll()) {
      assertThat(cluster.put("n1", "paid", "yes")).isInstanceOf(Outcome.Written.class);
      Collection<String> originals = cluster.members("n1").voterDisks().values();
      for (String name : THREE) {
        cluster.stop(name);
        Path moved =
            Directories.copy(cluster.dataDirectory(name), directory.resolve(name + "-new"));
        restore(cluster, name, moved);
      }

      cluster.startAll();

      for (String name : THREE) {
        TestCluster.await(
            () -> !cluster.node(name).api().monitor().membership().durable().isCopy(),
            name + " confirms its files");
      }
      TestCluster.await(
          () -> Collections.disjoint(cluster.members("n3").voterDisks().values(), originals),
          "the originals lose their votes");
      awaitReady(cluster, THREE);
      cluster.stop("n1");
      assertThat(cluster.get("n3", "paid")).isEqualTo("yes");
    }
  }
}
