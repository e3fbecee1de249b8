package synod.actorkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.Reason;
import synod.model.internal.Query;
import synod.model.internal.Selection;
import synod.model.request.Operation;
import synod.model.request.Outcome;

/** Tests the API of callers in this JVM with the kit's clock, which can stop a read halfway. */
class LocalApiTest {
  /** Closes the replica's views after a read has passed its barrier, but before it has a view. */
  private static CompletableFuture<Outcome> readThatLosesItsView(PaxosTestKit paxos) {
    paxos.await(paxos.put("n1", "a", "1"));
    Query all = new Query.Range(Selection.all(KeyRange.ALL), Query.Range.LATEST);
    TestNode node = paxos.node("n1");
    CompletableFuture<Outcome> read =
        node.api
            .execute(new Operation.StaleRead(all, 0), Duration.ofSeconds(2))
            .toCompletableFuture();
    node.context.views().close();
    paxos.timePasses(Duration.ofMillis(1));
    assertThat(read).isNotDone();
    return read;
  }

  @Test
  void aReadThatLosesItsViewIsAnsweredFromTheNextView() {
    PaxosTestKit.run(
        1,
        paxos -> {
          CompletableFuture<Outcome> read = readThatLosesItsView(paxos);

          paxos.put("n1", "b", "2");

          Query.Answer answer = ((Outcome.Answered) paxos.await(read)).answer();
          assertThat(((Query.RangeAnswer) answer).entries())
              .map(KeyValue::text)
              .containsExactly("1", "2");
        });
  }

  @Test
  void aReadThatGetsNoOtherViewIsRefusedAtItsTimeout() {
    PaxosTestKit.run(
        1,
        paxos -> {
          CompletableFuture<Outcome> read = readThatLosesItsView(paxos);

          paxos.timePasses(Duration.ofSeconds(2));

          assertThat(read.getNow(null))
              .isInstanceOfSatisfying(
                  Outcome.Refused.class,
                  refused -> assertThat(refused.reason()).isEqualTo(Reason.UNAVAILABLE));
        });
  }
}
