package synod.server.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import synod.node.state.ReplicaStats;
import synod.server.ServerFixture;
import synod.testsupport.Await;
import synod.testsupport.Background;

/** Maintenance calls at a node whose compacted history takes long to delete. */
@Timeout(60)
class LongMaintenanceIT {
  private static final Duration MAX_TIMEOUT = Duration.ofMillis(50);

  private final ServerFixture node = ServerFixture.withMaxTimeout(MAX_TIMEOUT);

  @BeforeEach
  void beginSweeping() {
    sweeping(true);
  }

  @AfterEach
  void stop() throws Exception {
    node.close();
  }

  private void sweeping(boolean isSweeping) {
    node.facts
        .learner
        .replica()
        .publish(new ReplicaStats(1, 1, 0, 0, 0, isSweeping, 0, false, Set.of()));
  }

  /** Starts a call, and returns when the node has begun to handle it. */
  private CompletableFuture<ServerFixture.Answer> start(String path, String body) {
    int before = node.gateway.requests;
    CompletableFuture<ServerFixture.Answer> answer =
        Background.supply(() -> node.json("POST", "/v3/" + path, body));
    Await.until(() -> node.gateway.requests > before);
    return answer;
  }

  @Test
  void aPhysicalCompactionOutlastsTheMaximumRequestTimeout() throws Exception {
    assertThat(node.json("POST", "/v3/kv/put", "{\"key\":\"YQ==\"}").status()).isEqualTo(200);
    CompletableFuture<ServerFixture.Answer> answer =
        start("kv/compaction", "{\"revision\":2,\"physical\":true}");
    assertThat(answer.thenApply(ServerFixture.Answer::text))
        .failsWithin(MAX_TIMEOUT.multipliedBy(5))
        .withThrowableOfType(TimeoutException.class);

    sweeping(false);

    assertThat(answer.get().status()).isEqualTo(200);
  }

  @Test
  void theWaitEndsWithoutALeader() throws Exception {
    CompletableFuture<ServerFixture.Answer> answer = start("maintenance/defragment", "{}");

    node.facts.learned(false, 0, 0, 0);

    assertThat(answer.get().text()).contains("the deletion continues while there is a leader");
  }

  @Test
  void theWaitEndsIfTheLeaderDeletesNothing() throws Exception {
    CompletableFuture<ServerFixture.Answer> answer = start("maintenance/defragment", "{}");

    assertThat(answer.get().text()).contains("the compacted history is not deleted yet");
  }

  @Test
  void disarmingListsTheAlarmsThatHaveCleared() throws Exception {
    node.facts.overQuota(new TreeSet<>(List.of("n1")));
    CompletableFuture<ServerFixture.Answer> answer =
        start("maintenance/alarm", "{\"action\":\"DEACTIVATE\",\"alarm\":\"NOSPACE\"}");

    node.facts.overQuota(new TreeSet<>());
    sweeping(false);

    assertThat(answer.get().json().findValuesAsText("alarm")).containsExactly("NOSPACE");
  }
}
