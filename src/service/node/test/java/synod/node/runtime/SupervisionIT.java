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
import synod.node.NodeServices;
import synod.node.TestCluster;
import synod.node.config.NodeConfig;
import synod.node.message.ChaosMessage;
import synod.node.message.LeaderMessage;

/** Sends each actor of a real node a message that makes the actor fail. */
@Timeout(60)
class SupervisionIT {
  @TempDir private Path directory;

  @Test
  void anExceptionDoesNotStopAnAuxiliaryActor() throws Exception {
    try (TestCluster cluster = new TestCluster(directory, 1, "").startAll()) {
      NodeServices node = cluster.node("n1").services();

      node.leadership().tell(move("nobody", node.system().ignoreRef()));
      LeaderMessage.Moved moved =
          ask(node, node.leadership(), (ActorRef<LeaderMessage.Moved> to) -> move("n1", to));
      assertThat(moved.result()).isEqualTo(LeaderMessage.Result.LED_ALREADY);

      node.chaos().tell(new ChaosMessage.Kill(null, null, node.system().ignoreRef()));
      NodeConfig.Chaos schedule = ask(node, node.chaos(), ChaosMessage.Describe::new);
      assertThat(schedule.roles()).isEmpty();
    }
  }

  private static LeaderMessage move(String to, ActorRef<LeaderMessage.Moved> replyTo) {
    return new LeaderMessage.Move(to, Duration.ofMillis(100), replyTo);
  }

  private static <Q, A> A ask(
      NodeServices node, ActorRef<Q> actor, Function<ActorRef<A>, Q> question) {
    CompletionStage<A> answer =
        AskPattern.ask(actor, question::apply, Duration.ofSeconds(10), node.system().scheduler());
    return answer.toCompletableFuture().join();
  }
}
