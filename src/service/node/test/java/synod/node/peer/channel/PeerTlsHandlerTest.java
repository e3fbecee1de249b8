package synod.node.peer.channel;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.Test;

class PeerTlsHandlerTest {
  @Test
  void inputDoesNotPileUpWhileAHandshakeWaitsForItsThread() throws Exception {
    SSLEngine client = SSLContext.getDefault().createSSLEngine();
    client.setUseClientMode(true);
    ByteBuffer hello = ByteBuffer.allocate(1 << 16);
    client.wrap(ByteBuffer.allocate(0), hello);
    SSLEngine server = SSLContext.getDefault().createSSLEngine();
    server.setUseClientMode(false);
    EmbeddedChannel channel = new EmbeddedChannel(new PeerTlsHandler(server, neverRun -> {}));

    channel.writeInbound(Unpooled.wrappedBuffer(hello.flip()));
    channel.writeInbound(Unpooled.wrappedBuffer(new byte[PeerTlsHandler.MAX_WAITING_BYTES]));
    assertThat(channel.isOpen()).isTrue();
    channel.pipeline().fireChannelRead(Unpooled.wrappedBuffer(new byte[1]));
    assertThat(channel.isOpen()).isFalse();
  }
}
