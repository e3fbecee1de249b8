package synod.node.role;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import ch.qos.logback.classic.Level;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.model.internal.FeatureLevel;
import synod.node.TestFacts;
import synod.node.admin.ChaosResult;
import synod.node.config.ConfigFiles;
import synod.node.config.NodeConfig;
import synod.node.message.AcceptorMessage;
import synod.node.message.ChaosMessage;
import synod.node.message.LearnerMessage;
import synod.node.message.ProposerMessage;
import synod.node.message.RoleMessage;
import synod.node.runtime.LocalRoles;
import synod.node.runtime.NodeContext;
import synod.paxos.Role;
import synod.storage.FakeStorage;
import synod.testsupport.CapturedLog;

/**
 * Tests the chaos scheduler with a manual clock. The scheduler stops only the configured roles, at
 * times determined by its seed.
 */
class ChaosActorTest {
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private final ActorTestKit kit =
      ActorTestKit.create(
          "synod",
          ManualTime.config()
              .withFallback(ConfigFactory.parseString("akka.actor.provider = local"))
              .withFallback(ConfigFiles.DEFAULT.load()));
  private final ManualTime time = ManualTime.get(kit.system());
  private final TestProbe<ChaosResult> answers = kit.createTestProbe();
  private final TestFacts facts = new TestFacts(RoleActorTest.config());
  private final NodeContext node =
      facts.wiring.context(new FakeStorage(), () -> 0, () -> 0, new Random(1), FeatureLevel.LATEST);
  private final LocalRoles roles = facts.wiring.localRoles(node);

  @AfterEach
  void end() {
    kit.shutdownTestKit();
  }

  @BeforeEach
  void startRoles() {
    for (Role role : Role.values()) {
      roles.get(role).bind(kit.system().ignoreRef());
      roles.restartState(role).resumed(1);
    }
  }

  private void configure(ActorRef<ChaosMessage> chaos, Set<Role> roles) {
    chaos.tell(
        new ChaosMessage.Configure(
            roles,
            Duration.ofSeconds(5),
            Duration.ofMillis(100),
            Duration.ofMillis(900),
            answers.getRef()));
    assertThat(answers.receiveMessage().accepted()).isTrue();
  }

  @Test
  void itIsOffByDefault() {
    TestProbe<AcceptorMessage> acceptor = kit.createTestProbe();
    roles.acceptor().bind(acceptor.getRef());
    kit.spawn(ChaosActor.create(node, roles, facts.monitor::summary));

    time.expectNoMessageFor(MINUTE, acceptor);
  }

  @Test
  void itStopsTheChosenRolesAndNoOther() {
    TestProbe<AcceptorMessage> acceptor = kit.createTestProbe();
    TestProbe<LearnerMessage> learner = kit.createTestProbe();
    roles.acceptor().bind(acceptor.getRef());
    roles.learner().bind(learner.getRef());
    configure(
        kit.spawn(ChaosActor.create(node, roles, facts.monitor::summary)), Set.of(Role.ACCEPTOR));

    time.timePasses(MINUTE);
    Duration downtime = ((RoleMessage.Stop) acceptor.receiveMessage()).downtime();
    assertThat(downtime).isBetween(Duration.ofMillis(100), Duration.ofMillis(900));
    learner.expectNoMessage(Duration.ZERO);
  }

  @Test
  void theSameSeedStopsTheSameRoleForTheSameTimes() {
    assertThat(downtimes()).isEqualTo(downtimes()).doesNotHaveDuplicates();
  }

  @Test
  void itLogsTheSettingThatRepeatsItsSchedule() {
    assertThat(CapturedLog.during(ChaosActor.class.getName(), Level.INFO, this::downtimes))
        .contains(
            "n1 draws its failures with synod.chaos.seed.n1 = " + node.config().chaos().seed());
  }

  /** Records the acceptor's first ten stops. */
  private List<Duration> downtimes() {
    TestProbe<AcceptorMessage> acceptor = kit.createTestProbe();
    roles.acceptor().bind(acceptor.getRef());
    ActorRef<ChaosMessage> chaos =
        kit.spawn(ChaosActor.create(node, roles, facts.monitor::summary));
    configure(chaos, Set.of(Role.ACCEPTOR));
    List<Duration> downtimes = new ArrayList<>();
    while (downtimes.size() < 10) {
      time.timePasses(MINUTE);
      downtimes.add(((RoleMessage.Stop) acceptor.receiveMessage()).downtime());
      configured(chaos); // so that the next stop is scheduled before time passes
    }
    kit.stop(chaos);
    return downtimes;
  }

  private NodeConfig.Chaos configured(ActorRef<ChaosMessage> chaos) {
    TestProbe<NodeConfig.Chaos> schedule = kit.createTestProbe();
    chaos.tell(new ChaosMessage.Describe(schedule.getRef()));
    return schedule.receiveMessage();
  }

  @Test
  void itCanBeSwitchedOff() {
    TestProbe<AcceptorMessage> acceptor = kit.createTestProbe();
    roles.acceptor().bind(acceptor.getRef());
    ActorRef<ChaosMessage> chaos =
        kit.spawn(ChaosActor.create(node, roles, facts.monitor::summary));
    configure(chaos, Set.of(Role.ACCEPTOR));
    configure(chaos, Set.of());

    assertThat(configured(chaos).roles()).isEmpty();
    time.expectNoMessageFor(MINUTE, acceptor);
  }

  @Test
  void onlySwitchingItOffBringsBackAStoppedRole() {
    TestProbe<ProposerMessage> proposer = kit.createTestProbe();
    roles.proposer().bind(proposer.getRef());
    roles.restartState(Role.PROPOSER).stopped(MINUTE);
    ActorRef<ChaosMessage> chaos =
        kit.spawn(ChaosActor.create(node, roles, facts.monitor::summary));

    configure(chaos, Set.of(Role.ACCEPTOR));
    proposer.expectNoMessage(Duration.ZERO);
    configure(chaos, Set.of());

    proposer.expectMessage(new RoleMessage.DowntimeOver());
    assertThat(roles.restartState(Role.PROPOSER).takeDowntime()).isZero();
  }

  @Test
  void aKillIsAnsweredWhenTheRoleHasStopped() {
    TestProbe<ProposerMessage> proposer = kit.createTestProbe();
    roles.proposer().bind(proposer.getRef());
    ActorRef<ChaosMessage> chaos =
        kit.spawn(ChaosActor.create(node, roles, facts.monitor::summary));

    chaos.tell(new ChaosMessage.Kill(Role.PROPOSER, Duration.ofSeconds(3), answers.getRef()));
    assertThat(proposer.receiveMessage()).isEqualTo(new RoleMessage.Stop(Duration.ofSeconds(3)));

    configured(chaos);
    answers.expectNoMessage(Duration.ZERO);
    roles.restartState(Role.PROPOSER).stopped(Duration.ofSeconds(3));
    assertThat(answers.receiveMessage().accepted()).isTrue();

    roles.restartState(Role.PROPOSER).failedPermanently("its disk is broken");
    chaos.tell(new ChaosMessage.Kill(Role.PROPOSER, null, answers.getRef()));
    ChaosResult refused = answers.receiveMessage();
    assertThat(refused.accepted()).isFalse();
    assertThat(refused.detail()).contains("proposer of n1 has failed permanently");
  }

  @Test
  void aKillDoesNotChangeTheSchedule() {
    Duration scheduled = downtimes().get(0);
    TestProbe<AcceptorMessage> acceptor = kit.createTestProbe();
    roles.acceptor().bind(acceptor.getRef());
    ActorRef<ChaosMessage> chaos =
        kit.spawn(ChaosActor.create(node, roles, facts.monitor::summary));
    chaos.tell(new ChaosMessage.Kill(Role.ACCEPTOR, null, kit.system().ignoreRef()));
    acceptor.receiveMessage();
    configure(chaos, Set.of(Role.ACCEPTOR));

    time.timePasses(MINUTE);

    acceptor.expectMessage(new RoleMessage.Stop(scheduled));
  }
}
