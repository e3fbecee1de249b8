package synod.node.actor;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.testkit.typed.javadsl.TestInbox;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.model.KeyRange;
import synod.model.Reason;
import synod.model.Selection;
import synod.model.internal.FormatVersion;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Reply;
import synod.model.request.Request;
import synod.node.message.GatewayMessage;
import synod.node.runtime.LocalRoles;
import synod.node.runtime.NodeContext;
import synod.node.runtime.ReaderThreads;
import synod.paxos.Role;
import synod.storage.FakeStorage;
import synod.storage.file.TransientStorageFailure;
import synod.store.KvStateMachine;
import synod.store.backend.MemoryStore;

/** Tests the gateway of a node that is stopping, or whose learner is unavailable. */
class GatewayAvailabilityTest {
  private static final long NOW = 1_000_000_000L;

  private final NodeContext node =
      new NodeContext(
          RoleActorTest.config(),
          new FakeStorage(),
          () -> NOW,
          () -> 1,
          new Random(1),
          FormatVersion.LATEST);
  private final LocalRoles roles = new LocalRoles(node);
  private final Queue<Runnable> readers = new ArrayDeque<>();
  private final TestInbox<GatewayMessage> self = TestInbox.create();
  private final TestInbox<GatewayMessage.Replies> client = TestInbox.create();
  private final TestInbox<Done> leaving = TestInbox.create();
  private GatewayActor gateway;

  @BeforeEach
  void start() {
    roles.gateway().bind(self.getRef());
    new KvStateMachine(new MemoryStore(), FormatVersion.LATEST, node.views());
    ReaderThreads threads = new ReaderThreads(readers::add, readers::add);
    gateway =
        DetachedRole.create(
            node, roles, Role.GATEWAY, current -> new GatewayActor(current, threads));
  }

  private void receive(GatewayMessage message) {
    DetachedRole.deliver(gateway, message);
  }

  /** Reads a range, which stays in flight until a reader thread has run it. */
  private void read(long id) {
    Query all =
        Query.Range.page(KeyRange.ALL, new byte[0], 0, Selection.Content.ALL, Query.Range.PRESENT);
    Operation read = new Operation.StaleRead(all, 0);
    receive(
        new GatewayMessage.Requests(List.of(new Request(id, read, null, 5_000)), client.getRef()));
  }

  /** Runs the gateway's oldest read. */
  private void answer() {
    readers.remove().run();
    receive(self.receiveMessage());
  }

  private void drain() {
    receive(new GatewayMessage.Drain(leaving.getRef()));
  }

  @Test
  void anIdleGatewayMayStopAtOnce() {
    drain();

    assertThat(leaving.getAllReceived()).containsExactly(Done.done());
  }

  @Test
  void requestsInFlightAreAnsweredBeforeTheGatewayStops() {
    read(1);
    drain();
    assertThat(leaving.hasMessages()).isFalse();

    answer();

    assertThat(client.receiveMessage().replies())
        .containsExactly(
            new Reply(
                1,
                new Outcome.Answered(new Query.RangeAnswer(List.of(), false, 0, null, 1, 1), 0)));
    assertThat(leaving.receiveMessage()).isEqualTo(Done.done());
  }

  @Test
  void whileTheLearnerLacksFilesClientsAreSentElsewhereAtOnce() {
    roles
        .lifecycle(Role.LEARNER)
        .failed(new TransientStorageFailure("no files", null), RoleActor.STORAGE_RETRY);
    read(1);
    assertThat(client.receiveMessage().replies())
        .containsExactly(
            new Reply(
                1,
                new Outcome.Refused(
                    Reason.UNAVAILABLE, "the learner of this node has to wait: no files")));

    roles.lifecycle(Role.LEARNER).resumed(2);
    read(2);
    answer();
    assertThat(client.receiveMessage().replies().get(0).id()).isEqualTo(2);
  }

  @Test
  void aGatewayThatIsStoppingRefusesNewRequests() {
    read(1);
    drain();

    read(2);

    Reply refusal = client.receiveMessage().replies().get(0);
    assertThat(refusal.id()).isEqualTo(2);
    assertThat(refusal.outcome())
        .isEqualTo(
            new Outcome.Refused(
                Reason.UNAVAILABLE, "this node is stopping; the request was not sent on"));
    assertThat(leaving.hasMessages()).as("request 1 is still in flight").isFalse();
    answer();
    assertThat(leaving.hasMessages()).isTrue();
    assertThat(readers).isEmpty();
  }
}
