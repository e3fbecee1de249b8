package synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.SessionId;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.node.admin.ReplicaDigest;
import synod.node.config.NodeConfig;
import synod.storage.Restore;
import synod.storage.backup.BackupFile;
import synod.storage.backup.TestBackups;
import synod.store.ReadView;
import synod.store.Renumbering.Revisions;

/**
 * Tests how a cluster restored from a backup handles the session ids and revisions of the original
 * cluster.
 */
class RestoredClusterIT {
  private static final List<String> NAMES = List.of("n1", "n2", "n3");

  @TempDir Path directory;

  @Test
  void sessionsAndRevisionsOfTheOldClusterAreNotConfusedWithNewOnes() throws Exception {
    Path file = directory.resolve("backup");
    Request.Stamp lateSession;
    long lateRevision;
    try (TestCluster old =
        new TestCluster(Files.createDirectory(directory.resolve("old")), 1, "")) {
      old.startAll();
      old.put("n1", "lock", "nobody");
      assertThat(old.change("n1", old.members("n1").nodes()).members().epoch()).isOne();
      Files.write(file, backup(old.node("n1").api()));
      lateSession = new Request.Stamp(open(old, "n1"), 1, 0);
      lateRevision = applied(old.put("n1", "lock", "old"));
    }

    try (TestCluster restored =
        new TestCluster(Files.createDirectory(directory.resolve("new")), 3, "")) {
      for (String name : NAMES) {
        NodeConfig node = restored.config(name);
        Restore.into(node.storage(), BackupFile.verify(file), Revisions.RAISE);
      }
      restored.startAll();
      assertThat(restored.members("n1").epoch()).as("the old members are not restored").isZero();

      long revision = applied(restored.put("n2", "lock", "new"));
      assertThat(revision).isGreaterThan(lateRevision + 1_000_000_000);
      assertThat(open(restored, "n1")).isGreaterThan(lateSession.session());
      Operation late = write("mine", Command.Condition.NONE);
      assertThat(((Outcome.Written) restored.ask("n1", new Request(1, late, lateSession, 5_000))))
          .extracting(Outcome.Written::result)
          .isEqualTo(new Result.SessionExpired());
      Operation overwrite = write("old", new Command.Condition.ModRevision(lateRevision));
      assertThat(((Outcome.Written) restored.ask("n3", overwrite)).result())
          .isEqualTo(new Result.ConditionFailed(revision));
      for (String name : NAMES) {
        Query get = new Query.Get(TestCluster.bytes("lock"));
        assertThat(restored.ask(name, new Operation.StaleRead(get, lateRevision)))
            .isInstanceOfSatisfying(
                Outcome.Refused.class,
                refused -> assertThat(refused.reason()).isEqualTo(Reason.INVALID));
        assertThat(restored.ask(name, new Operation.StaleRead(get, revision)))
            .isInstanceOf(Outcome.Answered.class);
        TestCluster.await(() -> isLike(restored, "n1", name), name + " holds what n1 holds");
      }
    }
  }

  /** The replicas may briefly be at different slots. */
  private static boolean isLike(TestCluster cluster, String one, String other) {
    ReplicaDigest first = cluster.digest(one);
    ReplicaDigest second = cluster.digest(other);
    if (first.slot() == second.slot()) {
      assertThat(second.sha256()).isEqualTo(first.sha256());
    }
    return first.slot() == second.slot();
  }

  private static Operation write(String value, Command.Condition condition) {
    return new Operation.Write(
        new Command.Put(TestCluster.bytes("lock"), TestCluster.bytes(value), condition, false));
  }

  private static SessionId open(TestCluster cluster, String name) {
    Outcome outcome = cluster.ask(name, new Operation.Write(new Command.OpenSession(60_000)));
    return ((Result.SessionOpened) ((Outcome.Written) outcome).result()).session();
  }

  private static long applied(Outcome outcome) {
    return ((Result.Applied) ((Outcome.Written) outcome).result()).revision();
  }

  private static byte[] backup(NodeApi node) {
    try (ReadView view = node.views().pin()) {
      return TestBackups.of(view);
    }
  }
}
