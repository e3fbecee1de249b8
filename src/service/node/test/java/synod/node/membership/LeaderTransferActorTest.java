package synod.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.model.internal.FeatureLevel;
import synod.node.NoTransport;
import synod.node.TestFacts;
import synod.node.TestMembers;
import synod.node.TestViews;
import synod.node.admin.LeaderTransfer;
import synod.node.admin.LeaderTransfer.Result;
import synod.node.config.ConfigFiles;
import synod.node.message.LeaderTransferMessage;
import synod.node.message.ProposerMessage;
import synod.node.peer.Peers;
import synod.node.role.RoleActorTest;
import synod.node.runtime.LocalRoles;
import synod.node.runtime.NodeContext;
import synod.paxos.Ballot;
import synod.paxos.Message;
import synod.storage.FakeStorage;

/** Tests a leadership transfer to n1 with a manual clock. The proposer of n1 is a probe. */
class LeaderTransferActorTest {
  private static final Ballot OTHER = new Ballot(3, "n2", 7);
  private static final Ballot MINE = new Ballot(4, "n1", 8);

  private final ActorTestKit kit =
      ActorTestKit.create(
          "synod",
          ManualTime.config()
              .withFallback(ConfigFactory.parseString("akka.actor.provider = local"))
              .withFallback(ConfigFiles.DEFAULT.load()));
  private final ManualTime time = ManualTime.get(kit.system());
  private final AtomicLong nanos = new AtomicLong(1_000_000_000L);
  private final TestFacts facts = new TestFacts(RoleActorTest.config());
  private final NodeContext node =
      facts.wiring.context(
          new FakeStorage(), nanos::get, () -> 0, new Random(1), FeatureLevel.LATEST);
  private final TestProbe<ProposerMessage> proposer = kit.createTestProbe("proposer");
  private final TestProbe<LeaderTransfer> asker = kit.createTestProbe("asker");
  private ActorRef<LeaderTransferMessage> actor;

  @BeforeEach
  void start() {
    LocalRoles roles = facts.wiring.localRoles(node);
    TestMembers.vote(facts);
    Peers peers = new Peers(node, roles, new NoTransport());
    roles.proposer().bind(proposer.getRef());
    leaderIs(OTHER);
    actor = kit.spawn(LeaderTransferActor.create(node, peers, facts.monitor));
  }

  @AfterEach
  void end() {
    kit.shutdownTestKit();
  }

  private void leaderIs(Ballot leader) {
    facts.update(view -> TestViews.serving(view, leader));
  }

  private void move() {
    actor.tell(new LeaderTransferMessage.Move("n1", Duration.ofSeconds(2), asker.getRef()));
  }

  /** The actor sets its timer after it has sent a handover, so time must not pass before that. */
  private void pass(Duration duration) {
    TestProbe<LeaderTransfer> idle = kit.createTestProbe();
    String leader = facts.monitor.summary().leader().proposer();
    actor.tell(new LeaderTransferMessage.Move(leader, Duration.ZERO, idle.getRef()));
    idle.receiveMessage();

    nanos.addAndGet(duration.toNanos());
    time.timePasses(duration);
  }

  private void expectHandover(Ballot of) {
    assertThat(proposer.receiveMessage())
        .isEqualTo(new ProposerMessage.Paxos("n1", new Message.Handover(of)));
  }

  @Test
  void theNodeIsAskedUntilItLeads() {
    move();
    expectHandover(OTHER);
    pass(Duration.ofMillis(100));
    expectHandover(OTHER);

    leaderIs(MINE);

    asker.expectMessage(new LeaderTransfer(Result.MOVED, MINE));
    pass(Duration.ofMillis(200));
    proposer.expectNoMessage(Duration.ZERO);
  }

  @Test
  void theRequestNamesTheNewLeaderIfLeadershipChangesMeanwhile() {
    move();
    expectHandover(OTHER);

    Ballot third = new Ballot(4, "n3", 9);
    leaderIs(third);
    pass(Duration.ofMillis(100));

    expectHandover(third);
  }

  @Test
  void theTransferTimesOutIfTheNodeDoesNotTakeOver() {
    move();
    expectHandover(OTHER);

    pass(Duration.ofSeconds(2));

    asker.expectMessage(new LeaderTransfer(Result.NOT_IN_TIME, OTHER));
    proposer.expectNoMessage(Duration.ZERO);
  }

  @Test
  void aNodeThatLeadsIsNotAsked() {
    leaderIs(MINE);
    move();

    asker.expectMessage(new LeaderTransfer(Result.LED_ALREADY, MINE));
    proposer.expectNoMessage(Duration.ZERO);
  }

  @Test
  void noNodeIsAskedWhileThereIsNoLeader() {
    facts.loseLeader();
    move();

    asker.expectMessage(new LeaderTransfer(Result.NO_LEADER, OTHER));
    proposer.expectNoMessage(Duration.ZERO);
  }
}
