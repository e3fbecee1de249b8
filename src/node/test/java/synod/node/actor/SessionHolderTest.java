package synod.node.actor;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestInbox;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.model.Command;
import synod.model.FormatVersion;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.node.message.GatewayMessage;
import synod.node.runtime.NodeContext;
import synod.node.status.ReplicaView;
import synod.paxos.Ballot;
import synod.paxos.Effect;
import synod.paxos.Message;
import synod.storage.FakeStorage;
import synod.store.log.CommandCodec;

/** The holder that a gateway records for a session of a Java client. */
class SessionHolderTest {
  private static final long NOW = 1_000_000_000L;

  private final NodeContext node =
      new NodeContext(RoleActorTest.config(), new FakeStorage(), () -> NOW, () -> 0, new Random(1));
  private GatewayActor gateway;

  @BeforeEach
  void start() {
    node.status().update(view -> view.withAwaitedVersion(false));
    gateway = new GatewayActor(node);
    gateway.receive("n1", new Message.LeaderKnown(new Ballot(1, "n1", 1)), NOW);
  }

  private Command opened(Command.OpenSession open) {
    gateway.onMessage(requests(open, TestInbox.create()), NOW);
    Message.Submit sent = (Message.Submit) ((Effect.Send) gateway.flush(NOW).get(0)).message();
    return CommandCodec.decode(sent.commands()).commands().get(0).command();
  }

  private static GatewayMessage requests(
      Command command, TestInbox<GatewayMessage.Replies> client) {
    return new GatewayMessage.Requests(
        List.of(new Request(1, new Operation.Write(command), null, 5_000)), client.getRef());
  }

  @Test
  void itIsNamedInTheLog() {
    node.status()
        .updateReplica(
            view -> new ReplicaView(4, FormatVersion.HOLDERS, 0, 0, false, Set.of(), Map.of()));
    Command.OpenSession open = new Command.OpenSession(5_000, "10.0.0.7");
    assertThat(opened(open)).isEqualTo(open);
  }

  @Test
  void nobodyIsNamedBeforeAllNodesKnowOfIt() {
    assertThat(opened(new Command.OpenSession(5_000, "10.0.0.7")))
        .isEqualTo(new Command.OpenSession(5_000));
  }

  @Test
  void aNodeThatIsCatchingUpOpensNoneSinceItWouldPassForItsGatewaysOwn() {
    node.status().update(view -> view.withLearner(new Ballot(1, "n1", 1), true, 1_000, 0, 0));
    TestInbox<GatewayMessage.Replies> client = TestInbox.create();
    gateway.onMessage(requests(new Command.OpenSession(5_000, "10.0.0.7"), client), NOW);
    gateway.settle();

    assertThat(gateway.flush(NOW)).isEmpty();
    assertThat(client.receiveMessage().replies().get(0).outcome())
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused -> assertThat(refused.reason()).isEqualTo(Outcome.Reason.UNAVAILABLE));
  }
}
