package synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.AbstractActor;
import akka.actor.ActorIdentity;
import akka.actor.ActorRef;
import akka.actor.ActorSelection;
import akka.actor.ActorSystem;
import akka.actor.AddressFromURIString;
import akka.actor.Deploy;
import akka.actor.ExtendedActorSystem;
import akka.actor.Identify;
import akka.actor.PoisonPill;
import akka.actor.Props;
import akka.actor.typed.javadsl.Adapter;
import akka.pattern.Patterns;
import akka.remote.RemoteScope;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that even a program that gets past the check of a node's Akka port can neither create nor
 * stop actors on the node.
 */
class RemoteControlIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final String UNCHECKED = "akka.remote.artery.transport = tcp";
  private static final String INTRUDER =
      """
      akka.actor.provider = remote
      akka.remote.use-unsafe-remote-features-outside-cluster = on
      akka.remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
      """;

  /**
   * The actor that the test tries to deploy. An attacker could use any actor class on the class
   * path.
   */
  public static final class Payload extends AbstractActor {
    @Override
    public Receive createReceive() {
      return receiveBuilder().build();
    }
  }

  @Test
  void remoteDeploymentAndPoisonPillsAreDropped(@TempDir Path directory) throws Exception {
    ActorSystem intruder =
        ActorSystem.create(
            "intruder",
            ConfigFactory.parseString(INTRUDER).withFallback(ConfigFactory.defaultReference()));
    try (TestCluster cluster = new TestCluster(directory, 1, TestCluster.AKKA + UNCHECKED)) {
      ActorSystem node = Adapter.toClassic(TestFacts.actors(cluster.start("n1").api()).system());
      TestCluster.await(() -> cluster.status("n1").ready(), "n1 serves");
      String address = TestFacts.actors(cluster.node("n1").api()).system().address().toString();

      Deploy onNode = new Deploy(new RemoteScope(AddressFromURIString.parse(address)));
      ActorRef payload =
          intruder.actorOf(Props.create(Payload.class).withDeploy(onNode), "payload");
      // This request is sent after the deployment request, on the same Akka control stream.
      assertThat(find(intruder.actorSelection(address + "/system/cluster/heartbeatReceiver")))
          .isPresent();
      assertThat(find(node.actorSelection(payload.path().toStringWithoutAddress()))).isEmpty();

      ActorRef learner =
          ((ExtendedActorSystem) intruder).provider().resolveActorRef(address + "/user/learner");
      learner.tell(PoisonPill.getInstance(), ActorRef.noSender());
      assertThat(found(Patterns.ask(learner, new Identify(1), TIMEOUT))).isPresent();
    } finally {
      intruder.terminate();
    }
  }

  private static Optional<ActorRef> find(ActorSelection path) {
    return found(Patterns.ask(path, new Identify(1), TIMEOUT));
  }

  private static Optional<ActorRef> found(CompletionStage<Object> answer) {
    return ((ActorIdentity) answer.toCompletableFuture().join()).getActorRef();
  }
}
