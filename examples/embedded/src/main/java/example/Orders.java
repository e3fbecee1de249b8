package example;

import akka.actor.typed.ActorRef;
import akka.actor.typed.ActorSystem;
import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.AskPattern;
import akka.actor.typed.javadsl.Behaviors;
import akka.actor.typed.receptionist.Receptionist;
import akka.actor.typed.receptionist.ServiceKey;
import java.nio.file.Path;
import java.time.Duration;
import synod.client.SynodClient;
import synod.client.WriteResult;
import synod.embedded.SynodReplica;

/** An application that numbers orders in the store, so that a restart never repeats a number. */
public final class Orders {
  private static final ServiceKey<String> DESK = ServiceKey.create(String.class, "desk");

  public static void main(String[] arguments) throws InterruptedException {
    ActorSystem<String> application = ActorSystem.create(desk(), "application");
    try (SynodReplica replica =
        SynodReplica.builder("n1").dataDirectory(Path.of("target/data")).start()) {
      if (!replica.awaitReady(Duration.ofMinutes(1))) {
        throw new IllegalStateException("the replica is not ready; the log says why");
      }
      System.out.println("order number " + takeStopRequest(replica, "two chairs"));
      System.out.println("at the desk: " + atTheDesk(application));
    } finally {
      application.terminate();
    }
  }

  /** Uses the key's version, which counts its writes, as the order number. */
  private static long takeStopRequest(SynodReplica replica, String order) {
    try (SynodClient store = replica.client()) {
      WriteResult written = store.put("orders/last", order).toCompletableFuture().join();
      return written.version();
    }
  }

  private static Behavior<String> desk() {
    return Behaviors.setup(
        context -> {
          context.getSystem().receptionist().tell(Receptionist.register(DESK, context.getSelf()));
          return Behaviors.ignore();
        });
  }

  /** Shows that the embedded replica does not affect the application's own Receptionist. */
  private static int atTheDesk(ActorSystem<?> application) {
    return AskPattern.<Receptionist.Command, Receptionist.Listing>ask(
            application.receptionist(),
            (ActorRef<Receptionist.Listing> replyTo) -> Receptionist.find(DESK, replyTo),
            Duration.ofSeconds(10),
            application.scheduler())
        .toCompletableFuture()
        .join()
        .getServiceInstances(DESK)
        .size();
  }
}
