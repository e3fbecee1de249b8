package synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.LoggingTestKit;
import akka.actor.typed.ActorRef;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import synod.node.membership.MembershipActor;
import synod.node.role.SingleNode;
import synod.paxos.InvariantViolation;

class NodeGuardianTest {
  @RegisterExtension final SingleNode node = new SingleNode();

  private ActorRef<NodeGuardian.Command> spawnGuardian() {
    CompletableFuture<NodeGuardian.Started> started = new CompletableFuture<>();
    ActorRef<NodeGuardian.Command> guardian =
        node.kit.spawn(
            NodeGuardian.create(
                node.facts.wiring,
                node.context,
                node.roles,
                MembershipActor.core(node.context),
                node.peers,
                started));
    started.join();
    return guardian;
  }

  private void passTimeUntil(BooleanSupplier condition, String what) {
    TestCluster.await(
        () -> {
          node.pass(Duration.ofSeconds(1));
          return condition.getAsBoolean();
        },
        what);
  }

  private void passTimeUntilLogged(String text) {
    AtomicBoolean isLogged = new AtomicBoolean();
    LoggingTestKit.custom(event -> event.message().contains(text) && !isLogged.getAndSet(true))
        .expect(
            node.kit.system(),
            () -> {
              passTimeUntil(isLogged::get, text);
              return text;
            });
  }

  @Test
  void aHangingCheckOfTheFreeSpaceHoldsOnlyOneThread() {
    AtomicInteger checks = new AtomicInteger();
    CompletableFuture<Void> released = new CompletableFuture<>();
    node.disk.beforeMeasuring(
        () -> {
          checks.incrementAndGet();
          released.join();
        });
    spawnGuardian();
    try {
      passTimeUntilLogged("the check of the free space hangs");
      passTimeUntil(() -> checks.get() > 0, "the check has begun");
      assertThat(checks).hasValue(1);
    } finally {
      released.complete(null);
    }
    passTimeUntil(() -> checks.get() > 1, "the checks continue");
  }

  @Test
  void aFailedCheckOfTheFreeSpaceIsLoggedAndRepeated() {
    AtomicInteger checks = new AtomicInteger();
    node.disk.beforeMeasuring(
        () -> {
          checks.incrementAndGet();
          throw new IllegalStateException("no answer");
        });
    spawnGuardian();

    passTimeUntilLogged("its last result stays in use: no answer");
    passTimeUntil(() -> checks.get() > 1, "the checks continue");
  }

  @Test
  void aViolationInTheStoredMembershipStopsTheNodeInsteadOfBeingRetried() {
    CompletableFuture<Void> reached = new CompletableFuture<>();
    CompletableFuture<Void> released = new CompletableFuture<>();
    node.disk.beforeSaving(
        () -> {
          reached.complete(null);
          released.join();
          throw new InvariantViolation("another cluster");
        });
    spawnGuardian();

    try {
      passTimeUntil(reached::isDone, "the node stores its membership");
    } finally {
      released.complete(null);
    }

    assertStopsFor("another cluster");
  }

  @Test
  void aViolationThatTheLogWriterFindsStopsTheNode() {
    spawnGuardian()
        .tell(new NodeGuardian.StorageFailed(new InvariantViolation("round 1 written after 2")));

    assertStopsFor("round 1 written after 2");
  }

  private void assertStopsFor(String invariant) {
    assertThat(node.kit.system().getWhenTerminated()).succeedsWithin(Duration.ofSeconds(30));
    assertThat(node.facts.wiring.membership.stopReasons().whenFailed())
        .isCompletedWithValue("an invariant was violated: " + invariant);
  }
}
