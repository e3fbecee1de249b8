package synod.node.message;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import synod.paxos.Message;

class RoleProtocolTest {
  @Test
  void noMessageOfAnActorCanCarryThePaxosMessagesOfAnotherRole() {
    assertThat(carriedBy(AcceptorMessage.class)).containsExactly(Message.ForAcceptor.class);
    assertThat(carriedBy(ProposerMessage.class)).containsExactly(Message.ForProposer.class);
    assertThat(carriedBy(LearnerMessage.class)).containsExactly(Message.ForLearner.class);
    assertThat(carriedBy(GatewayMessage.class)).containsExactly(Message.ForGateway.class);
  }

  /** Returns the types of the Paxos messages in all records of a sealed protocol. */
  private static Stream<Class<?>> carriedBy(Class<?> protocol) {
    return protocol.isRecord()
        ? Arrays.stream(protocol.getRecordComponents())
            .<Class<?>>map(RecordComponent::getType)
            .filter(Message.class::isAssignableFrom)
        : Arrays.stream(protocol.getPermittedSubclasses()).flatMap(RoleProtocolTest::carriedBy);
  }
}
