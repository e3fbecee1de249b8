package synod.cli.console;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import synod.client.config.ClientSettings;
import synod.model.internal.Query;
import synod.model.request.Operation;
import synod.model.request.Outcome;

class ActorWorkerTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @Test
  void anOperationWhoseAskFailsHasAnUnknownOutcome() {
    ActorWorker worker = new ActorWorker(ClientSettings.of("127.0.0.1:1"));
    worker.close();
    assertThat(worker.stopped().toCompletableFuture()).succeedsWithin(TIMEOUT);
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();

    worker.submit(new Operation.LinearizableRead(new Query.Revisions()), null, outcome::complete);

    assertThat(outcome).succeedsWithin(TIMEOUT).isInstanceOf(Outcome.Unknown.class);
  }
}
