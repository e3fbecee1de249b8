package synod.node.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.node.actor.SingleNode.next;
import static synod.node.actor.SingleNode.paxos;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import synod.model.internal.FormatVersion;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Reply;
import synod.model.request.Request;
import synod.node.message.GatewayMessage;
import synod.node.message.ProposerMessage;
import synod.paxos.Ballot;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.store.KvStateMachine;
import synod.store.backend.MemoryStore;

/** Tests how the gateway routes a linearizable read. The test plays the other roles. */
class GatewayActorTest {
  @RegisterExtension final SingleNode node = new SingleNode();
  private final TestProbe<ProposerMessage> leader = node.probe(node.roles.proposer());
  private final TestProbe<GatewayMessage.Replies> client = node.kit.createTestProbe();
  private final ActorRef<GatewayMessage> gateway =
      node.start(Role.GATEWAY, GatewayActor.create(node.env));

  @Test
  void asksTheLeaderForAReadIndexAndReadsTheFirstViewThatHasIt() {
    KvStateMachine replica =
        new KvStateMachine(new MemoryStore(), FormatVersion.LATEST, node.context.views());
    gateway.tell(paxos(new Message.LeaderKnown(new Ballot(1, "n1", 7))));
    Operation get = new Operation.LinearizableRead(new Query.Get(new byte[] {1}));
    gateway.tell(
        new GatewayMessage.Requests(List.of(new Request(1, get, null, 5_000)), client.getRef()));

    Message.ReadIndexRequest request = next(leader, Message.ReadIndexRequest.class);
    gateway.tell(paxos(new Message.ReadIndex(request.incarnation(), request.id(), 1)));

    client.expectNoMessage(Duration.ofMillis(100));

    replica.apply(1, List.of(Entry.NO_OP));
    node.roles.viewPublished();

    Query.Answer absent = new Query.KeyAnswer(null, replica.revision());
    assertThat(next(client, GatewayMessage.Replies.class).replies())
        .containsExactly(new Reply(1, new Outcome.Answered(absent, 1)));
  }
}
