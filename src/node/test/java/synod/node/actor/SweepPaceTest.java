package synod.node.actor;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import synod.model.internal.Command;
import synod.model.internal.Result;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Reply;
import synod.model.request.Request;
import synod.node.TestViews;
import synod.node.cluster.HousekeepingActor;
import synod.node.message.GatewayMessage;
import synod.node.status.LogTime;
import synod.node.status.ReplicaView;
import synod.paxos.Ballot;

/** Tests the pace at which compacted history is deleted. The test plays the gateway. */
class SweepPaceTest {
  @RegisterExtension final SingleNode node = new SingleNode();

  @Test
  void theNextStepFollowsAfterThreeTimesTheDurationOfTheLastStep() {
    TestProbe<GatewayMessage> gateway = node.probe(node.roles.gateway());
    int version = node.context.formatVersion();
    node.context.status().update(view -> TestViews.serving(view, new Ballot(1, "n1", 1)));
    node.context.status().confirmCurrent(true);
    node.context
        .status()
        .updateReplica(
            view -> new ReplicaView(version, version, 1, 0, 0, true, Set.of(), Map.of()));
    node.kit.spawn(HousekeepingActor.create(node.env, () -> LogTime.INITIAL));
    GatewayMessage.Requests first = node.passTimeUntil(gateway, GatewayMessage.Requests.class);

    node.pass(Duration.ofMillis(100));
    Reply done = new Reply(first.requests().get(0).id(), new Outcome.Written(new Result.Done(), 1));
    first.replyTo().tell(new GatewayMessage.Replies(List.of(done)));
    long answeredAt = node.context.now();
    gateway.expectNoMessage(Duration.ofMillis(100));
    Request next = node.passTimeUntil(gateway, GatewayMessage.Requests.class).requests().get(0);

    assertThat(((Operation.Write) next.operation()).command().bare())
        .isInstanceOf(Command.Tick.class);
    // Without the pause's timer, the step would wait for the periodic check after one second.
    assertThat(Duration.ofNanos(node.context.now() - answeredAt))
        .isBetween(Duration.ofMillis(300), Duration.ofMillis(800));
  }
}
