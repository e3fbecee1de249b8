package synod.node.role;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.node.role.SingleNode.next;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.internal.FeatureLevel;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.model.request.Request;
import synod.node.TestCluster;
import synod.node.message.AcceptorMessage;
import synod.node.message.GatewayMessage;
import synod.node.message.GatewayMessage.Paxos;
import synod.node.message.ProposerMessage;
import synod.node.message.RoleMessage;
import synod.node.request.RequestQueue;
import synod.node.request.RequestQueue.Call;
import synod.paxos.Ballot;
import synod.paxos.Configuration;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.paxos.Quorums;
import synod.paxos.Role;
import synod.store.InMemoryReplica;
import synod.store.KvStateMachine;
import synod.store.backend.MemoryStore;

/** Tests how the gateway takes and routes requests. The test plays the other roles. */
class GatewayActorTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Operation GET =
      new Operation.LinearizableRead(new Query.Get(new byte[] {1}));

  @RegisterExtension final SingleNode node = new SingleNode();
  private final RequestQueue queue = node.facts.queue;
  private final TestProbe<ProposerMessage> leader = node.probe(node.roles.proposer());
  private final TestProbe<AcceptorMessage> acceptor = node.probe(node.roles.acceptor());

  private final ActorRef<GatewayMessage> gateway =
      node.start(Role.GATEWAY, node.facts.wiring.gatewayActor(node.env));

  @BeforeEach
  void reportTheMembers() {
    learnerHasApplied(0);
  }

  @Test
  void aCallerThatThrowsDoesNotKeepAStoppingGatewayFromAnsweringTheOthers() {
    List<CompletableFuture<Outcome>> reads =
        List.of(new CompletableFuture<>(), new CompletableFuture<>());
    for (CompletableFuture<Outcome> read : reads) {
      queue.offer(
          new Call(
              new Request(0, GET, null, 60_000),
              outcome -> {
                read.complete(outcome);
                throw new IllegalStateException("a faulty caller");
              }));
      next(acceptor, Message.VotesQuery.class);
    }

    gateway.tell(new RoleMessage.Stop(Duration.ofSeconds(1)));

    assertThat(reads).allSatisfy(read -> assertThat(read).succeedsWithin(TIMEOUT));
  }

  @Test
  void aReadThatFailsOnAReaderThreadIsRepeatedWithoutAnotherSlot() {
    AtomicBoolean failsOnce = new AtomicBoolean();
    MemoryStore store =
        new MemoryStore() {
          @Override
          public Snapshot snapshot() {
            Snapshot taken = super.snapshot();
            return new Snapshot() {
              @Override
              public byte[] get(byte[] key) {
                if (failsOnce.getAndSet(false)) {
                  throw new IllegalStateException("a failed read");
                }
                return taken.get(key);
              }

              @Override
              public Cursor scan(byte[] from, byte[] to) {
                return taken.scan(from, to);
              }

              @Override
              public void close() {
                taken.close();
              }
            };
          }
        };
    new InMemoryReplica(store).client().put("k", "v");
    new KvStateMachine(store, FeatureLevel.LATEST, node.context.views());
    failsOnce.set(true);

    CompletableFuture<Outcome> read =
        offer(new Operation.StaleRead(new Query.Get(InMemoryReplica.bytes("k")), 0));

    TestCluster.await(
        () -> {
          node.pass(Duration.ofMillis(20));
          return read.isDone();
        },
        "the read has ended");
    assertThat(read.join()).isInstanceOf(Outcome.Answered.class);
    assertThat(failsOnce).isFalse();
  }

  @Test
  void asksTheAcceptorsAndReadsTheFirstViewThatHasTheirVotes() {
    KvStateMachine replica =
        new KvStateMachine(new MemoryStore(), FeatureLevel.LATEST, node.context.views());
    CompletableFuture<Outcome> read = offer(GET);

    answer(next(acceptor, Message.VotesQuery.class), 1);
    learnerHasApplied(1);

    leader.expectNoMessage(Duration.ofMillis(100));
    assertThat(read).isNotDone();

    replica.apply(1, List.of(Entry.NO_OP));
    node.roles.viewPublished();

    Query.Answer absent = new Query.KeyAnswer(null, replica.revision());
    assertThat(read).succeedsWithin(TIMEOUT).isEqualTo(new Outcome.Answered(absent, 1));
  }

  @Test
  void aReadDoesNotShareABarrierThatStartedBeforeItArrived() {
    new KvStateMachine(new MemoryStore(), FeatureLevel.LATEST, node.context.views());
    CompletableFuture<Outcome> early = offer(GET);
    Message.VotesQuery first = next(acceptor, Message.VotesQuery.class);
    CompletableFuture<Outcome> late = offer(GET);
    Message.VotesQuery second = next(acceptor, Message.VotesQuery.class);

    answer(first, 0);
    assertThat(early).succeedsWithin(TIMEOUT).isInstanceOf(Outcome.Answered.class);
    assertThat(late).isNotDone();

    answer(second, 0);
    assertThat(late).succeedsWithin(TIMEOUT).isInstanceOf(Outcome.Answered.class);
  }

  @Test
  void readsThatArriveWhileTheGatewayIsBusyShareOneBarrier() {
    new KvStateMachine(new MemoryStore(), FeatureLevel.LATEST, node.context.views());
    List<CompletableFuture<Outcome>> reads = new CopyOnWriteArrayList<>();
    // A caller is answered on the gateway's thread, so the gateway cannot take these reads yet.
    Request stale = new Request(0, new Operation.StaleRead(new Query.Revisions(), 0), null, 5_000);
    queue.offer(new Call(stale, done -> reads.addAll(List.of(offer(GET), offer(GET), offer(GET)))));

    Message.VotesQuery only = next(acceptor, Message.VotesQuery.class);
    answer(only, 0);

    assertThat(reads).hasSize(3).allSatisfy(read -> assertThat(read).succeedsWithin(TIMEOUT));
  }

  @Test
  void theNodesOwnHeapLimitsWritesBeforeAnyHeapWasReported() {
    node.facts.indexBytes(node.context.config().admission().heap());

    Command put = new Command.Put(new byte[1], new byte[1], Command.Condition.NONE, false);
    assertThat(node.facts.requests().submitAsNode(new Operation.Write(put), null, TIMEOUT))
        .succeedsWithin(TIMEOUT)
        .isInstanceOfSatisfying(
            Outcome.Refused.class,
            refused -> assertThat(refused.reason()).isEqualTo(Reason.QUOTA_EXCEEDED));
  }

  @Test
  void aGatewayThatIsStoppedAnswersEveryRequestAndTakesNoMoreUntilItIsBack() {
    gateway.tell(new Paxos("n1", new Message.LeaderKnown(new Ballot(1, "n1", 7))));
    Operation write = new Operation.Write(new Command.OpenSession(60_000));
    CompletableFuture<Outcome> sent = offer(write);
    next(leader, Message.Submit.class);
    CompletableFuture<Outcome> read = offer(GET);
    next(acceptor, Message.VotesQuery.class);
    CompletableFuture<CompletableFuture<Outcome>> untaken = new CompletableFuture<>();
    Request invalid = new Request(0, GET, null, 0);
    queue.offer(
        new Call(
            invalid,
            refusal -> {
              gateway.tell(new RoleMessage.Stop(Duration.ofSeconds(1)));
              untaken.complete(offer(write));
            }));

    assertThat(sent).succeedsWithin(TIMEOUT).isInstanceOf(Outcome.Unknown.class);
    assertThat(read).succeedsWithin(TIMEOUT).isInstanceOf(Outcome.Refused.class);
    assertThat(untaken.join()).succeedsWithin(TIMEOUT).isInstanceOf(Outcome.Refused.class);
    assertThat(queue.offer(new Call(invalid, outcome -> {}))).isFalse();

    node.awaitRestart(Role.GATEWAY);
    CompletableFuture<Outcome> again = new CompletableFuture<>();
    assertThat(queue.offer(new Call(invalid, again::complete))).isTrue();
    assertThat(again).succeedsWithin(TIMEOUT);
  }

  @Test
  void requestsThatTheLeaderIgnoresEndAtTheirTimeout() {
    long start = node.context.now();
    gateway.tell(new Paxos("n1", new Message.LeaderKnown(new Ballot(1, "n1", 7))));
    CompletableFuture<Outcome> write = offer(new Operation.Write(new Command.OpenSession(60_000)));
    next(leader, Message.Submit.class);
    CompletableFuture<Outcome> read = offer(GET);
    next(acceptor, Message.VotesQuery.class);
    assertThat(write).isNotDone();

    // Each step takes 100 ms of real time, so only the last steps before the timeout are small.
    node.pass(Duration.ofMillis(4_500));
    TestCluster.await(
        () -> {
          node.pass(Duration.ofMillis(100));
          return write.isDone() && read.isDone();
        },
        "both requests have ended");

    assertThat(write.join()).isInstanceOf(Outcome.Unknown.class);
    assertThat(read.join()).isInstanceOf(Outcome.Refused.class);
    assertThat(Duration.ofNanos(node.context.now() - start))
        .isGreaterThanOrEqualTo(Duration.ofSeconds(5));
  }

  private void learnerHasApplied(long slot) {
    List<String> nodes = List.of("n1");
    Configuration members = Configuration.first(Quorums.majority(nodes), nodes, nodes);
    gateway.tell(new Paxos("n1", new Message.Progress(slot + 1, slot, members)));
  }

  private void answer(Message.VotesQuery query, long lastSlot) {
    gateway.tell(new Paxos("n1", new Message.LastVote(query.nonce(), 0, lastSlot, Ballot.NONE)));
  }

  private CompletableFuture<Outcome> offer(Operation operation) {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    Request request = new Request(0, operation, null, 5_000);
    assertThat(queue.offer(new Call(request, outcome::complete))).isTrue();
    return outcome;
  }
}
