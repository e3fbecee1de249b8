package synod.actorkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import synod.access.LocalApi;
import synod.access.loop.ThreadlessLoop;
import synod.access.read.Slices;
import synod.model.KeyRange;
import synod.model.KeyValue;
import synod.model.Reason;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.internal.Selection;
import synod.model.internal.Transaction;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.runtime.ReaderThreads;

/** Tests the API of callers in this JVM with the kit's clock, which can stop a read halfway. */
class LocalApiTest {
  /** Closes the replica's views after a read has been submitted, but before it has a view. */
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

  @Test
  void readsCountAgainstTheLimitOnRequestsInFlight() {
    PaxosTestKit.run(
        1,
        paxos -> {
          paxos.await(paxos.put("n1", "a", "1"));
          TestNode node = paxos.node("n1");
          int limit = node.context.config().limits().maxRequestsInFlight();
          Query all = new Query.Range(Selection.all(KeyRange.ALL), Query.Range.LATEST);
          List<CompletableFuture<Outcome>> reads =
              submit(node.api, limit + 1, new Operation.StaleRead(all, 0));

          assertThat(paxos.await(reads.getLast()))
              .isInstanceOfSatisfying(
                  Outcome.Refused.class,
                  refused -> assertThat(refused.reason()).isEqualTo(Reason.OVERLOADED));
          assertThat(paxos.await(reads.get(limit - 1))).isInstanceOf(Outcome.Answered.class);
        });
  }

  @Test
  void aTransactionDoesNotWaitForTheResponsesOfOtherWrites() {
    PaxosTestKit.run(
        1,
        paxos -> {
          paxos.await(paxos.put("n1", "a", "1"));
          List<Runnable> readSteps = new ArrayList<>();
          LocalApi api = withReaders(paxos.node("n1"), readSteps::add);
          byte[] key = {'k'};
          byte[] large = new byte[Slices.SMALL_BYTES];
          Command put = new Command.Put(key, large, Command.Condition.NONE, true, 0);
          submit(api, 300, new Operation.Write(put));
          paxos.timePasses(Duration.ofSeconds(1));
          // Each response is planned, and then keeps its view for a second step that never runs.
          List.copyOf(readSteps).forEach(Runnable::run);
          List<Transaction.Step> steps =
              List.of(
                  new Transaction.Delete(KeyRange.of(key), false),
                  new Transaction.Read(Selection.all(KeyRange.ALL), 0));
          Command transact = new Command.Transact(new Transaction(List.of(), steps, List.of()));
          assertThat(paxos.valueAt("n1", "k")).isPresent();

          submit(api, 1, new Operation.Write(transact));
          paxos.timePasses(Duration.ofSeconds(1));

          assertThat(paxos.valueAt("n1", "k").isEmpty()).as("the key is deleted").isTrue();
        });
  }

  private static List<CompletableFuture<Outcome>> submit(
      LocalApi api, int copies, Operation operation) {
    return Stream.generate(() -> api.execute(operation, Duration.ofSeconds(2)))
        .limit(copies)
        .map(CompletionStage::toCompletableFuture)
        .toList();
  }

  private static LocalApi withReaders(TestNode node, Executor readers) {
    return new LocalApi(
        node.context.config(),
        node.wiring.requests(node.context::now, (query, timeout) -> new CompletableFuture<>()),
        node.context.views(),
        node.wiring.monitor(),
        new ReaderThreads(readers, readers),
        new ThreadlessLoop(node.context::now, (delay, task) -> {}));
  }
}
