package synod.node.membership;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import synod.membership.Members;
import synod.membership.PollResult;
import synod.membership.RoleProgress;
import synod.node.message.MembershipMessage;
import synod.node.role.SingleNode;
import synod.storage.TestRecords;

class MembershipActorTest {
  @RegisterExtension final SingleNode node = new SingleNode();

  /** The learner enters an epoch before it publishes its applied slot. */
  @Test
  void aNodeThatHasJustEnteredAnEpochReportsTheSlotsBeforeItAsApplied() {
    node.disk.save(TestRecords.formed(node.disk.membership(), "cluster"));
    Members first = node.disk.membership().members();
    Members next =
        new Members(
            "cluster",
            "",
            1,
            17,
            0,
            first.nodes(),
            List.of(),
            first.quorums(),
            first.voterDisks(),
            first.addedAs());
    ActorRef<MembershipMessage> actor = node.kit.spawn(node.facts.membershipActor(node.env));
    TestProbe<PollResult> asker = node.kit.createTestProbe();

    node.facts.learner.logStatus().update(logStatus -> logStatus.reaching(next.toEpoch()));
    actor.tell(new MembershipMessage.Poll(asker.getRef()));

    RoleProgress reported = asker.receiveMessage().reports().get("n1").progress();
    assertThat(reported.epoch()).isEqualTo(1);
    assertThat(reported.applied()).isEqualTo(16);
  }
}
