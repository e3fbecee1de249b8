package synod.akka;

import static org.assertj.core.api.Assertions.assertThat;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.testkit.typed.javadsl.TestProbe;
import akka.actor.typed.ActorRef;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import synod.client.RemoteGateway;
import synod.client.config.ClientSettings;
import synod.model.internal.Command;
import synod.model.internal.Query;
import synod.model.internal.Result;
import synod.model.request.Operation;
import synod.model.request.Outcome;

/** Tests only the actor wrapper. {@link synod.client.internal.ClientCore} has its own tests. */
class ClientActorTest {
  private static final byte[] KEY = "a".getBytes(StandardCharsets.UTF_8);
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  private final ActorTestKit kit = ActorTestKit.create();
  private final TestProbe<Outcome> caller = kit.createTestProbe(Outcome.class);

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  private ActorRef<ClientActor.Command> client(RemoteGateway gateway) {
    return kit.spawn(
        ClientActor.create(
            ClientSettings.builder().node("n1", "127.0.0.1", gateway.port()).build()));
  }

  @Test
  void operationsAreAnsweredWithTheirOutcomes() {
    try (RemoteGateway gateway = RemoteGateway.store()) {
      ActorRef<ClientActor.Command> client = client(gateway);
      Command put = new Command.Put(KEY, KEY, Command.Condition.NONE, false);
      client.tell(new ClientActor.Execute(new Operation.Write(put), null, caller.getRef()));
      assertThat(caller.receiveMessage(TIMEOUT))
          .isEqualTo(new Outcome.Written(new Result.Applied(1, 1, null), 17));
      Query get = new Query.Get(KEY);
      client.tell(
          new ClientActor.Execute(new Operation.LinearizableRead(get), null, caller.getRef()));
      assertThat(caller.receiveMessage(TIMEOUT)).isInstanceOf(Outcome.Answered.class);
    }
  }

  @Test
  void closingTheActorAnswersUnfinishedOperations() {
    try (RemoteGateway gateway = RemoteGateway.silent()) {
      ActorRef<ClientActor.Command> client = client(gateway);
      Operation read = new Operation.LinearizableRead(new Query.Get(KEY));
      client.tell(new ClientActor.Execute(read, null, caller.getRef()));
      client.tell(new ClientActor.Close());
      assertThat(caller.receiveMessage(TIMEOUT)).isInstanceOf(Outcome.Refused.class);
      kit.createTestProbe().expectTerminated(client, TIMEOUT);
    }
  }
}
