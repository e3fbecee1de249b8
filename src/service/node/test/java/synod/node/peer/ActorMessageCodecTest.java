package synod.node.peer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import synod.model.bytes.CodecException;
import synod.node.message.RelayMessage;
import synod.node.peer.channel.PeerChannels;

class ActorMessageCodecTest {
  @Test
  void aRelayMessageArrivesAsItWasSent() {
    for (RelayMessage.Kind kind : RelayMessage.Kind.values()) {
      var sent = new RelayMessage.FromNode("n1", kind, Long.MAX_VALUE, new byte[] {0, -1});
      assertThat(ActorMessageCodec.decode(ActorMessageCodec.encode("relay", sent)))
          .usingRecursiveComparison()
          .isEqualTo(sent);
    }
  }

  @Test
  void aPeerCannotNameAClass() {
    byte[] content = {2, 'n', '1', 0, 0};
    var named =
        new PeerChannels.ActorMessage("relay", RelayMessage.FromNode.class.getName(), content);
    assertThatThrownBy(() -> ActorMessageCodec.decode(named))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("type of the message is unknown");
  }

  @Test
  void anUnknownKindIsRefused() {
    var message = new PeerChannels.ActorMessage("relay", "relay", new byte[] {2, 'n', '1', -1, 0});
    assertThatThrownBy(() -> ActorMessageCodec.decode(message))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("255 is no kind");
  }
}
