package synod.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import synod.node.role.SingleNode;
import synod.paxos.Role;
import synod.storage.file.TransientStorageFailure;

class RoleRestartStateTest {
  @RegisterExtension final SingleNode node = new SingleNode();
  private final RoleRestartState restartState = node.roles.restartState(Role.LEARNER);

  /** Lets the role fail and come back, and returns its downtime in milliseconds. */
  private long fail() {
    restartState.failed(new IllegalStateException("a bug"));
    return comeBack();
  }

  private long comeBack() {
    Duration downtime = Duration.ofNanos(restartState.takeDowntime());
    node.pass(downtime);
    restartState.resumed(restartState.nextGeneration());
    return downtime.toMillis();
  }

  @Test
  void aLateReportOfAnEndedRoleDoesNotReplaceTheCause() {
    restartState.ended("the heap is too small");
    restartState.resumed(restartState.nextGeneration());
    restartState.ended("an unknown error");

    assertThat(node.facts.monitor.summary().role(Role.LEARNER).detail())
        .isEqualTo("the heap is too small");
  }

  @Test
  void repeatedFailuresDoubleTheDowntimeUntilTheRoleHasRunForAWhile() {
    assertThat(Stream.generate(this::fail).limit(8))
        .containsExactly(0L, 100L, 200L, 400L, 800L, 1600L, 3200L, 5000L);

    node.pass(Duration.ofSeconds(9));
    assertThat(fail()).isEqualTo(5000);
    node.pass(Duration.ofSeconds(10));
    assertThat(fail()).isZero();
  }

  @Test
  void chaosAndShortagesDoNotCountAndKeepTheirDowntime() {
    for (long backoff : new long[] {0, 100, 200}) {
      restartState.stopped(Duration.ofMillis(7));
      assertThat(comeBack()).isEqualTo(7);
      restartState.failed(new TransientStorageFailure("no files", null), Duration.ofMillis(9));
      assertThat(comeBack()).isEqualTo(9);
      assertThat(fail()).isEqualTo(backoff);
    }
  }
}
