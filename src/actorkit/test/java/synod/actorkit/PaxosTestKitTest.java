package synod.actorkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import synod.actorkit.PaxosMessage.Kind;
import synod.actorkit.PaxosTestKit.Fault;
import synod.actorkit.PaxosTestKit.Role;

/** Tests the fixture itself. The scenarios of Paxos are in {@code examples/simulation}. */
class PaxosTestKitTest {
  @Test
  void everyRunSendsTheSameMessages() {
    assertThat(failover()).isNotEmpty().isEqualTo(failover());
  }

  private static List<PaxosMessage> failover() {
    List<PaxosMessage> sent = new ArrayList<>();
    try (PaxosTestKit paxos = PaxosTestKit.start(5)) {
      paxos.drop(message -> !sent.add(message));
      paxos.stop("n1", Role.PROPOSER);
      paxos.runUntil(paxos.put("n4", "k", "v")::isDone);
      paxos.timePasses(Duration.ofSeconds(2));
    }
    return sent;
  }

  @Test
  void messagesWithinANodeCanBeHeld() {
    try (PaxosTestKit paxos = PaxosTestKit.start(1)) {
      Fault fault = paxos.hold(message -> message.is(Kind.ACCEPT));
      CompletableFuture<Long> write = paxos.put("n1", "k", "v");
      assertThat(write).isNotDone();
      fault.end();
      assertThat(write).isCompleted();
      assertThat(paxos.valueAt("n1", "k")).contains("v");
    }
  }

  @Test
  void aWriteWithoutAQuorumFailsAndTheClusterRecovers() {
    try (PaxosTestKit paxos = PaxosTestKit.start(3)) {
      Fault partition = paxos.drop(message -> !message.isTo(message.from()));
      CompletableFuture<Long> lost = paxos.put("n2", "k", "lost");
      paxos.runUntil(lost::isDone);
      assertThat(lost).isCompletedExceptionally();
      partition.end();
      CompletableFuture<Long> write = paxos.put("n2", "k", "v");
      paxos.runUntil(write::isDone);
      assertThat(write).isCompleted();
    }
  }

  @Test
  void everyRoleStaysDownUntilItIsRestarted() {
    try (PaxosTestKit paxos = PaxosTestKit.start(1)) {
      for (Role role : Role.values()) {
        paxos.stop("n1", role);
        CompletableFuture<Long> early = paxos.put("n1", "early", "v");
        paxos.runUntil(early::isDone);
        assertThat(early).as("without the %s", role).isCompletedExceptionally();
        paxos.restart("n1", role);
        paxos.runUntil(paxos.put("n1", "k", role.name())::isDone);
        assertThat(paxos.valueAt("n1", "k")).contains(role.name());
      }
    }
  }

  @Test
  void aRestartedProposerCanCampaign() {
    try (PaxosTestKit paxos = PaxosTestKit.start(3)) {
      paxos.stop("n3", Role.PROPOSER);
      assertThatThrownBy(() -> paxos.campaign("n3")).hasMessageContaining("cannot campaign");
      paxos.restart("n3", Role.PROPOSER);
      paxos.campaign("n3");
      assertThat(paxos.isLeader("n3")).isTrue();
    }
  }

  @Test
  void mistakesOfATestAreReported() {
    assertThatThrownBy(() -> PaxosTestKit.start(0)).hasMessageContaining("1 to 9 nodes");
    try (PaxosTestKit paxos = PaxosTestKit.start(1)) {
      assertThatThrownBy(() -> paxos.isLeader("n2")).hasMessage("there is no node n2, only [n1]");
      assertThatThrownBy(() -> paxos.runUntil(() -> false)).hasMessageContaining("a minute");
      paxos.drop(message -> message.writes().get("absent").isEmpty());
      assertThatThrownBy(() -> paxos.timePasses(Duration.ofSeconds(1)))
          .isInstanceOf(AssertionError.class)
          .hasCauseInstanceOf(NullPointerException.class);
    }
  }
}
