package synod.node;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorRefResolver;
import akka.actor.typed.Behavior;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import synod.node.config.ConfigFiles;
import synod.node.config.FreePorts;

/**
 * Messages sent to an actor before it has started are lost, which happens whenever a node restarts.
 * Tests that all later messages arrive.
 */
class LateActorIT {
  @Test
  void anActorThatStartedLateStaysReachable() throws Exception {
    List<Integer> ports = FreePorts.find(2);
    ActorTestKit here = ActorTestKit.create("synod", config(ports.get(0)));
    ActorTestKit there = ActorTestKit.create("synod", config(ports.get(1)));
    try {
      String path = there.system().address() + "/system/late";
      ActorRef<Long> late = ActorRefResolver.get(here.system()).resolveActorRef(path);
      AtomicLong heard = new AtomicLong();
      AtomicLong sent = new AtomicLong();
      ActorRef<Long> early = there.system().systemActorOf(counting(heard), "early", Props.empty());
      ActorRef<Long> known =
          ActorRefResolver.get(here.system())
              .resolveActorRef(there.system().address() + early.path().toStringWithoutAddress());
      // The connection is up, but the receiving actor doesn't exist yet.
      TestCluster.await(
          () -> {
            send(known, sent);
            send(late, sent);
            return heard.get() > 20;
          },
          "the known actor is reached");

      AtomicLong heardLate = new AtomicLong();
      there.system().systemActorOf(counting(heardLate), "late", Props.empty());
      long start = System.nanoTime();
      // Run for much longer than the interval at which Artery would compress actor addresses.
      while (System.nanoTime() - start < 1_500_000_000L) {
        send(late, sent);
        long before = heardLate.get();
        TestCluster.await(
            () -> {
              send(late, sent);
              return heardLate.get() > before;
            },
            "the late actor is still reached");
      }
      assertThat(heardLate.get()).isGreaterThan(20);
    } finally {
      here.shutdownTestKit();
      there.shutdownTestKit();
    }
  }

  private static void send(ActorRef<Long> to, AtomicLong sent) {
    to.tell(sent.incrementAndGet());
  }

  private static Behavior<Long> counting(AtomicLong heard) {
    return Behaviors.receiveMessage(
        message -> {
          heard.incrementAndGet();
          return Behaviors.same();
        });
  }

  /**
   * Returns the default settings, except that Artery advertises its compression tables more often.
   */
  private static Config config(int port) {
    return ConfigFactory.parseString(
            """
            akka.actor.provider = remote
            akka.remote.artery.transport = tcp
            akka.remote.artery.canonical { hostname = 127.0.0.1, port = %d }
            akka.remote.artery.advanced.compression {
              actor-refs.advertisement-interval = 50 ms
              manifests.advertisement-interval = 50 ms
            }
            """
                .formatted(port))
        .withFallback(ConfigFiles.DEFAULT.load());
  }
}
