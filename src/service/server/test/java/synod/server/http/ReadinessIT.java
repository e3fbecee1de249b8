package synod.server.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import synod.access.serving.Readiness;
import synod.model.Reason;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;
import synod.node.TestFacts;
import synod.node.TestViews;
import synod.node.health.NodeMonitor;
import synod.node.peer.channel.PeerTraffic;
import synod.paxos.Ballot;
import synod.server.ServerFixture;

class ReadinessIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Outcome ANSWER = new Outcome.Answered(new Query.KeyAnswer(null, 3), 5);

  private final TestFacts facts = new TestFacts(ServerFixture.config(0));
  private final NodeMonitor monitor = facts.monitor;

  /** The reads sent so far, in order; the test answers them. */
  private final List<CompletableFuture<Outcome>> reads = new ArrayList<>();

  private long now = 1;
  private final Readiness readiness = new Readiness(monitor, this::submit, () -> now);

  @BeforeEach
  void serving() {
    facts.update(view -> TestViews.serving(view, new Ballot(3, "n2", 1)));
  }

  private CompletionStage<Outcome> submit(Operation operation, Duration timeout) {
    assertThat(operation).isInstanceOf(Operation.LinearizableRead.class);
    assertThat(timeout).isEqualTo(Readiness.DEADLINE);
    reads.add(new CompletableFuture<>());
    return reads.get(reads.size() - 1);
  }

  private CompletableFuture<Optional<String>> ask() {
    return readiness.whyNot().toCompletableFuture();
  }

  @Test
  void allCallersWithinASecondShareOneRead() {
    CompletableFuture<Optional<String>> first = ask();
    CompletableFuture<Optional<String>> second = ask();
    assertThat(first).isNotDone();

    reads.get(0).complete(ANSWER);
    assertThat(first).isCompletedWithValue(Optional.empty());
    assertThat(second).isCompletedWithValue(Optional.empty());
    now += Readiness.FRESH.toNanos() - 1;
    assertThat(ask()).isCompletedWithValue(Optional.empty());
    assertThat(reads).hasSize(1);

    now++;
    assertThat(ask()).isNotDone();
    assertThat(reads).hasSize(2);
  }

  @Test
  void noSecondReadIsSentWhileTheFirstIsInFlight() {
    ask();
    now += Readiness.FRESH.toNanos() + 1;
    ask();
    assertThat(reads).hasSize(1);
  }

  @Test
  void aNodeWhoseReadFailsIsNotReadyWhateverItsState() {
    assertThat(monitor.summary().ready()).isTrue();
    CompletableFuture<Optional<String>> asked = ask();
    reads.get(0).complete(new Outcome.Refused(Reason.UNAVAILABLE, "no quorum"));

    assertThat(asked.join()).get().asString().contains("was not served within 1000 ms: no quorum");
    now += Readiness.FRESH.toNanos();
    asked = ask();
    reads.get(1).complete(ANSWER);
    assertThat(asked.join()).isEmpty();
  }

  @Test
  void etcdsProbesShareTheReadInFlightButNeverAnEarlierResult() {
    ask();
    CompletableFuture<Boolean> served = readiness.isServing().toCompletableFuture();
    reads.get(0).complete(ANSWER);
    assertThat(served).isCompletedWithValue(true);

    served = readiness.isServing().toCompletableFuture();
    reads.get(1).complete(new Outcome.Refused(Reason.UNAVAILABLE, "no quorum"));
    assertThat(served).isCompletedWithValue(false);
  }

  @Test
  void aServedReadDoesNotMakeANodeWithoutALeaderHealthy() {
    facts.learned(false, 11, 10, 9);
    CompletableFuture<Boolean> served = readiness.isServing().toCompletableFuture();
    reads.get(0).complete(ANSWER);

    assertThat(served).succeedsWithin(TIMEOUT).isEqualTo(false);
  }

  @Test
  void aCheckDuringAnElectionWaitsForTheLeader() {
    facts.learned(false, 11, 10, 9);
    CompletableFuture<Boolean> served = readiness.isServing().toCompletableFuture();
    reads.get(0).complete(ANSWER);
    facts.learned(true, 11, 10, 9);

    assertThat(served).succeedsWithin(TIMEOUT).isEqualTo(true);
  }

  @Test
  void aNodeThatHearsTheLeaderButCannotConnectToItIsNotReady() {
    facts.showPeers(Map.of("n2", new PeerTraffic()));
    CompletableFuture<Optional<String>> asked = ask();
    reads.get(0).complete(ANSWER);

    assertThat(asked)
        .succeedsWithin(TIMEOUT)
        .isEqualTo(Optional.of("this node cannot connect to the leader n2"));
  }

  @Test
  void anOverloadedNodeIsReady() {
    CompletableFuture<Optional<String>> asked = ask();
    reads.get(0).complete(new Outcome.Refused(Reason.OVERLOADED, "1000 in flight"));
    assertThat(asked.join()).isEmpty();
  }

  @Test
  void aNodeThatKnowsThatItIsNotReadySendsNoRead() {
    facts.beginToStop();
    assertThat(ask().join()).contains("the node is stopping");
    assertThat(reads).isEmpty();
  }
}
