package synod.node.role;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.node.role.SingleNode.next;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import synod.membership.MemberState;
import synod.membership.StateReason;
import synod.model.internal.Command;
import synod.model.internal.SessionId;
import synod.node.TestMembers;
import synod.node.message.AcceptorMessage;
import synod.node.message.GatewayMessage;
import synod.node.message.LearnerMessage;
import synod.node.message.LearnerMessage.Paxos;
import synod.paxos.Ballot;
import synod.paxos.Message;
import synod.paxos.Role;
import synod.paxos.Snapshot;
import synod.store.InMemoryReplica;
import synod.store.ReadView;
import synod.store.log.BatchCodec;
import synod.store.log.EntryCodec;
import synod.store.log.SessionCommand;

/** Tests the learner from the gateway's point of view. */
class LearnerActorTest {
  private static final byte[] KEY = {1};
  private static final byte[] VALUE = {42};

  @RegisterExtension final SingleNode node = new SingleNode();
  private final TestProbe<GatewayMessage> gateway = node.probe(node.roles.gateway());

  /** The thread that last applied an entry. */
  private volatile String applier;

  /** Runs whenever entries have been applied, on the same thread. */
  private volatile Runnable onApplied = () -> applier = Thread.currentThread().getName();

  private final ActorRef<LearnerMessage> learner =
      node.start(Role.LEARNER, node.facts.wiring.learnerActor(node.env));

  LearnerActorTest() {
    node.facts.learner.logTime().fact().listen((before, after) -> onApplied.run());
  }

  @Test
  void wakesTheGatewayWhenItHasPublishedAView() {
    long slot = 1;
    node.roles.awaitView();

    learner.tell(
        new Paxos("n1", new Message.ChosenHere(slot, Ballot.NONE, entryThatPuts(KEY, VALUE))));

    next(gateway, GatewayMessage.ViewPublished.class);
    try (ReadView view = node.context.views().pin()) {
      assertThat(view.applied()).isEqualTo(slot);
      assertThat(view.keys().value(view.keys().get(KEY))).isEqualTo(VALUE);
    }
  }

  @Test
  void onlyAnEntryThatMayBlockIsAppliedOnAStorageThread() {
    assertThat(threadThatApplies(1, entryThatPuts(KEY, VALUE))).contains("storage");
    assertThat(threadThatApplies(2, put(2, VALUE))).doesNotContain("storage");
    assertThat(threadThatApplies(3, put(3, new byte[500_000]))).contains("storage");
  }

  @Test
  void aLongBacklogOfSmallEntriesIsAppliedOnAStorageThread() {
    CompletableFuture<Void> applying = new CompletableFuture<>();
    CompletableFuture<Void> allSent = new CompletableFuture<>();
    Queue<String> threads = new ConcurrentLinkedQueue<>();
    onApplied =
        () -> {
          applying.complete(null);
          allSent.join();
          threads.add(Thread.currentThread().getName());
        };

    learner.tell(
        new Paxos("n1", new Message.ChosenHere(1, Ballot.NONE, entryThatPuts(KEY, VALUE))));
    applying.join();
    for (long slot = 2; slot <= 200; slot++) {
      learner.tell(new Paxos("n1", new Message.ChosenHere(slot, Ballot.NONE, put(slot, VALUE))));
    }
    allSent.complete(null);
    for (long slot = 1; slot <= 200; slot++) {
      next(gateway, GatewayMessage.LocalResults.class);
    }

    assertThat(threads).allMatch(name -> name.contains("storage"));
  }

  @Test
  void aSnapshotOnAnotherDiskThanTheOneThatVotesLetsNoAcceptorTrimItsLog() {
    TestProbe<AcceptorMessage> acceptor = node.probe(node.roles.acceptor());
    TestMembers.publish(
        node.facts,
        new MemberState(MemberState.Kind.CATCHING_UP, StateReason.Simple.NEW_ACCEPTOR_LAGS),
        "another disk");
    threadThatApplies(1, entryThatPuts(KEY, VALUE));
    learner.tell(new LearnerMessage.SnapshotTaken(new Snapshot(1, "first", 1)));
    threadThatApplies(2, put(2, VALUE));
    TestProbe<LearnerMessage.ReplicaReport> caughtUp = node.kit.createTestProbe();
    learner.tell(new LearnerMessage.ReportQuery(caughtUp.getRef()));
    caughtUp.receiveMessage();

    TestMembers.vote(node.facts);
    learner.tell(new LearnerMessage.SnapshotTaken(new Snapshot(2, "second", 1)));

    assertThat(next(acceptor, Message.Durable.class).slot()).isEqualTo(2);
  }

  private String threadThatApplies(long slot, byte[] entry) {
    learner.tell(new Paxos("n1", new Message.ChosenHere(slot, Ballot.NONE, entry)));
    next(gateway, GatewayMessage.LocalResults.class);
    return applier;
  }

  private static byte[] put(long sequence, byte[] value) {
    Command put = new Command.Put(KEY, value, Command.Condition.NONE, false);
    return InMemoryReplica.entry(
        0, InMemoryReplica.sent(new SessionId(1, 0), sequence, sequence - 1, put));
  }

  private static byte[] entryThatPuts(byte[] key, byte[] value) {
    Command put = new Command.Put(key, value, Command.Condition.NONE, false);
    List<SessionCommand> commands =
        List.of(
            new SessionCommand(0, null, 0, 0, new Command.OpenSession(60_000)),
            new SessionCommand(1, new SessionId(1, 0), 1, 0, put));
    return EntryCodec.encode(0, List.of(BatchCodec.encode(7, "n1", commands)));
  }
}
