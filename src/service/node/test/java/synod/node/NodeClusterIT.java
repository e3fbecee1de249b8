package synod.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.ActorRef;
import akka.actor.ActorSelection;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import synod.membership.MemberState;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.internal.FeatureLevel;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.SessionId;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.node.admin.ReplicaDigest;
import synod.node.message.ProposerMessage;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.storage.DiskStorage;
import synod.store.log.BatchCodec;
import synod.store.log.SessionCommand;

/**
 * Tests that acknowledged writes survive all failures, using real nodes with real sockets and
 * disks.
 */
class NodeClusterIT {
  @TempDir Path directory;

  @Test
  void aStartWhoseActorsCannotBeSpawnedFailsAndReleasesTheDirectory() {
    try (TestCluster cluster = new TestCluster(directory, 1, "")) {
      Config broken = cluster.akkaConfig("n1").withoutPath("synod.loop-dispatcher");

      assertThat(
              CompletableFuture.supplyAsync(
                  () -> Node.start(cluster.config("n1"), broken, event -> {}, () -> false)))
          .failsWithin(TestCluster.TIMEOUT)
          .withThrowableThat()
          .withMessageContaining("loop-dispatcher");

      new DiskStorage(cluster.config("n1").storage()).close();
    }
  }

  @Test
  void damageThatATestHasNotDeclaredFailsIt() throws Exception {
    TestCluster cluster = new TestCluster(directory, 1, "").startAll();
    cluster.stop("n1");
    Files.writeString(cluster.dataDirectory("n1").resolve("state/CORRUPT"), "a bit has flipped");
    cluster.start("n1");

    assertThatThrownBy(cluster::close).hasMessageContaining("did not inject");
  }

  @Test
  void anyNodeServesAndAllReplicasHoldTheSameState() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "").startAll()) {
      assertApplied(cluster.put("n1", "a", "1"));
      assertApplied(cluster.put("n2", "b", "2"));
      assertApplied(cluster.put("n3", "a", "3"));

      assertThat(cluster.get("n1", "a")).isEqualTo("3");
      assertThat(cluster.get("n2", "a")).isEqualTo("3");
      assertThat(cluster.get("n3", "b")).isEqualTo("2");
      assertThat(cluster.get("n3", "c")).isNull();
      assertReplicasAgree(cluster, "n1", "n2", "n3");
    }
  }

  @Test
  void aLargeValueTravelsAsSafelyAsASmallOne() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "").startAll()) {
      String large = "x".repeat(1 << 20);
      assertApplied(cluster.put("n1", "large", large));
      assertApplied(cluster.put("n2", "large too", large));
      assertThat(cluster.get("n3", "large")).isEqualTo(large);
      assertReplicasAgree(cluster, "n1", "n2", "n3");
    }
  }

  @Test
  void aStoppedLeaderIsReplacedAndComesBack() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "").startAll()) {
      assertApplied(cluster.put("n1", "a", "before"));
      String leader = cluster.leader();

      cluster.kill(leader, Role.PROPOSER, Duration.ofSeconds(2));
      assertApplied(cluster.put("n1", "a", "after"));

      assertThat(cluster.get(leader, "a")).isEqualTo("after");
      TestCluster.await(() -> cluster.status(leader).isUp(Role.PROPOSER), "the proposer is back");
      assertReplicasAgree(cluster, "n1", "n2", "n3");
    }
  }

  @Test
  void aRestartedClusterHasKeptEverything() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "").startAll()) {
      assertApplied(cluster.put("n1", "a", "1"));
      for (String name : new String[] {"n1", "n2", "n3"}) {
        cluster.stop(name);
      }
      cluster.startAll();
      assertThat(cluster.get("n2", "a")).isEqualTo("1");
    }
  }

  /** Each of these commands would permanently stop every replica if it reached the log. */
  @Test
  void commandsThatNoReplicaCouldApplyNeverReachTheLog() throws Exception {
    SessionCommand raise =
        new SessionCommand(
            1, new SessionId(1, 0), 1, 0, new Command.RaiseVersion(FeatureLevel.LATEST + 1, 0));
    try (TestCluster cluster = new TestCluster(directory, 3, "").startAll()) {
      assertApplied(cluster.put("n1", "a", "before"));
      ActorSelection leader =
          Adapter.toClassic(TestFacts.actors(cluster.node(cluster.leader()).api()).system())
              .actorSelection("/user/" + Role.PROPOSER.label());
      for (byte[] commands :
          List.of(
              new byte[0],
              TestCluster.bytes("garbage"),
              BatchCodec.encode(7, "n1", List.of(raise)))) {
        leader.tell(
            new ProposerMessage.Paxos("n1", new Message.Submit(7, commands.length, commands)),
            ActorRef.noSender());
      }

      for (String name : List.of("n1", "n2", "n3")) {
        assertApplied(cluster.put(name, "a", "after"));
        assertThat(cluster.status(name).isUp(Role.LEARNER)).isTrue();
      }
    }
  }

  /** Simulates Akka's TLS connections, which sometimes never close. */
  @Test
  void aNodeEndsThoughItsActorSystemDoesNot() throws Exception {
    CountDownLatch released = new CountDownLatch(1);
    try (TestCluster cluster = new TestCluster(directory, 1, "").startAll()) {
      assertApplied(cluster.put("n1", "a", "1"));
      ActorSystem<?> system = TestFacts.actors(cluster.node("n1").api()).system();
      system.systemActorOf(
          Behaviors.receive(Object.class)
              .onSignal(
                  PostStop.class,
                  stopped -> {
                    released.await();
                    return Behaviors.same();
                  })
              .build(),
          "stubborn",
          DispatcherSelector.blocking());

      cluster.stop("n1");

      assertThat(system.getWhenTerminated().toCompletableFuture()).isNotDone();
      cluster.startAll();
      assertThat(cluster.get("n1", "a")).isEqualTo("1");
    } finally {
      released.countDown();
    }
  }

  @Test
  void aSingleNodeIsACluster() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, "").startAll()) {
      assertApplied(cluster.put("n1", "a", "1"));
      assertThat(cluster.get("n1", "a")).isEqualTo("1");
    }
  }

  @Test
  void aNodeThatOnlyLearnsServesReadsAndWrites() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 4, 1, "").startAll()) {
      assertApplied(cluster.put("n4", "a", "1"));
      assertThat(cluster.get("n4", "a")).isEqualTo("1");
      assertThat(cluster.get("n1", "a")).isEqualTo("1");
      assertReplicasAgree(cluster, "n1", "n4");
    }
  }

  @Test
  void withoutAutoJoinAnAcceptorReturnsWithItsOldDirectory() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "synod.auto-join = off").startAll()) {
      assertApplied(cluster.put("n1", "a", "1"));
      cluster.stop("n3");
      Path aside = directory.resolve("aside");
      Files.move(cluster.dataDirectory("n3"), aside);
      cluster.start("n3");
      TestCluster.await(
          () -> cluster.state("n3") == MemberState.Kind.CATCHING_UP,
          "n3 knows that it has lost its data");
      assertThat(cluster.status("n3").ready()).isFalse();
      assertApplied(cluster.put("n1", "a", "2"));

      cluster.stop("n3");
      TestCluster.delete(cluster.dataDirectory("n3"));
      Files.move(aside, cluster.dataDirectory("n3"));
      cluster.start("n3");
      TestCluster.await(() -> cluster.status("n3").ready(), "n3 is back with its old directory");
      assertThat(cluster.state("n3")).isEqualTo(MemberState.Kind.VOTING);
      cluster.stop("n2");
      assertApplied(cluster.put("n3", "a", "3"));
    }
  }

  @Test
  void anAcceptorThatLostItsDiskLearnsButDoesNotVoteWithoutAutoJoin() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "synod.auto-join = off").startAll()) {
      assertApplied(cluster.put("n1", "a", "1"));
      cluster.stop("n3");
      TestCluster.delete(cluster.dataDirectory("n3"));
      cluster.start("n3");

      TestCluster.await(
          () -> cluster.state("n3") == MemberState.Kind.CATCHING_UP,
          "n3 knows that it has forgotten");
      TestCluster.await(
          () ->
              cluster.status("n3").leadership().isHeard()
                  && cluster.status("n3").isUp(Role.GATEWAY),
          "n3 serves clients all the same");
      assertThat(cluster.get("n3", "a")).isEqualTo("1");

      cluster.stop("n2");
      Outcome alone =
          cluster.ask(
              "n1",
              new Request(
                  1,
                  new Operation.LinearizableRead(new Query.Get(TestCluster.bytes("a"))),
                  null,
                  1_000));
      assertThat(alone)
          .isInstanceOfSatisfying(
              Outcome.Refused.class,
              refused -> assertThat(refused.reason()).isEqualTo(Reason.UNAVAILABLE));
      cluster.start("n2");
      TestCluster.await(() -> cluster.status("n2").ready(), "n2 is back");
      TestCluster.await(() -> cluster.status("n3").leadership().isHeard(), "n3 serves again");
      assertApplied(cluster.put("n3", "a", "2"));
    }
  }

  @Test
  void anOlderCopyOfADiskIsNoticedAndVotesUnderANewId() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "").startAll()) {
      String disk = cluster.members("n1").voterDisks().get("n3");
      putBackAnOlderCopy(cluster, directory.resolve("latest"), () -> {});

      TestCluster.await(() -> cluster.status("n3").ready(), "n3 votes again");
      assertThat(cluster.members("n3").epoch()).as("only the copy needs an epoch").isOne();
      assertThat(cluster.members("n3").voterDisks().get("n3")).isNotEqualTo(disk);
      cluster.stop("n1");
      assertThat(cluster.get("n3", "a")).isEqualTo("2");
      assertApplied(cluster.put("n3", "a", "4"));
    }
  }

  /** Only n1 knows the write that the copy lacks, so n2 and n3 cannot know that they lose it. */
  @Test
  void aMemberWithWritesThatARolledBackQuorumHasLostKeepsThem() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "").startAll()) {
      cluster.stop("n2");
      putBackAnOlderCopy(cluster, directory.resolve("latest"), () -> cluster.stop("n1"));
      cluster.start("n2");
      TestCluster.await(
          () -> cluster.status("n2").ready() && cluster.status("n3").ready(), "n2 and n3 go on");
      assertApplied(cluster.put("n2", "a", "3"));

      cluster.start("n1");

      TestCluster.await(() -> cluster.state("n1") == MemberState.Kind.DIVERGED, "n1 stops serving");
      assertThat(cluster.node("n1").wantsRestart()).isFalse();
      assertThat(cluster.get("n3", "a")).isEqualTo("3");
    }
  }

  private interface Step {
    void run() throws Exception;
  }

  /**
   * Replaces n3's data directory with a copy that was made during an earlier stop.
   *
   * @param before runs before n3 starts with the copy
   */
  private static void putBackAnOlderCopy(TestCluster cluster, Path latest, Step before)
      throws Exception {
    Path data = cluster.dataDirectory("n3");
    Path copy = latest.resolveSibling("copy");
    assertApplied(cluster.put("n1", "a", "1"));
    cluster.stop("n3");
    TestCluster.copy(data, copy);
    cluster.start("n3");
    TestCluster.await(() -> cluster.status("n3").ready(), "n3 votes again");
    Outcome second = cluster.put("n1", "a", "2");
    assertApplied(second);
    long slot = ((Outcome.Written) second).slot();
    String disk = cluster.members("n1").voterDisks().get("n3");
    TestCluster.await(
        () ->
            cluster
                .node("n1")
                .api()
                .monitor()
                .membership()
                .reports()
                .get("n1")
                .observations()
                .disks()
                .stream()
                .anyMatch(seen -> seen.disk().equals(disk) && seen.slot() >= slot),
        "n1 has heard of the vote of n3");
    cluster.stop("n3");
    Files.move(data, latest);
    Files.move(copy, data);
    before.run();
    cluster.start("n3");
  }

  private static void assertApplied(Outcome outcome) {
    assertThat(outcome)
        .isInstanceOfSatisfying(
            Outcome.Written.class,
            written -> assertThat(written.result()).isInstanceOf(Result.Applied.class));
  }

  private static void assertReplicasAgree(TestCluster cluster, String... names) {
    List<ReplicaDigest> digests = new ArrayList<>();
    TestCluster.await(
        () -> {
          digests.clear();
          Stream.of(names).map(cluster::digest).forEach(digests::add);
          return digests.stream().map(ReplicaDigest::slot).distinct().count() == 1;
        },
        "all replicas have applied the same slots");
    for (ReplicaDigest digest : digests) {
      assertThat(digest.sha256()).isEqualTo(digests.get(0).sha256());
    }
  }
}
