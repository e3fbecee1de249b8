package example;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.Behaviors;
import akka.cluster.typed.ClusterSingleton;
import akka.cluster.typed.SingletonActor;
import java.time.Duration;

/**
 * An Akka application in which only the instance that holds the lease runs the worker.
 * application.conf ties the singleton to the lease.
 */
public final class Reports {
  private enum Tick {
    INSTANCE
  }

  public static void main(String[] arguments) {
    ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), "reports");
    ClusterSingleton.get(system).init(SingletonActor.of(worker(), "worker"));
  }

  private static Behavior<Tick> worker() {
    return Behaviors.withTimers(
        timers -> {
          timers.startTimerWithFixedDelay(Tick.INSTANCE, Duration.ZERO, Duration.ofSeconds(1));
          return Behaviors.receive(
              (context, tick) -> {
                System.out.println("report by " + context.getSystem().address());
                return Behaviors.same();
              });
        });
  }
}
