package leases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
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
import synod.client.GetResult;
import synod.junit.SynodExtension;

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
      CompletionStage<GetResult> read =
          AskPattern.askWithStatus(
              system, replyTo -> new ClientActor.Get("door", replyTo), TIMEOUT, system.scheduler());
      assertTrue(done(read).entry().isEmpty());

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
