package leases;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import akka.actor.typed.ActorSystem;
import akka.actor.typed.javadsl.AskPattern;
import akka.coordination.lease.javadsl.Lease;
import akka.coordination.lease.javadsl.LeaseProvider;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import synod.akka.ClientActor;
import synod.junit.SynodExtension;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;

class AkkaTest {
  private static final String LEASE = "akka.coordination.lease.synod";
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @RegisterExtension static final SynodExtension synod = SynodExtension.nodes(1);

  @Test
  void theLeaseAndTheActorRunOnTheApplicationsAkka() {
    Config config =
        ConfigFactory.parseMap(Map.of(LEASE + ".nodes", synod.addresses()))
            .withFallback(ConfigFactory.load());
    ActorSystem<ClientActor.Command> system =
        ActorSystem.create(ClientActor.create(synod.clientSettings()), "application", config);
    try {
      assertEquals(
          System.getProperty("expected"), system.settings().config().getString("akka.version"));
      Operation read = new Operation.LinearizableRead(new Query.Get("door".getBytes(UTF_8)));
      CompletionStage<Outcome> outcome =
          AskPattern.ask(
              system,
              replyTo -> new ClientActor.Execute(read, TIMEOUT, replyTo),
              TIMEOUT,
              system.scheduler());
      assertInstanceOf(Outcome.Answered.class, done(outcome));

      Lease ann = LeaseProvider.get(system).getLease("door", LEASE, "ann");
      Lease bob = LeaseProvider.get(system).getLease("door", LEASE, "bob");
      assertTrue(done(ann.acquire()));
      assertFalse(done(bob.acquire()));
      assertTrue(done(ann.release()));
      assertTrue(done(bob.acquire()));
    } finally {
      system.terminate();
    }
  }

  private static <T> T done(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }
}
