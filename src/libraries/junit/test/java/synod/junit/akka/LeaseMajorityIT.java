package synod.junit.akka;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.PostStop;
import akka.actor.typed.javadsl.Adapter;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.Member;
import akka.cluster.MemberStatus;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.ClusterSingleton;
import akka.cluster.typed.Join;
import akka.cluster.typed.SingletonActor;
import akka.remote.RARP;
import akka.remote.testkit.Blackhole$;
import akka.remote.testkit.Direction;
import akka.remote.testkit.SetThrottle;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import synod.junit.SynodExtension;
import synod.platform.concurrent.Poll;

/** An Akka cluster whose split brain resolver and singleton both use Synod leases. */
@Tag("alone")
@Tag("nightly")
class LeaseMajorityIT {
  private static final Config SETTINGS =
      ConfigFactory.parseString(
          """
          akka {
            loglevel = OFF
            actor.provider = cluster
            remote.artery {
              canonical { hostname = 127.0.0.1, port = 0 }
              # Lets a test lose messages.
              advanced.test-mode = on
            }
            cluster {
              downing-provider-class = "akka.cluster.sbr.SplitBrainResolverProvider"
              split-brain-resolver {
                active-strategy = lease-majority
                stable-after = 1s
                lease-majority {
                  lease-implementation = "akka.coordination.lease.synod"
                  # Each side looks once a second whether the cut lasts, and the larger one must ask for the lease first.
                  acquire-lease-delay-for-minority = 5s
                }
              }
              singleton.use-lease = "akka.coordination.lease.synod"
              singleton.lease-retry-interval = 200ms
              failure-detector { heartbeat-interval = 200ms, acceptable-heartbeat-pause = 2s }
            }
          }
          """);

  @RegisterExtension static final SynodExtension synod = SynodExtension.nodes(1);

  private final List<ActorSystem<Void>> nodes = new ArrayList<>();

  /** The nodes on which the singleton has started, in order. */
  private final BlockingQueue<ActorSystem<?>> started = new LinkedBlockingQueue<>();

  private final AtomicInteger running = new AtomicInteger();
  private final AtomicInteger mostRunning = new AtomicInteger();

  @AfterEach
  void stop() {
    nodes.forEach(ActorSystem::terminate);
  }

  @Test
  void oneSideOfAPartitionSurvivesAndGetsTheSingleton() throws Exception {
    for (int i = 0; i < 3; i++) {
      ActorSystem<Void> node =
          ActorSystem.create(
              Behaviors.empty(),
              "shop",
              SETTINGS
                  .withFallback(SynodLeaseIT.settings(synod))
                  .withFallback(ConfigFactory.defaultReference()));
      nodes.add(node);
      Cluster.get(node).manager().tell(Join.create(address(nodes.get(0))));
      int members = i + 1;
      await(() -> up(node) == members);
      ClusterSingleton.get(node).init(SingletonActor.of(till(), "till"));
    }
    ActorSystem<Void> alone = nodes.get(0);
    assertThat(started.poll(20, TimeUnit.SECONDS)).isSameAs(alone);

    nodes.subList(1, 3).forEach(other -> cut(alone, other));

    assertThat(started.poll(60, TimeUnit.SECONDS)).isIn(nodes.get(1), nodes.get(2));
    assertThat(mostRunning).hasValue(1);
    alone.getWhenTerminated().toCompletableFuture().get(20, TimeUnit.SECONDS);
    await(() -> up(nodes.get(1)) == 2 && up(nodes.get(2)) == 2);
  }

  /** Returns the behavior of the singleton actor. */
  private Behavior<Void> till() {
    return Behaviors.setup(
        context -> {
          mostRunning.accumulateAndGet(running.incrementAndGet(), Math::max);
          started.add(context.getSystem());
          return Behaviors.receive(Void.class)
              .onSignal(
                  PostStop.class,
                  stopped -> {
                    running.decrementAndGet();
                    return Behaviors.same();
                  })
              .build();
        });
  }

  private static void cut(ActorSystem<?> one, ActorSystem<?> other) {
    ((RARP) RARP.get(Adapter.toClassic(one)))
        .provider()
        .transport()
        .managementCommand(
            new SetThrottle(address(other), Direction.Both$.MODULE$, Blackhole$.MODULE$));
  }

  private static akka.actor.Address address(ActorSystem<?> node) {
    return Cluster.get(node).selfMember().address();
  }

  private static long up(ActorSystem<?> node) {
    int members = 0;
    for (Member member : Cluster.get(node).state().getMembers()) {
      members += member.status().equals(MemberStatus.up()) ? 1 : 0;
    }
    return members;
  }

  private static void await(BooleanSupplier condition) {
    boolean holds =
        Poll.until(Duration.ofMinutes(1), Duration.ofMillis(10), condition::getAsBoolean);
    assertThat(holds).as("the condition holds in time").isTrue();
  }
}
