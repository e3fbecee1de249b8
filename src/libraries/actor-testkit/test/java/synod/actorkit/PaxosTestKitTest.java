package synod.actorkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import akka.actor.testkit.typed.javadsl.TestProbe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import synod.actorkit.PaxosMessage.Kind;
import synod.actorkit.PaxosTestKit.Fault;
import synod.actorkit.PaxosTestKit.Role;
import synod.paxos.PaxosSettings;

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
      paxos.await(paxos.put("n4", "k", "v"));
      paxos.timePasses(Duration.ofSeconds(2));
    }
    return sent;
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 5, 9})
  void everyReplicaHasAnAwaitedWrite(int size) {
    List<String> nodes = IntStream.rangeClosed(1, size).mapToObj(number -> "n" + number).toList();
    PaxosTestKit.run(
        size,
        paxos -> {
          for (String leader : List.of("n2", "n1")) {
            for (String gateway : nodes) {
              paxos.await(paxos.put(gateway, "k", gateway));
              assertThat(nodes)
                  .map(node -> paxos.valueAt(node, "k"))
                  .containsOnly(Optional.of(gateway));
            }
            paxos.campaign(leader);
          }
        });
  }

  @Test
  void aReplicaWhoseAcceptorIsDownHasAnAwaitedWriteToo() {
    PaxosTestKit.run(
        3,
        paxos -> {
          paxos.stop("n2", Role.ACCEPTOR);
          for (String value : List.of("a", "b", "c")) {
            paxos.await(paxos.put("n1", "k", value));
            assertThat(paxos.valueAt("n2", "k")).contains(value);
          }
        });
  }

  @Test
  void awaitingWritesDoesNotLetAnIsolatedNodeTimeOut() {
    PaxosTestKit.run(
        3,
        paxos -> {
          paxos.partition("n1");
          paxos.campaign("n2");
          for (String value : List.of("a", "b", "c", "d", "e")) {
            paxos.await(paxos.put("n2", "k", value));
            assertThat(paxos.valueAt("n3", "k")).contains(value);
          }
          assertThat(paxos.isLeader("n1")).isTrue();
        });
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void blockingOnAnUnfinishedRequestFailsWithAdvice() {
    PaxosTestKit.run(
        3,
        paxos -> {
          Fault slow = paxos.hold(message -> message.is(Kind.ACCEPT));
          CompletableFuture<Long> write = paxos.put("n1", "k", "v");
          List<ThrowingCallable> waits =
              List.of(
                  write::join,
                  write::get,
                  () -> write.get(1, TimeUnit.DAYS),
                  write.thenApply(slot -> slot + 1)::join);
          for (ThrowingCallable wait : waits) {
            assertThatThrownBy(wait).hasMessageContaining("call paxos.await(future)");
          }
          slow.end();
          assertThat(paxos.await(write)).isEqualTo(write.join());
        });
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
      assertThatThrownBy(() -> paxos.await(lost))
          .isInstanceOf(AssertionError.class)
          .hasMessageStartingWith("put k=lost through n2 has failed");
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
        paxos.await(paxos.put("n1", "k", role.name()));
        assertThat(paxos.valueAt("n1", "k")).contains(role.name());
      }
    }
  }

  @Test
  void aRestartedProposerCanCampaign() {
    try (PaxosTestKit paxos = PaxosTestKit.start(3)) {
      paxos.stop("n3", Role.PROPOSER);
      assertThatThrownBy(() -> paxos.campaign("n3")).hasMessageContaining("it is stopped");
      paxos.restart("n3", Role.PROPOSER);
      paxos.campaign("n3");
      assertThat(paxos.isLeader("n3")).isTrue();
    }
  }

  @Test
  void aRefusedCampaignNamesItsReason() {
    PaxosTestKit.run(
        3,
        paxos -> {
          assertThatThrownBy(() -> paxos.campaign("n1")).hasMessageContaining("that it leads");

          Fault unanswered = paxos.drop(message -> message.is(Kind.PREPARE));
          paxos.campaign("n2");
          assertThatThrownBy(() -> paxos.campaign("n2")).hasMessageContaining("still waiting");
          unanswered.end();

          paxos.crash("n2");
          paxos.restart("n2", Role.PROPOSER);
          assertThatThrownBy(() -> paxos.campaign("n2")).hasMessageEndingWith("learner is stopped");
          paxos.drop(message -> message.isFrom("n2") && message.isTo("n2"));
          paxos.restart("n2");
          assertThatThrownBy(() -> paxos.campaign("n2")).hasMessageEndingWith("from n2 to itself");
        });
  }

  @Test
  void aProposerThatIsFarBehindCannotCampaign() {
    PaxosTestKit.run(
        3,
        paxos -> {
          paxos.drop(
              m -> m.isTo("n3") && !m.isFrom("n3") && (m.is(Kind.ACCEPT) || m.is(Kind.OTHER)));
          for (int i = 0; i <= PaxosSettings.CAUGHT_UP_SLOTS; i++) {
            paxos.await(paxos.put("n1", "k", "v"));
          }
          paxos.timePasses(Duration.ofMillis(200));
          assertThatThrownBy(() -> paxos.campaign("n3")).hasMessageEndingWith("let it catch up");
        });
  }

  @Test
  void aReadInAMinorityWaitsInsteadOfReturningADeletedValue() {
    PaxosTestKit.run(
        3,
        paxos -> {
          paxos.await(paxos.put("n1", "k", "v"));
          assertThat(paxos.await(paxos.get("n3", "k"))).contains("v");
          Fault partition = paxos.partition("n3");
          assertThat(paxos.chosenIn(paxos.await(paxos.delete("n2", "k"))))
              .containsExactly("delete k");

          CompletableFuture<Optional<String>> read = paxos.get("n3", "k");
          assertThat(read).isNotDone();
          assertThat(paxos.valueAt("n3", "k")).contains("v");
          partition.end();
          assertThat(paxos.await(read)).isEmpty();
        });
  }

  @Test
  void aDuplicatedVoteCountsOnce() {
    PaxosTestKit.run(
        3,
        paxos -> {
          Fault copies = paxos.duplicate(m -> m.is(Kind.ACCEPT));
          paxos.drop(m -> m.is(Kind.ACCEPT) && !m.isTo("n2"));
          TestProbe<PaxosMessage> votes = paxos.observe(m -> m.is(Kind.ACCEPTED));
          CompletableFuture<Long> write = paxos.put("n1", "k", "v");
          copies.end();
          assertThat(votes.receiveSeveralMessages(2)).allMatch(vote -> vote.isFrom("n2"));
          assertThat(write).isNotDone();
        });
  }

  @Test
  void theTraceShowsHowAFollowerLearnsBeforeTheLeader() {
    PaxosTestKit.run(
        3,
        paxos -> {
          paxos.drop(m -> m.is(Kind.ACCEPTED) && !m.isFrom("n1"));
          Fault report = paxos.hold(m -> m.is(Kind.LEADER_VOTED));
          CompletableFuture<Long> write = paxos.put("n2", "k", "v");
          assertThat(write).isNotDone();

          report.end();
          assertThat(write).isCompleted();
          assertThat(paxos.valueAt("n1", "k")).isEmpty();
          assertThat(paxos.trace().toString())
              .contains("n1 -> n2  LEADER_VOTED ballot 1.n1, up to slot " + write.join());
        });
  }

  @Test
  void aReadNeedsNoLeader() {
    PaxosTestKit.run(
        5,
        paxos -> {
          paxos.await(paxos.put("n2", "k", "v"));
          paxos.crash("n1");
          paxos.drop(m -> m.is(Kind.PREPARE));

          assertThat(paxos.await(paxos.get("n2", "k"))).contains("v");
        });
  }

  @Test
  void theTraceShowsWhoseVotesAReaderHasCounted() {
    PaxosTestKit.run(
        5,
        paxos -> {
          paxos.drop(m -> m.is(Kind.CHOSEN) && m.isTo("n5"));
          paxos.await(paxos.put("n1", "k", "v"));
          assertThat(paxos.valueAt("n5", "k")).isEmpty();

          assertThat(paxos.await(paxos.get("n5", "k"))).contains("v");
          assertThat(paxos.trace().toString())
              .containsPattern(
                  "(n[234]) -> n5  LEADER_VOTED .* \\(the votes of \\1, not the leader's\\)");
        });
  }

  @Test
  void aCrashedLeaderIsReplacedOnlyAfterATimeout() {
    PaxosTestKit.run(
        3,
        paxos -> {
          paxos.await(paxos.put("n1", "k", "v"));
          paxos.crash("n1");
          CompletableFuture<Long> write = paxos.put("n2", "other", "v");
          paxos.timePasses(Duration.ofMillis(400));
          assertThat(write).isNotDone();
          paxos.await(write);
          paxos.restart("n1");
          assertThat(paxos.await(paxos.get("n1", "k"))).contains("v");
        });
  }

  @Test
  void aFailedTestShowsItsTrace() {
    Consumer<PaxosTestKit> test =
        paxos -> {
          paxos.partition("n3");
          paxos.await(paxos.put("n1", "k", "a;b"));
          assertThat(paxos.trace().toMermaid())
              .startsWith("sequenceDiagram\n    participant n1\n")
              .contains("    Note over n1,n3: test: put k=a#59;b through n1\n")
              .containsPattern(
                  "    n1-xn3: ACCEPT ballot 1.n1, slot \\d+: k=a#59;b \\(dropped\\)\n");
          throw new AssertionError("the test's own assertion");
        };

    assertThatThrownBy(() -> PaxosTestKit.run(3, test))
        .hasMessage("the test's own assertion")
        .hasStackTraceContaining("n2 -> n1  ACCEPTED ballot 1.n1")
        .hasStackTraceContaining("have chosen k=a;b");
  }

  @Test
  void anUnknownNodeInAPredicateFailsTheTest() {
    PaxosTestKit.run(
        3,
        paxos -> {
          assertThatThrownBy(() -> paxos.partition("n4")).hasMessageContaining("no node n4");
          assertThatThrownBy(() -> paxos.breakRule().shrinkQuorums(2)).hasMessageContaining("half");
          paxos.drop(message -> message.isTo("n4"));
          assertThatThrownBy(() -> paxos.put("n1", "k", "v"))
              .hasMessageEndingWith("there is no node n4, only [n1, n2, n3]");
        });
  }

  @Test
  void onlyAStoppedRoleCanBeRestarted() {
    try (PaxosTestKit paxos = PaxosTestKit.start(1)) {
      assertThatThrownBy(() -> paxos.restart("n1")).hasMessageStartingWith("n1 is running");
      paxos.stop("n1", Role.LEARNER);
      assertThatThrownBy(() -> paxos.restart("n1", Role.ACCEPTOR))
          .hasMessageStartingWith("the acceptor of n1 is running");
      paxos.restart("n1");
      paxos.await(paxos.put("n1", "k", "v"));
    }
  }

  @Test
  void aPredicateCannotChangeTheCluster() {
    List<Consumer<PaxosTestKit>> changes =
        List.of(
            paxos -> paxos.crash("n1"),
            paxos -> paxos.drop(message -> false),
            paxos -> paxos.observe(message -> false));
    for (Consumer<PaxosTestKit> change : changes) {
      try (PaxosTestKit paxos = PaxosTestKit.start(1)) {
        paxos.observe(
            message -> {
              change.accept(paxos);
              return false;
            });
        assertThatThrownBy(() -> paxos.put("n1", "k", "v"))
            .hasMessageContaining("a predicate cannot change the cluster");
      }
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
