package synod.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.model.KeyRange;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.internal.Result;
import synod.model.internal.Transaction;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.config.HeapBudget;
import synod.node.health.NodeMonitor;
import synod.paxos.Role;

class AdmissionClusterIT {
  private static final String LONG = "k".repeat(24_900);

  @TempDir Path directory;

  /** Stores the given number of megabytes of keys. */
  private static void fillIndex(TestCluster cluster, int megabytes) {
    for (int i = 0; i < megabytes; i++) {
      List<Transaction.Step> puts = new ArrayList<>();
      for (int j = 0; j < 40; j++) {
        puts.add(put(i + "/" + j + LONG));
      }
      assertThat(cluster.ask("n1", transaction(puts))).isInstanceOf(Outcome.Written.class);
    }
  }

  private static void awaitFullIndex(TestCluster cluster) {
    TestCluster.await(
        () ->
            cluster.put("n1", "new" + System.nanoTime(), "") instanceof Outcome.Refused refused
                && refused.reason() == Reason.QUOTA_EXCEEDED,
        "new keys are refused");
  }

  private static Transaction.Put put(String key) {
    return new Transaction.Put(key.getBytes(UTF_8), new byte[0], 0, false);
  }

  private static Operation transaction(List<Transaction.Step> steps) {
    return new Operation.Write(new Command.Transact(new Transaction(List.of(), steps, List.of())));
  }

  @Test
  void aSmallHeapRefusesNewLongKeysAndKeepsTheExistingOnesWritable() throws Exception {
    String longest = "k".repeat(32 << 10);
    String existing = "e".repeat(1_000_000);
    try (TestCluster cluster = new TestCluster(directory, 1, "").startAll()) {
      assertThat(cluster.put("n1", existing, "")).isInstanceOf(Outcome.Written.class);
      cluster.stop("n1");
      cluster.configure("n1", "synod.limits.heap = 184 MiB");
      cluster.startAll();
      assertThat(cluster.put("n1", longest, "")).isInstanceOf(Outcome.Written.class);
      assertThat(cluster.put("n1", existing, "new")).isInstanceOf(Outcome.Written.class);

      Transaction inner = new Transaction(List.of(), List.of(), List.of(put(longest + "k")));
      Operation nested =
          transaction(List.of(put(existing), new Transaction.NestedTransaction(inner)));
      assertThat(List.of(cluster.put("n1", longest + "k", ""), cluster.ask("n1", nested)))
          .containsOnly(
              new Outcome.Refused(
                  Reason.INVALID,
                  "the key has 32769 bytes; at most 32768 are allowed. Use a shorter key, or raise"
                      + " the limit on n1: the heap has 184 MiB and needs 256 MiB; give the node"
                      + " more memory, or set SYNOD_JAVA_OPTS=-Xmx256m (for an embedded replica,"
                      + " raise synod.limits.heap)"));
    }
  }

  @Test
  void aFullIndexRefusesOnlyNewKeysAndRecoversAfterADelete() throws Exception {
    // With this heap limit, the key index is full at 6.3 MiB.
    try (TestCluster cluster =
        new TestCluster(directory, 1, "synod.limits.heap = 64 MiB").startAll()) {
      fillIndex(cluster, 7);
      awaitFullIndex(cluster);
      assertThat(((Outcome.Refused) cluster.put("n1", "new", "")).detail())
          .contains("its limit of 6 MiB", "on n1", "SYNOD_JAVA_OPTS=-Xmx192m");
      assertThat(cluster.put("n1", "0/0" + LONG, "overwritten"))
          .isInstanceOf(Outcome.Written.class);

      assertThat(
              cluster.ask("n1", transaction(List.of(new Transaction.Delete(KeyRange.ALL, false)))))
          .isInstanceOf(Outcome.Written.class);

      TestCluster.await(
          () -> cluster.put("n1", "new", "") instanceof Outcome.Written, "new keys are accepted");
    }
  }

  @Test
  void replicasApplyWhatAnotherNodeAdmitsUpToTheSmallestHeap() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 2, "")) {
      cluster.configure("n1", "synod.limits { max-request-bytes = 10 MiB, max-txn-ops = 1000 }");
      cluster.configure("n2", "synod.limits.heap = 512 MiB");
      cluster.startAll();
      String large = "v".repeat(4_000_000);
      Transaction.Step delete = new Transaction.Delete(KeyRange.of(new byte[1]), false);
      Operation many = transaction(Collections.nCopies(1_000, delete));

      assertThat(cluster.put("n2", "k", large)).isInstanceOf(Outcome.Refused.class);
      assertThat(cluster.ask("n2", many)).isInstanceOf(Outcome.Refused.class);
      assertThat(cluster.put("n1", "k", large)).isInstanceOf(Outcome.Written.class);
      assertThat(cluster.ask("n1", many)).isInstanceOf(Outcome.Written.class);
      TestCluster.await(() -> cluster.status("n2").revision() == 2, "n2 has applied the put");

      NodeMonitor n1 = cluster.node("n1").api().monitor();
      TestCluster.await(
          () -> n1.admission().heaps().smallest().member().equals("n2"), "n1 knows the heap of n2");
      assertThat(cluster.put("n1", "k", large + large)).isInstanceOf(Outcome.Refused.class);
    }
  }

  @Test
  void aNodeWhoseStoredKeysDoNotFitNamesTheHeapThatItNeeds() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, "").startAll()) {
      fillIndex(cluster, 12);
      cluster.stop("n1");
      cluster.configure("n1", "synod.limits.heap = 64 MiB");
      cluster.start("n1");

      TestCluster.await(
          () ->
              cluster
                  .status("n1")
                  .roles()
                  .get(Role.LEARNER)
                  .detail()
                  .contains("the heap has 64 MiB and needs 192 MiB"),
          "the learner reports the heap");
    }
  }

  @Test
  void aShareOfTheHeapOpensStoredKeysThatExceedIt() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, "").startAll()) {
      fillIndex(cluster, (int) (HeapBudget.loadableIndex(HeapBudget.MINIMUM_HEAP) >> 20) + 3);
      cluster.stop("n1");
      cluster.configure("n1", "synod.limits.heap = 1%");
      cluster.startAll();
      awaitFullIndex(cluster);

      assertThat(cluster.put("n1", "0/0" + LONG, "new")).isInstanceOf(Outcome.Written.class);
    }
  }

  @Test
  void aClientGetsASessionToDeleteKeysFromAnIndexThatExceedsItsBudget() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, "").startAll()) {
      fillIndex(cluster, 8);
      cluster.stop("n1");
      // With this heap limit, the budget is 7.0 MiB.
      cluster.configure("n1", "synod.limits.heap = 64 MiB");
      cluster.startAll();
      awaitFullIndex(cluster);

      assertThat(openSession(cluster, "client").join())
          .isInstanceOfSatisfying(
              Outcome.Written.class,
              written -> assertThat(written.result()).isInstanceOf(Result.SessionOpened.class));
    }
  }

  @Test
  void sessionsCountAsHeapAndAreRefusedBeforeTheIndexIsTooLargeForARestart() throws Exception {
    // With this heap limit, a node starts with an index of up to 10.4 MiB.
    try (TestCluster cluster =
        new TestCluster(directory, 1, "synod.limits.heap = 64 MiB").startAll()) {
      fillIndex(cluster, 6);
      for (int round = 0; round < 25; round++) {
        String client = "client" + round;
        Stream.generate(() -> openSession(cluster, client))
            .limit(350)
            .toList()
            .forEach(CompletableFuture::join);
      }
      assertThat(openSession(cluster, "client").join())
          .isInstanceOfSatisfying(
              Outcome.Refused.class,
              refused -> {
                assertThat(refused.reason()).isEqualTo(Reason.QUOTA_EXCEEDED);
                assertThat(refused.detail()).contains("revoke leases", "close sessions");
              });

      cluster.stop("n1");
      cluster.startAll();
      assertThat(
              cluster.ask("n1", transaction(List.of(new Transaction.Delete(KeyRange.ALL, false)))))
          .isInstanceOf(Outcome.Written.class);
    }
  }

  private static CompletableFuture<Outcome> openSession(TestCluster cluster, String client) {
    return cluster.send("n1", new Command.OpenSession(600_000, client));
  }
}
