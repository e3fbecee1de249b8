package synod.junit.akka;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.javadsl.Routers;
import akka.actor.typed.receptionist.Receptionist;
import akka.actor.typed.receptionist.ServiceKey;
import akka.cluster.typed.Cluster;
import akka.cluster.typed.ClusterSingleton;
import akka.cluster.typed.Join;
import akka.cluster.typed.SingletonActor;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import synod.client.RangeQuery;
import synod.junit.SynodExtension;
import synod.model.KeyValue;
import synod.platform.concurrent.Poll;

/** Tests the setup that docs/develop/akka.md recommends for a singleton under a lease. */
class SingletonLeaseIT {
  private static final ServiceKey<String> WORKER = ServiceKey.create(String.class, "worker");
  private static final Config SETTINGS =
      ConfigFactory.parseString(
          """
          akka {
            loglevel = OFF
            actor.provider = cluster
            remote.artery.canonical { hostname = 127.0.0.1, port = 0 }
            cluster.singleton.use-lease = "akka.coordination.lease.synod"
            cluster.singleton.lease-retry-interval = 200ms
          }
          """);

  @RegisterExtension static final SynodExtension synod = SynodExtension.nodes(1);

  private final AtomicInteger starts = new AtomicInteger();

  /** The number of the singleton's start that has received the latest message. */
  private final AtomicInteger reached = new AtomicInteger();

  @Test
  void aGroupRouterReachesTheSingletonAgainAfterALostLease() {
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(),
            "shop",
            SETTINGS
                .withFallback(SynodLeaseIT.settings(synod))
                .withFallback(ConfigFactory.defaultReference()));
    try {
      Cluster.get(system).manager().tell(Join.create(system.address()));
      ClusterSingleton.get(system).init(SingletonActor.of(worker(), "worker"));
      ActorRef<String> router = system.systemActorOf(Routers.group(WORKER), "to", Props.empty());
      assertReaches(router, 1);

      KeyValue lease =
          synod.client().range(RangeQuery.prefix("akka/lease/")).block().entries().getFirst();
      synod.client().delete(lease.keyText()).block();

      assertReaches(router, 2);
    } finally {
      system.terminate();
    }
  }

  private Behavior<String> worker() {
    return Behaviors.setup(
        context -> {
          context.getSystem().receptionist().tell(Receptionist.register(WORKER, context.getSelf()));
          int start = starts.incrementAndGet();
          return Behaviors.receiveMessage(
              _ -> {
                reached.set(start);
                return Behaviors.same();
              });
        });
  }

  /** The router drops messages while no singleton runs. */
  private void assertReaches(ActorRef<String> router, int start) {
    boolean isReached =
        Poll.until(
            Duration.ofMinutes(1),
            () -> {
              router.tell("work");
              return reached.get() >= start;
            });
    assertThat(isReached).as("a message reaches start %s of the singleton", start).isTrue();
  }
}
