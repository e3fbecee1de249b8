package synod.node.role;

import static org.assertj.core.api.Assertions.assertThat;

import akka.Done;
import akka.actor.testkit.typed.javadsl.BehaviorTestKit;
import akka.actor.testkit.typed.javadsl.TestInbox;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.membership.MemberState;
import synod.membership.StateReason;
import synod.model.KeyRange;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.internal.FeatureLevel;
import synod.model.internal.Principal;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.internal.Selection;
import synod.model.internal.SessionId;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.NoTransport;
import synod.node.TestFacts;
import synod.node.TestMembers;
import synod.node.TestViews;
import synod.node.config.HeapBudget;
import synod.node.message.GatewayMessage;
import synod.node.peer.Peers;
import synod.node.request.RequestQueue;
import synod.node.request.RequestService;
import synod.node.role.life.RoleEnvironment;
import synod.node.role.life.RoleInstance;
import synod.node.runtime.LocalRoles;
import synod.node.runtime.NodeContext;
import synod.node.runtime.ReaderThreads;
import synod.node.state.GatewayLoad;
import synod.node.state.Publisher;
import synod.paxos.Ballot;
import synod.paxos.Role;
import synod.storage.FakeStorage;
import synod.storage.file.TransientStorageFailure;
import synod.store.KvStateMachine;
import synod.store.backend.MemoryStore;
import synod.store.log.BatchCodec;
import synod.store.log.EntryCodec;
import synod.store.log.SessionCommand;

/** Tests the gateway of a node that is stopping, or whose learner is unavailable. */
class GatewayAvailabilityTest {
  private static final long NOW = 1_000_000_000L;
  private static final Command PUT =
      new Command.Put(new byte[100], new byte[0], Command.Condition.NONE, false);

  private final TestFacts facts = new TestFacts(RoleActorTest.config());
  private final NodeContext node =
      facts.wiring.context(
          new FakeStorage(), () -> NOW, () -> 1, new Random(1), FeatureLevel.LATEST);
  private final LocalRoles roles = facts.wiring.localRoles(node);
  private final Queue<Runnable> readers = new ArrayDeque<>();
  private final TestInbox<GatewayMessage> self = TestInbox.create();
  private final RequestService requests = facts.requests();
  private final TestInbox<Done> leaving = TestInbox.create();
  private KvStateMachine machine;
  private BehaviorTestKit<GatewayMessage> gateway;

  @BeforeEach
  void start() {
    roles.gateway().bind(self.getRef());
    machine = new KvStateMachine(new MemoryStore(), FeatureLevel.LATEST, node.views());
    ReaderThreads threads = new ReaderThreads(readers::add, readers::add);
    TestMembers.vote(facts);
    RoleEnvironment env =
        new RoleEnvironment(node, roles, new Peers(node, roles, new NoTransport()));
    // This kit runs no timers, and delivers the actor's messages to itself only when asked to.
    gateway =
        BehaviorTestKit.create(
            GatewayActor.unsupervised(
                env,
                new Publisher<>(GatewayLoad.NONE),
                facts.queue,
                facts.membership.limits().fact(),
                facts.learner.replica().fact(),
                facts.monitor.waiters(),
                threads));
    while (!facts.monitor.summary().isUp(Role.GATEWAY)) {
      gateway.runOne();
    }
    facts.confirmByRead(true);
  }

  private void receive(GatewayMessage message) {
    gateway.run(message);
  }

  /** Reads a range, which stays in flight until a reader thread has run it. */
  private CompletableFuture<Outcome> read() {
    Query all =
        Query.Range.page(KeyRange.ALL, new byte[0], 0, Selection.Content.ALL, Query.Range.LATEST);
    Operation read = new Operation.StaleRead(all, 0);
    CompletableFuture<Outcome> outcome =
        requests.submitAsNode(read, null, Duration.ofSeconds(5)).toCompletableFuture();
    receive(new GatewayMessage.RequestsQueued());
    return outcome;
  }

  /** Runs the gateway's oldest read. */
  private void answer() {
    readers.remove().run();
    self.getAllReceived().forEach(this::receive);
  }

  private void drain() {
    receive(new GatewayMessage.Drain(leaving.getRef()));
  }

  private CompletableFuture<Outcome> put() {
    return requests
        .submitAsNode(new Operation.Write(PUT), null, Duration.ofMillis(1))
        .toCompletableFuture();
  }

  @Test
  void shortKeysThatTimedOutTakeRoomInTheIndexUntilTheLearnerHasPassedThem() {
    long heap = 16 << 20;
    facts.heap(heap);
    long room = facts.monitor.admission().heaps().roomForPendingKeys(0);
    List<RequestQueue.Call> barriers = new ArrayList<>();
    for (long keyBytes = 0; !put().isDone(); keyBytes += 100) {
      assertThat(keyBytes).isLessThan(room);
      for (RequestQueue.Call call : facts.queue.take()) {
        Operation.Write write = (Operation.Write) call.request().operation();
        if (write.command().unwrap() instanceof Command.Tick) {
          barriers.add(call);
        } else {
          call.caller().accept(new Outcome.Unknown("timed out"));
        }
      }
    }
    assertThat(put().join())
        .isEqualTo(
            new Outcome.Refused(
                Reason.OVERLOADED,
                "too many new keys are waiting to be applied; retry with backoff"));
    assertThat(barriers).hasSize(1);

    barriers.get(0).caller().accept(new Outcome.Written(new Result.Done(), 1));

    assertThat(put()).isNotDone();
  }

  @Test
  void overwritesCannotGrowTheIndexBeyondWhatARestartLoads() {
    long heap = 16 << 20;
    facts.heap(heap);
    storeKeyOfPut();

    facts.indexBytes(HeapBudget.loadableIndex(heap) - 10);
    assertThat(put().getNow(null))
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused -> assertThat(refused.reason()).isEqualTo(Reason.QUOTA_EXCEEDED));

    facts.indexBytes(HeapBudget.KEY_INDEX.of(heap));
    assertThat(put()).isNotDone();
  }

  @Test
  void overwritesContinueIfAMemberHasTooSmallAHeapForTheIndex() {
    long heap = 16 << 20;
    facts.heap(heap);
    storeKeyOfPut();
    facts.indexBytes(heap);

    assertThat(put()).isNotDone();
    assertThat(put()).isNotDone();
  }

  @Test
  void theKeysOfAReadOfRevisionsDoNotReachTheGateway() {
    Query ofPrefix = new Query.Revisions(KeyRange.withPrefix(new byte[10_000]));

    requests.submit(
        Principal.NODE, new Operation.LinearizableRead(ofPrefix), null, Duration.ofSeconds(1));

    assertThat(facts.queue.take().element().request().operation())
        .isEqualTo(new Operation.LinearizableRead(new Query.Revisions()));
  }

  private void storeKeyOfPut() {
    List<SessionCommand> commands =
        List.of(
            new SessionCommand(1, null, 0, 0, new Command.OpenSession(60_000)),
            new SessionCommand(2, new SessionId(1, 0), 1, 0, PUT));
    machine.apply(1, List.of(EntryCodec.encode(0, List.of(BatchCodec.encode(7, "n1", commands)))));
  }

  @Test
  void anIdleGatewayMayStopAtOnce() {
    drain();

    assertThat(leaving.getAllReceived()).containsExactly(Done.done());
  }

  @Test
  void requestsInFlightAreAnsweredBeforeTheGatewayStops() {
    CompletableFuture<Outcome> read = read();
    drain();
    assertThat(leaving.hasMessages()).isFalse();

    answer();

    assertThat(read)
        .isCompletedWithValue(
            new Outcome.Answered(new Query.RangeAnswer(List.of(), false, 0, null, 1, 1), 0));
    assertThat(leaving.receiveMessage()).isEqualTo(Done.done());
  }

  @Test
  void whileTheLearnerLacksFilesClientsAreSentElsewhereAtOnce() {
    roles
        .restartState(Role.LEARNER)
        .failed(new TransientStorageFailure("no files", null), RoleInstance.STORAGE_RETRY);
    assertThat(read())
        .isCompletedWithValue(
            new Outcome.Refused(
                Reason.UNAVAILABLE,
                "this node's learner failed and is waiting to restart: no files"));

    roles.restartState(Role.LEARNER).resumed(2);
    CompletableFuture<Outcome> later = read();
    answer();
    assertThat(later).isCompletedWithValueMatching(Outcome.Answered.class::isInstance);
  }

  @Test
  void theNodesOwnRequestsAreAnsweredWhileTheGatewayIsDown() {
    facts.update(view -> TestViews.serving(view, Ballot.NONE));
    roles.restartState(Role.GATEWAY).stopped(Duration.ofSeconds(1));

    assertThat(read())
        .isCompletedWithValue(
            new Outcome.Refused(
                Reason.UNAVAILABLE, "the gateway of this node is down; nothing was sent"));
  }

  @Test
  void aNodeThatMustNotServeRefusesEvenAStaleRead() {
    TestMembers.publish(
        facts,
        new MemberState(MemberState.Kind.REMOVED, StateReason.Simple.REMOVED_BUT_NEEDED),
        TestMembers.DISK);

    assertThat(read())
        .isCompletedWithValue(
            new Outcome.Refused(Reason.UNAVAILABLE, requests.whyNotServing().orElseThrow()));
    assertThat(readers).isEmpty();
  }

  @Test
  void aGatewayThatIsStoppingRefusesNewRequests() {
    read();
    drain();

    assertThat(read())
        .isCompletedWithValue(
            new Outcome.Refused(
                Reason.UNAVAILABLE, "this node is stopping; the request was not sent on"));
    assertThat(leaving.hasMessages()).as("the first request is still in flight").isFalse();
    answer();
    assertThat(leaving.hasMessages()).isTrue();
    assertThat(readers).isEmpty();
  }
}
