package synod.node.maintenance;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.DispatcherSelector;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import synod.model.internal.Command;
import synod.model.internal.Result;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.node.TestViews;
import synod.node.message.GatewayMessage;
import synod.node.request.RequestQueue;
import synod.node.role.SingleNode;
import synod.node.state.ReplicaStats;
import synod.paxos.Ballot;
import synod.storage.task.MaintenanceTask;
import synod.storage.task.TaskFailures;

/** Tests the pace at which compacted history is deleted. The test plays the gateway. */
class SweepPaceTest {
  @RegisterExtension final SingleNode node = new SingleNode();
  private final TestProbe<GatewayMessage> gateway = node.probe(node.roles.gateway());
  private final RequestQueue queue = node.facts.queue;

  @Test
  void theNextStepFollowsAfterThreeTimesTheDurationOfTheLastStep() {
    startSweeping();
    gateway.expectMessageClass(GatewayMessage.RequestsQueued.class);
    RequestQueue.Call first = queue.take().remove();

    node.pass(Duration.ofMillis(100));
    first.caller().accept(new Outcome.Written(new Result.Done(), 1));
    // The actor runs on this thread, so it has reacted when a call returns.
    node.pass(Duration.ofMillis(299));
    gateway.expectNoMessage(Duration.ZERO);
    node.pass(Duration.ofMillis(2));
    gateway.expectMessageClass(GatewayMessage.RequestsQueued.class);
    Request next = queue.take().remove().request();

    assertThat(((Operation.Write) next.operation()).command().unwrap())
        .isInstanceOf(Command.Tick.class);
  }

  @Test
  void failedStepsAreRetriedAndReportedUntilOneSucceeds() {
    startSweeping();
    failRepeatedly();

    queue.take().remove().caller().accept(new Outcome.Written(new Result.Done(), 1));

    assertThat(node.disk.failures().repeated()).isEmpty();
  }

  @Test
  void failuresEndWhenNothingIsLeftToDo() {
    startSweeping();
    failRepeatedly();

    int version = node.context.featureLevel();
    node.facts
        .learner
        .replica()
        .publish(new ReplicaStats(version, version, 1, 0, 0, false, 0, false, Set.of()));
    node.pass(HousekeepingActor.INTERVAL);

    assertThat(node.disk.failures().repeated()).isEmpty();
  }

  private void failRepeatedly() {
    for (int i = 0; i < TaskFailures.REPEATED; i++) {
      assertThat(node.disk.failures().repeated()).isEmpty();
      queue.take().remove().caller().accept(new Outcome.Unknown("timed out"));
      node.pass(HousekeepingActor.INTERVAL);
    }
    assertThat(node.disk.failures().repeated()).containsOnlyKeys(MaintenanceTask.COMPACTION);
  }

  private void startSweeping() {
    queue.open(() -> node.roles.gateway().send(new GatewayMessage.RequestsQueued()));
    int version = node.context.featureLevel();
    node.facts.update(view -> TestViews.serving(view, new Ballot(1, "n1", 1)));
    node.facts.confirmByRead(true);
    node.facts
        .learner
        .replica()
        .publish(new ReplicaStats(version, version, 1, 0, 0, true, 0, false, Set.of()));
    node.kit.spawn(
        node.facts.wiring.housekeepingActor(node.env, node.facts.requests()),
        DispatcherSelector.fromConfig("akka.test.calling-thread-dispatcher"));
  }
}
