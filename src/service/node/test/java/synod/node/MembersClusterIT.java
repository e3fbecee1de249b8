package synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.PoisonPill;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.AskPattern;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.membership.ChangeRequest;
import synod.membership.ChangeResult;
import synod.membership.Member;
import synod.membership.MemberState;
import synod.membership.Members;
import synod.membership.PollResult;
import synod.model.internal.Result;
import synod.model.request.Outcome;
import synod.node.advice.MemberAdvice;
import synod.node.health.NodeEvent;
import synod.node.message.LearnerMessage;
import synod.node.message.MembershipMessage;
import synod.paxos.PaxosSettings;
import synod.paxos.ProtocolEvent;
import synod.paxos.Role;
import synod.testsupport.Background;

/** Tests that the members of a real cluster can be replaced while the cluster stays available. */
class MembersClusterIT {
  @TempDir Path directory;

  @Test
  void aNewMachineReplacesAFailedAcceptor() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "").startAll()) {
      put(cluster, "n1", "before");
      cluster.stop("n3");
      Member n4 = TestCluster.newNode("n4");

      List<Member> nodes = new ArrayList<>(cluster.members("n1").nodes());
      nodes.add(asLearner(n4));
      // The other nodes keep serving during the change.
      AtomicBoolean isChanged = new AtomicBoolean();
      CompletableFuture<Void> writer =
          Background.run(
              () -> {
                while (!isChanged.get()) {
                  put(cluster, "n2", "meanwhile");
                }
              });
      assertDone(cluster.change("n1", nodes));
      isChanged.set(true);
      writer.get(10, TimeUnit.SECONDS);
      // Until the new epoch has a leader, the machines that a change removes are still needed.
      assertThat(cluster.status("n1").leader().epoch()).as("a leader of epoch 1").isEqualTo(1);
      long written = cluster.status("n2").appliedSlot();
      cluster.join(n4, cluster.members("n1"));
      TestCluster.await(() -> cluster.status("n4").appliedSlot() >= written, "n4 has caught up");

      nodes = nodes.stream().filter(node -> !node.name().equals("n3")).toList();
      nodes = nodes.stream().map(node -> node.name().equals("n4") ? n4 : node).toList();
      assertDone(cluster.change("n2", nodes));
      put(cluster, "n4", "replaced");

      // Now n2 and n4 form the quorum, and n4 has the data that was written before it joined.
      cluster.stop("n1");
      put(cluster, "n2", "after");
      assertThat(cluster.get("n4", "a")).isEqualTo("after");

      // The removed node learns of its removal, and refuses requests.
      cluster.start("n3");
      TestCluster.await(() -> cluster.state("n3") == MemberState.Kind.REMOVED, "n3 is out");
      assertThat(cluster.status("n3").ready()).isFalse();
      // The removed node can no longer serve reads, but must still report its status to the
      // operator.
      TestCluster.await(
          () -> cluster.node("n3").api().monitor().access().isKnown(), "n3 knows of no users");

      // The node that receives the request may be the node that is removed.
      assertDone(cluster.change("n2", List.of(n4)));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"n1", "n2"})
  void aNodeConfirmsTheChangeOfItsOwnAddress(String name) throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "").startAll()) {
      put(cluster, name, "before");
      Member moved = TestCluster.newNode(name);
      List<Member> nodes = new ArrayList<>(cluster.members(name).nodes());
      nodes.replaceAll(node -> node.name().equals(name) ? moved : node);

      assertDone(cluster.change(name, nodes));

      assertThat(cluster.members(name).nodes()).contains(moved);
      put(cluster, "n3", "after");
    }
  }

  @Test
  void anOperatorReturnsTheVoteToANodeThatLostItsDisk() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 3, "synod.auto-join = off").startAll()) {
      put(cluster, "n1", "before");
      cluster.stop("n3");
      TestCluster.delete(cluster.dataDirectory("n3"));
      cluster.start("n3");
      TestCluster.await(
          () -> cluster.state("n3") == MemberState.Kind.CATCHING_UP, "n3 has no vote");
      TestCluster.await(
          () ->
              MemberAdvice.problem(cluster.status("n3").membership())
                  .orElse("")
                  .contains("member replace n3"),
          "n3 names the command");
      TestCluster.await(() -> cluster.status("n3").isUp(Role.GATEWAY), "n3 serves clients");
      assertThat(cluster.get("n3", "a")).isEqualTo("before");
      assertThat(cluster.status("n3").ready()).isFalse();
      TestCluster.await(
          () -> cluster.health("n1").members().get(2).hasLostDisk(), "n1 misses the disk of n3");

      Members members = cluster.members("n1");
      Map<String, String> disks =
          Map.of("n3", poll(cluster.node("n1").api()).join().reports().get("n3").disk());
      assertDone(
          cluster.change(
              "n1",
              new ChangeRequest(
                  members.epoch(), members.nodes(), 0, 0, disks, Set.of(), TestCluster.TIMEOUT)));
      TestCluster.await(() -> cluster.state("n3") == MemberState.Kind.VOTING, "n3 votes");
      cluster.stop("n1");
      put(cluster, "n3", "after");

      // n3 also remains a member after a restart with the admitted disk.
      cluster.stop("n3");
      cluster.start("n3");
      put(cluster, "n2", "at last");
    }
  }

  @Test
  void aNewNodeFindsASnapshotOfTheSlotThatAddedIt() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, "").startAll()) {
      NodeApi nodeApi = cluster.node("n1").api();
      Queue<Long> taken = new ConcurrentLinkedQueue<>();
      nodeApi
          .monitor()
          .events()
          .listen(
              event -> {
                if (event instanceof NodeEvent.Protocol step
                    && step.event() instanceof ProtocolEvent.SnapshotTaken snapshot) {
                  taken.add(snapshot.slot());
                }
              });
      List<Member> nodes = new ArrayList<>(cluster.members("n1").nodes());

      // No snapshot is needed while the log is untrimmed, or for a change that adds no node.
      nodes.add(asLearner(TestCluster.newNode("n2")));
      assertDone(cluster.change("n1", nodes));
      for (int slot = 0; slot <= PaxosSettings.CAUGHT_UP_SLOTS; slot++) {
        put(cluster, "n1", "before");
      }
      TestFacts.actors(nodeApi).learner().tell(new LearnerMessage.ReclaimSpace(null));
      TestCluster.await(() -> !taken.isEmpty(), "the log is trimmed");
      assertDone(cluster.change("n1", nodes));

      nodes.add(asLearner(TestCluster.newNode("n3")));
      assertDone(cluster.change("n1", nodes));
      long added = cluster.members("n1").firstSlot() - 1;
      TestCluster.await(() -> taken.contains(added), "a snapshot of slot " + added);
      assertThat(taken).hasSize(2);
    }
  }

  @Test
  void concurrentRequestsForTheMembersShareOnePoll() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 2, 1, "").startAll()) {
      // n2 stays connected but does not answer, so that all requests arrive during one poll.
      Adapter.toClassic(TestFacts.actors(cluster.node("n2").api()).membership())
          .tell(PoisonPill.getInstance(), null);
      NodeApi nodeApi = cluster.node("n1").api();
      List<CompletableFuture<PollResult>> answers =
          Stream.generate(() -> poll(nodeApi)).limit(10).toList();

      assertThat(answers.stream().map(CompletableFuture::join))
          .allMatch(seen -> seen.reports().get("n1").poll() == 1)
          .allMatch(seen -> seen.reports().keySet().equals(Set.of("n1")));
      assertThat(poll(nodeApi).join().reports().get("n1").poll()).isEqualTo(2);
    }
  }

  @Test
  void theMembersCanBeChangedAfterAkkaHasQuarantinedANode() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 2, TestCluster.AKKA).startAll()) {
      cluster.quarantine("n1", "n2");

      assertDone(cluster.change("n1", cluster.members("n1").nodes()));
    }
  }

  private static CompletableFuture<PollResult> poll(NodeApi nodeApi) {
    return AskPattern.<MembershipMessage, PollResult>ask(
            TestFacts.actors(nodeApi).membership(),
            MembershipMessage.Poll::new,
            Duration.ofSeconds(20),
            TestFacts.actors(nodeApi).system().scheduler())
        .toCompletableFuture();
  }

  private static Member asLearner(Member node) {
    return new Member(
        node.name(),
        node.host(),
        node.peerPort(),
        node.clientPort(),
        Set.of(Role.LEARNER, Role.GATEWAY));
  }

  private static void assertDone(ChangeResult changed) {
    assertThat(changed.reason()).isEmpty();
    assertThat(changed.status()).isEqualTo(ChangeResult.Status.DONE);
  }

  private static void put(TestCluster cluster, String node, String value) {
    assertThat(cluster.put(node, "a", value))
        .isInstanceOfSatisfying(
            Outcome.Written.class,
            written -> assertThat(written.result()).isInstanceOf(Result.Applied.class));
  }
}
