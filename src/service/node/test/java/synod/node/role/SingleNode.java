package synod.node.role;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.FishingOutcomes;
import akka.actor.testkit.typed.javadsl.ManualTime;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import synod.model.internal.FeatureLevel;
import synod.node.NoTransport;
import synod.node.TestCluster;
import synod.node.TestFacts;
import synod.node.TestMembers;
import synod.node.config.ConfigFiles;
import synod.node.message.PaxosEnvelope;
import synod.node.peer.Peers;
import synod.node.role.life.RoleEnvironment;
import synod.node.runtime.LocalRoles;
import synod.node.runtime.NodeContext;
import synod.node.runtime.RoleRef;
import synod.paxos.Role;
import synod.storage.FakeStorage;

/**
 * A single-node cluster with a fake disk and a manual clock. One role is a real actor, and the
 * other roles are probes.
 */
public final class SingleNode implements AfterEachCallback {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration STEP = Duration.ofMillis(100);

  public final ActorTestKit kit =
      ActorTestKit.create(
          "synod",
          ManualTime.config()
              .withFallback(ConfigFactory.parseString("akka.actor.provider = local"))
              .withFallback(ConfigFiles.DEFAULT.load()));
  private final AtomicLong nanos = new AtomicLong(1_000_000_000L);
  public final FakeStorage disk = new FakeStorage();
  public final TestFacts facts = new TestFacts(RoleActorTest.config());
  public final NodeContext context =
      facts.wiring.context(disk, nanos::get, () -> 1, new Random(1), FeatureLevel.LATEST);
  public final LocalRoles roles = facts.wiring.localRoles(context);

  public final Peers peers = new Peers(context, roles, new NoTransport());
  public final RoleEnvironment env = new RoleEnvironment(context, roles, peers);

  public SingleNode() {
    TestMembers.vote(facts);
  }

  /** Spawns a role and waits until it is up. */
  public <M> ActorRef<M> start(Role role, Behavior<M> behavior) {
    ActorRef<M> actor = kit.spawn(behavior, role.label());
    roles.get(role).bind(actor.unsafeUpcast());
    TestCluster.await(() -> facts.monitor.summary().isUp(role), role + " is up");
    return actor;
  }

  public void pass(Duration duration) {
    nanos.addAndGet(duration.toNanos());
    ManualTime.get(kit.system()).timePasses(duration);
  }

  /** Advances time until the probe receives a message, and returns that message. */
  public <T> T passTimeUntil(TestProbe<?> probe, Class<T> type) {
    for (int step = 0; ; step++) {
      pass(STEP);
      try {
        return type.cast(unwrap(probe.receiveMessage(STEP)));
      } catch (AssertionError nothingYet) {
        if (step == TIMEOUT.dividedBy(STEP)) {
          throw nothingYet;
        }
      }
    }
  }

  /** Advances time until a stopped role is up again. */
  public void awaitRestart(Role role) {
    TestCluster.await(() -> !facts.monitor.summary().isUp(role), role + " is down");
    TestCluster.await(
        () -> {
          pass(STEP);
          return facts.monitor.summary().isUp(role);
        },
        role + " is up again");
  }

  /** Replaces a role with a probe. */
  public <M> TestProbe<M> probe(RoleRef<M> role) {
    TestProbe<M> probe = kit.createTestProbe();
    role.bind(probe.getRef());
    return probe;
  }

  /** Returns the probe's next message of the given type, skipping others such as heartbeats. */
  public static <T> T next(TestProbe<?> probe, Class<T> type) {
    return next(probe, type, any -> true);
  }

  public static <T> T next(TestProbe<?> probe, Class<T> type, Predicate<T> wanted) {
    List<?> seen =
        probe.fishForMessage(
            TIMEOUT,
            message ->
                type.isInstance(unwrap(message)) && wanted.test(type.cast(unwrap(message)))
                    ? FishingOutcomes.complete()
                    : FishingOutcomes.continueAndIgnore());
    return type.cast(unwrap(seen.get(0)));
  }

  private static Object unwrap(Object message) {
    return message instanceof PaxosEnvelope sent ? sent.message() : message;
  }

  @Override
  public void afterEach(ExtensionContext test) {
    kit.shutdownTestKit();
  }
}
