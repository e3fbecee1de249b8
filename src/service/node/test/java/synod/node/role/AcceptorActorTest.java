package synod.node.role;

import static org.assertj.core.api.Assertions.assertThat;
import static synod.node.role.SingleNode.next;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import ch.qos.logback.classic.Level;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import synod.model.internal.Command;
import synod.model.internal.FeatureLevel;
import synod.model.internal.SessionId;
import synod.node.TestCluster;
import synod.node.health.NodeEvent;
import synod.node.message.AcceptorMessage;
import synod.node.message.AcceptorMessage.Paxos;
import synod.node.message.AcceptorMessage.StopBeforeVoting;
import synod.node.message.ProposerMessage;
import synod.node.message.RoleMessage;
import synod.paxos.Ballot;
import synod.paxos.Entry;
import synod.paxos.Message;
import synod.paxos.ProtocolEvent;
import synod.paxos.Role;
import synod.store.KvStateMachine;
import synod.store.backend.MemoryStore;
import synod.store.log.BatchCodec;
import synod.store.log.EntryCodec;
import synod.store.log.SessionCommand;
import synod.testsupport.CapturedLog;

/**
 * Tests the acceptor from a proposer's point of view. {@link RoleActorTest} covers failures in
 * detail.
 */
class AcceptorActorTest {
  private static final Ballot LOW = new Ballot(1, "n1", 7);
  private static final Ballot HIGH = new Ballot(2, "n1", 7);

  @RegisterExtension final SingleNode node = new SingleNode();
  private final TestProbe<ProposerMessage> proposer = node.probe(node.roles.proposer());
  private final ActorRef<AcceptorMessage> acceptor =
      node.start(Role.ACCEPTOR, node.facts.wiring.acceptorActor(node.env));

  @Test
  void votesOnlyAfterTheValueIsDurable() {
    node.disk.hold();
    acceptor.tell(new Paxos("n1", new Message.Accept(LOW, 1, new byte[] {42})));
    proposer.expectNoMessage();

    node.disk.release();
    assertThat(next(proposer, Message.class)).isEqualTo(new Message.Accepted(LOW, 1));
  }

  @Test
  void anOrderedStopLetsInternalSlotsPassAndPreventsTheVoteForAWrite() {
    acceptor.tell(new StopBeforeVoting(Duration.ofMillis(100), Duration.ofHours(1)));
    acceptor.tell(new Paxos("n1", new Message.Accept(LOW, 1, Entry.NO_OP)));
    assertThat(next(proposer, Message.class)).isEqualTo(new Message.Accepted(LOW, 1));

    acceptor.tell(new Paxos("n1", new Message.Accept(LOW, 2, write())));
    node.awaitRestart(Role.ACCEPTOR);

    acceptor.tell(new Paxos("n1", new Message.Accept(LOW, 3, write())));
    assertThat(next(proposer, Message.class)).isEqualTo(new Message.Accepted(LOW, 3));
  }

  @Test
  void anOrderedStopLapses() {
    acceptor.tell(new StopBeforeVoting(Duration.ofHours(1), Duration.ZERO));
    acceptor.tell(new Paxos("n1", new Message.Accept(LOW, 1, write())));

    assertThat(next(proposer, Message.class)).isEqualTo(new Message.Accepted(LOW, 1));
  }

  private static byte[] write() {
    Command put = new Command.Put(new byte[] {1}, new byte[0], Command.Condition.NONE, false);
    SessionCommand command = new SessionCommand(1, new SessionId(1, 0), 1, 0, put);
    return EntryCodec.encode(1, List.of(BatchCodec.encode(1, "n1", List.of(command))));
  }

  @Test
  void logsTheSlotsThatWereChosenWhileItWasStopped() {
    acceptor.tell(new Paxos("n1", new Message.Accept(LOW, 1, Entry.NO_OP)));
    next(proposer, Message.Accepted.class);
    new KvStateMachine(new MemoryStore(), FeatureLevel.LATEST, node.context.views())
        .apply(1, Collections.nCopies(3, Entry.NO_OP));

    List<String> lines =
        CapturedLog.during(
            "synod.node.role",
            Level.INFO,
            () -> {
              acceptor.tell(new RoleMessage.Stop(Duration.ofMillis(100)));
              node.awaitRestart(Role.ACCEPTOR);
            });

    assertThat(lines).anyMatch(line -> line.startsWith("n1 acceptor has missed slots 2 to 3,"));
  }

  @Test
  void keepsItsPromiseWhenItsSupervisorRestartsIt() {
    acceptor.tell(new Paxos("n1", new Message.Prepare(HIGH, 1)));
    assertThat(next(proposer, Message.Promise.class).ballot()).isEqualTo(HIGH);

    acceptor.tell(new RoleMessage.Stop(Duration.ofMillis(100)));
    node.awaitRestart(Role.ACCEPTOR);

    acceptor.tell(new Paxos("n1", new Message.Prepare(LOW, 1)));
    assertThat(next(proposer, Message.class)).isEqualTo(new Message.Rejected(LOW, HIGH));
  }

  private List<ProtocolEvent> recordEvents() {
    List<ProtocolEvent> events = new CopyOnWriteArrayList<>();
    node.context
        .events()
        .listen(
            event -> {
              if (event instanceof NodeEvent.Protocol step) {
                events.add(step.event());
              }
            });
    return events;
  }

  @Test
  void aRejectionIsSentAtOnceButReportedAfterThePromiseThatCausedIt() {
    List<ProtocolEvent> events = recordEvents();
    node.disk.hold();
    acceptor.tell(new Paxos("n1", new Message.Prepare(HIGH, 1)));
    acceptor.tell(new Paxos("n1", new Message.Prepare(LOW, 1)));
    assertThat(next(proposer, Message.class)).isEqualTo(new Message.Rejected(LOW, HIGH));

    node.disk.release();
    TestCluster.await(() -> events.size() == 2, "both decisions are reported");
    assertThat(events)
        .containsExactly(
            new ProtocolEvent.PromiseSent(HIGH, List.of()),
            new ProtocolEvent.BallotRejected(LOW, HIGH));
  }

  @Test
  void reportsWhatItRecoveredWhenItsDowntimeIsEndedEarly() {
    List<ProtocolEvent> events = recordEvents();
    acceptor.tell(new Paxos("n1", new Message.Accept(HIGH, 7, new byte[] {42})));
    next(proposer, Message.Accepted.class);

    acceptor.tell(new RoleMessage.Stop(Duration.ofDays(1_000)));
    TestCluster.await(() -> !node.facts.monitor.summary().isUp(Role.ACCEPTOR), "it is down");
    node.roles.restartState(Role.ACCEPTOR).endDowntime();
    node.awaitRestart(Role.ACCEPTOR);

    TestCluster.await(
        () -> events.contains(new ProtocolEvent.AcceptorRecovered(HIGH, 7)), "it has recovered");
  }

  @Test
  void anOrderedStopIsNotLostBehindAnotherStop() {
    acceptor.tell(new RoleMessage.Stop(Duration.ofDays(1_000)));

    CompletionStage<Void> stopped =
        node.roles.restartState(Role.ACCEPTOR).requestStop(Duration.ofMillis(100));

    node.awaitRestart(Role.ACCEPTOR);
    assertThat(stopped).isCompleted();
  }
}
