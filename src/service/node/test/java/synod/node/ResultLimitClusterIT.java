package synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Collections;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.internal.KvLimits;
import synod.model.internal.Result;
import synod.model.internal.SessionId;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.node.health.NodeMonitor;

/** Tests that the quota bounds the results that sessions store, without stopping any client. */
class ResultLimitClusterIT {
  private static final int QUOTA = 3 << 20;

  /** A command whose result has 7 KB. */
  private static final Command LARGE =
      new Command.RenewLeases(Collections.nCopies(KvLimits.MAX_RENEWALS, 1L));

  private static final Command SMALL =
      new Command.Delete(TestCluster.bytes("k"), Command.Condition.NONE, false);

  private TestCluster cluster;
  private NodeMonitor monitor;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    cluster = new TestCluster(directory, 1, "synod.storage.quota = " + QUOTA).startAll();
    monitor = cluster.node("n1").api().monitor();
    TestCluster.await(() -> monitor.admission().resultLimit() == QUOTA, "the node knows the limit");
    result(cluster.send("n1", new Command.GrantLease(1, KvLimits.MAX_LEASE_TTL_MILLIS)).join());
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aboveTheQuotaWritesMustAcknowledgeResultsUntilTheSessionThatKeepsThemIsClosed() {
    SessionId keeper = open();
    int refusedAt = 1;
    while (send(keeper, refusedAt, 0, LARGE) instanceof Outcome.Written) {
      refusedAt++;
      assertThat(monitor.replica().resultBytes()).isLessThan(QUOTA + 32_000);
    }
    assertThat(monitor.replica().resultBytes()).isGreaterThan(QUOTA);
    assertMustAcknowledge(send(keeper, refusedAt, 0, LARGE), refusedAt - 1);

    SessionId other = open();
    assertThat(result(cluster.put("n1", "k", "v"))).isInstanceOf(Result.Applied.class);
    Result deleted = result(send(other, 64, 0, SMALL));
    assertThat(deleted).isInstanceOf(Result.Applied.class);
    assertThat(result(send(other, 64, 0, SMALL))).as("a retry").isEqualTo(deleted);
    assertMustAcknowledge(send(other, 65, 0, SMALL), 1);
    assertMustAcknowledge(send(other, 66, 64, LARGE), 65);
    assertThat(result(send(other, 66, 65, LARGE))).isInstanceOf(Result.LeasesRenewed.class);
    assertThat(monitor.exceedsQuota()).isFalse();

    result(send(keeper, refusedAt, 0, new Command.CloseSession()));
    TestCluster.await(
        () -> monitor.replica().resultBytes() < 32_000, "the idle node deletes the results");
    assertThat(result(send(other, 65 + KvLimits.SESSION_WINDOW, 65, LARGE)))
        .isInstanceOf(Result.LeasesRenewed.class);
  }

  private static void assertMustAcknowledge(Outcome outcome, long upTo) {
    assertThat(outcome)
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused -> {
              assertThat(refused.reason()).isEqualTo(Reason.OVERLOADED);
              assertThat(refused.detail())
                  .contains(
                      "3 MiB", "writes up to " + upTo + " ", "synod sessions --close SESSION");
            });
  }

  private SessionId open() {
    Outcome opened = cluster.send("n1", new Command.OpenSession(600_000, "client")).join();
    return ((Result.SessionOpened) result(opened)).session();
  }

  private Outcome send(SessionId session, long sequence, long acknowledged, Command command) {
    Request.Stamp stamp = new Request.Stamp(session, sequence, acknowledged);
    return cluster.ask("n1", new Request(1, new Operation.Write(command), stamp, 30_000));
  }

  private static Result result(Outcome outcome) {
    assertThat(outcome).isInstanceOf(Outcome.Written.class);
    return ((Outcome.Written) outcome).result();
  }
}
