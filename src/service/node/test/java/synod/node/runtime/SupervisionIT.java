package synod.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.javadsl.AskPattern;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import synod.node.NodeApi;
import synod.node.Synod;
import synod.node.TestCluster;
import synod.node.TestFacts;
import synod.node.admin.LeaderTransfer;
import synod.node.config.NodeConfig;
import synod.node.message.ChaosMessage;
import synod.node.message.LeaderTransferMessage;
import synod.node.message.MembershipMessage;
import synod.node.state.RoleState;
import synod.paxos.Role;

/** Sends each actor of a real node a message that makes the actor fail. */
@Timeout(60)
class SupervisionIT {
  @TempDir private Path directory;

  @Test
  void anExceptionDoesNotStopAnAuxiliaryActor() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, "").startAll()) {
      NodeApi node = cluster.node("n1").api();

      TestFacts.actors(node)
          .leadership()
          .tell(move("nobody", TestFacts.actors(node).system().ignoreRef()));
      LeaderTransfer moved =
          ask(
              node,
              TestFacts.actors(node).leadership(),
              (ActorRef<LeaderTransfer> to) -> move("n1", to));
      assertThat(moved.result()).isEqualTo(LeaderTransfer.Result.LED_ALREADY);

      TestFacts.actors(node)
          .chaos()
          .tell(new ChaosMessage.Kill(null, null, TestFacts.actors(node).system().ignoreRef()));
      NodeConfig.Chaos schedule =
          ask(node, TestFacts.actors(node).chaos(), ChaosMessage.Describe::new);
      assertThat(schedule.roles()).isEmpty();
    }
  }

  @Test
  void anExceptionInTheMembershipActorStopsTheNode() {
    try (TestCluster cluster = new TestCluster(directory, 1, "")) {
      Synod node = cluster.startSynod("n1");
      assertThat(node.awaitReady()).isTrue();

      TestFacts.actors(node.api()).membership().tell(new MembershipMessage.Reported(null, null));

      TestCluster.await(node::hasEnded, "the node stops");
    }
  }

  @Test
  void aViolatedInvariantStopsTheNode() {
    try (TestCluster cluster = new TestCluster(directory, 1, "")) {
      Synod node = cluster.startSynod("n1");
      assertThat(node.awaitReady()).isTrue();

      TestFacts.chooseTwoValues(node.api());

      TestCluster.await(node::hasEnded, "the node stops");
      assertThat(node.whyFailed())
          .contains("an invariant was violated: two values chosen at slot 1000");
      assertThat(node.api().monitor().summary().role(Role.ACCEPTOR).state())
          .as("the acceptor has stopped before the shutdown")
          .isEqualTo(RoleState.FAILED);
    }
  }

  private static LeaderTransferMessage move(String to, ActorRef<LeaderTransfer> replyTo) {
    return new LeaderTransferMessage.Move(to, Duration.ofMillis(100), replyTo);
  }

  private static <Q, A> A ask(NodeApi node, ActorRef<Q> actor, Function<ActorRef<A>, Q> question) {
    CompletionStage<A> answer =
        AskPattern.ask(
            actor,
            question::apply,
            Duration.ofSeconds(10),
            TestFacts.actors(node).system().scheduler());
    return answer.toCompletableFuture().join();
  }
}
