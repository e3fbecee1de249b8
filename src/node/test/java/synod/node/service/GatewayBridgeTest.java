package synod.node.service;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.Effect;
import akka.actor.testkit.typed.javadsl.BehaviorTestKit;
import akka.actor.testkit.typed.javadsl.TestInbox;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Reply;
import synod.model.request.Request;
import synod.node.NodeControls;
import synod.node.message.GatewayMessage;
import synod.node.status.NodeStatus;
import synod.paxos.Ballot;
import synod.paxos.Role;

/** Tests how requests are passed to the gateway and answered, one message at a time. */
class GatewayBridgeTest {
  private static final Outcome ANSWER = new Outcome.Answered(new Query.KeyAnswer(null, 1), 1);

  private final NodeStatus status = new NodeStatus("n1", Set.of(Role.values()));
  private final TestInbox<GatewayMessage> gateway = TestInbox.create();
  private BehaviorTestKit<GatewayBridge.Message> bridge;

  @BeforeEach
  void start() {
    NodeControls.update(status, view -> NodeControls.serving(view, new Ballot(1, "n1", 1)));
    bridge = BehaviorTestKit.create(GatewayBridge.create(gateway.getRef(), status, Runnable::run));
  }

  @Test
  void requestsThatArriveTogetherLeaveInOneMessage() {
    submit(3);
    submit(1);

    assertThat(sent()).extracting(List::size).containsExactly(3, 1);
  }

  @Test
  void aBusyBridgeDoesNotRestartItsTimer() {
    submit();
    GatewayMessage.Requests requests = (GatewayMessage.Requests) gateway.receiveMessage();
    requests
        .replyTo()
        .tell(
            new GatewayMessage.Replies(
                List.of(new Reply(requests.requests().get(0).id(), ANSWER))));
    runSelfMessages();
    submit();

    assertThat(bridge.getAllEffects())
        .filteredOn(Effect.TimerScheduled.class::isInstance)
        .hasSize(1);
  }

  @Test
  void everyRequestGetsTheReplyWithItsNumberOnce() {
    List<CompletableFuture<Outcome>> outcomes = submit(2);
    GatewayMessage.Requests requests = (GatewayMessage.Requests) gateway.receiveMessage();
    long second = requests.requests().get(1).id();

    requests.replyTo().tell(new GatewayMessage.Replies(List.of(new Reply(second, ANSWER))));
    runSelfMessages();
    assertThat(outcomes.get(0)).isNotDone();
    assertThat(outcomes.get(1)).isCompletedWithValue(ANSWER);

    bridge.run(new GatewayBridge.GatewayStopped("gone"));
    assertThat(outcomes.get(0)).isDone();
    assertThat(outcomes.get(1)).isCompletedWithValue(ANSWER);
  }

  @Test
  void aReplyToAnAbandonedRequestGoesToNobodyElse() {
    CompletableFuture<Outcome> abandoned = submit();
    GatewayMessage.Requests requests = (GatewayMessage.Requests) gateway.receiveMessage();
    bridge.run(new GatewayBridge.GatewayStopped("gone"));
    bridge.run(new GatewayBridge.GatewayResumed());
    CompletableFuture<Outcome> next = submit();

    requests
        .replyTo()
        .tell(
            new GatewayMessage.Replies(
                List.of(new Reply(requests.requests().get(0).id(), ANSWER))));
    runSelfMessages();

    assertThat(abandoned.join()).isInstanceOf(Outcome.Refused.class);
    assertThat(next).isNotDone();
  }

  @Test
  void closingEndsTheOpenRequests() {
    CompletableFuture<Outcome> open = submit();
    bridge.run(new GatewayBridge.Close());

    assertThat(open).isDone();
    assertThat(bridge.isAlive()).isFalse();
  }

  private CompletableFuture<Outcome> submit() {
    return submit(1).get(0);
  }

  private List<CompletableFuture<Outcome>> submit(int count) {
    Operation read = new Operation.LinearizableRead(new Query.Get(new byte[] {1}));
    List<GatewayBridge.Submit> requests =
        Stream.generate(() -> new GatewayBridge.Submit(read, null, 1000, new CompletableFuture<>()))
            .limit(count)
            .toList();
    bridge.run(new GatewayBridge.SubmitAll(requests));
    return requests.stream().map(GatewayBridge.Submit::outcome).toList();
  }

  private void runSelfMessages() {
    while (bridge.selfInbox().hasMessages()) {
      bridge.runOne();
    }
  }

  private List<List<Request>> sent() {
    List<List<Request>> messages = new ArrayList<>();
    for (GatewayMessage message : gateway.getAllReceived()) {
      messages.add(((GatewayMessage.Requests) message).requests());
    }
    return messages;
  }
}
