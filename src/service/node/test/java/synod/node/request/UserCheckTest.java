package synod.node.request;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import synod.model.Reason;
import synod.model.internal.Principal;
import synod.model.request.Outcome;
import synod.node.role.SingleNode;
import synod.node.state.RoleState;
import synod.paxos.Role;

/** The check before a change of members must leave the client time to ask another node. */
class UserCheckTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  @RegisterExtension final SingleNode node = new SingleNode();

  private CompletableFuture<Optional<Outcome>> check(RoleState learner) {
    node.facts.role(Role.GATEWAY, status -> status.in(RoleState.UP));
    node.facts.role(Role.LEARNER, status -> status.in(learner));
    node.facts.queue.open(() -> {});
    return node.facts
        .requests()
        .confirmUnrestricted(Principal.NOBODY, TIMEOUT)
        .toCompletableFuture();
  }

  @Test
  void aNodeWhoseLearnerIsDownRefusesAtOnce() {
    assertThat(check(RoleState.DOWN))
        .isCompletedWithValue(
            Optional.of(
                new Outcome.Refused(
                    Reason.UNAVAILABLE, "this node cannot serve requests: the learner is down")));
  }

  @Test
  void theCheckTakesAtMostHalfOfTheTimeout() {
    assertThat(check(RoleState.UP)).isNotDone();

    assertThat(node.facts.queue.take().remove().request().timeoutMillis())
        .isEqualTo(TIMEOUT.toMillis() / 2);
  }
}
