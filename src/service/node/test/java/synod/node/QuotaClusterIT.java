package synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.request.Operation;
import synod.model.request.Outcome;

/**
 * Tests that all nodes refuse puts but serve other requests while any node exceeds its disk quota.
 */
class QuotaClusterIT {
  @TempDir private Path directory;

  /** Deletes alone must trigger compaction. */
  @Test
  void putsAreRefusedAtAllNodesAndAcceptedAgainAfterDeletesAlone() throws Exception {
    String value = "v".repeat(1_000_000);
    try (TestCluster cluster = new TestCluster(directory, 3, "")) {
      cluster.configure("n2", "synod.storage.quota = 40 MiB");
      cluster.startAll();
      int written = 0;
      while (cluster.put("n1", "k" + written, value) instanceof Outcome.Written) {
        written++;
        assertThat(written).as("puts without a refusal").isLessThan(300);
      }
      for (String name : new String[] {"n1", "n2", "n3"}) {
        TestCluster.await(() -> isRefused(cluster, name), name + " refuses puts");
      }
      assertThat(((Outcome.Refused) cluster.put("n1", "b", "2")).detail())
          .contains("the disk quota of n2 is used up");
      assertThat(cluster.get("n1", "k0")).isEqualTo(value);
      TestCluster.await(() -> cluster.status("n1").ready(), "n1 serves what isn't a put");
      for (int i = 0; i <= written; i++) {
        assertThat(cluster.ask("n2", new Operation.Write(delete("k" + i))))
            .isInstanceOf(Outcome.Written.class);
      }

      long deadline = System.nanoTime() + Duration.ofSeconds(90).toNanos();
      while (!(cluster.put("n3", "small", "x") instanceof Outcome.Written)) {
        assertThat(System.nanoTime()).as("puts come back").isLessThan(deadline);
        LockSupport.parkNanos(50_000_000);
      }
      assertThat(cluster.get("n1", "small")).isEqualTo("x");
      assertThat(cluster.get("n1", "k0")).isNull();
    }
  }

  private static boolean isRefused(TestCluster cluster, String name) {
    return cluster.put(name, "b", "1") instanceof Outcome.Refused refused
        && refused.reason() == Reason.QUOTA_EXCEEDED;
  }

  private static Command.Delete delete(String key) {
    return new Command.Delete(TestCluster.bytes(key), Command.Condition.NONE, false);
  }
}
