package synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import synod.model.internal.Command;
import synod.model.internal.Result;
import synod.model.internal.Transaction;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.health.NodeMonitor;
import synod.node.state.LogTime;
import synod.paxos.Role;

/** Tests leases in a cluster that receives no client writes. */
class LeaseClusterIT {
  private static final long TTL = 2_000;

  @TempDir Path directory;

  @Test
  void leasedKeysExpireOnTimeWithoutWrites() throws Exception {
    // Also keep the nodes from writing the reports that they use to compare replicas.
    String quiet = "synod.compare-interval = 1 h";
    try (TestCluster cluster = new TestCluster(directory, 3, quiet).startAll()) {
      long before = System.nanoTime();
      assertThat(write(cluster, new Command.GrantLease(7, TTL)))
          .isEqualTo(new Result.LeaseGranted(7, TTL));
      byte[] key = TestCluster.bytes("a");
      Transaction.Step put = new Transaction.Put(key, key, 7, false);
      write(cluster, new Command.Transact(new Transaction(List.of(), List.of(put), List.of())));
      assertThat(cluster.get("n2", "a")).isEqualTo("a");

      TestCluster.await(() -> cluster.get("n2", "a") == null, "the key is deleted");
      long passed = (System.nanoTime() - before) / 1_000_000;
      assertThat(passed).isBetween(TTL, TTL + 3_000);
    }
  }

  @Test
  void logTimeAdvancesAsSoonAsTheLeadersGatewayRestarts() throws Exception {
    try (TestCluster cluster =
        new TestCluster(directory, 1, "synod.compare-interval = 1 h").startAll()) {
      write(cluster, new Command.GrantLease(7, TTL));
      // The log entry that becomes due while the gateway is down is lost.
      cluster.kill("n1", Role.GATEWAY, Duration.ofMillis(TTL + 500));
      TestCluster.await(() -> !cluster.status("n1").isUp(Role.GATEWAY), "the gateway is down");
      long slot = cluster.status("n1").appliedSlot();
      TestCluster.await(() -> cluster.status("n1").isUp(Role.GATEWAY), "the gateway is back");
      long back = System.nanoTime();

      TestCluster.await(() -> cluster.status("n1").appliedSlot() > slot, "an entry is added");

      assertThat(Duration.ofNanos(System.nanoTime() - back)).isLessThan(Duration.ofSeconds(3));
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"GATEWAY", "LEARNER"})
  void anIdleLeaseExpiresWhileARoleOfTheLeaderIsDown(Role role) throws Exception {
    try (TestCluster cluster =
        new TestCluster(directory, 3, "synod.compare-interval = 1 h").startAll()) {
      write(cluster, new Command.Tick());
      String leader = cluster.status("n1").leader().proposer();
      String other = leader.equals("n1") ? "n2" : "n1";
      cluster.kill(leader, role, Duration.ofMinutes(1));
      TestCluster.await(() -> !cluster.status(leader).isUp(role), "the role is down");
      long before = System.nanoTime();
      assertThat(cluster.ask(other, new Operation.Write(new Command.GrantLease(7, TTL))))
          .isInstanceOf(Outcome.Written.class);
      NodeMonitor monitor = cluster.node(other).api().monitor();
      TestCluster.await(() -> monitor.logTime().leases() == 1, "the lease exists");

      TestCluster.await(() -> monitor.logTime().leases() == 0, "the lease expires");

      long passed = (System.nanoTime() - before) / 1_000_000;
      assertThat(passed).isBetween(TTL, TTL + LogTime.COORDINATOR_TIMEOUT.toMillis() + 3_000);
    }
  }

  private static Result write(TestCluster cluster, Command command) {
    return ((Outcome.Written) cluster.ask("n1", new Operation.Write(command))).result();
  }
}
