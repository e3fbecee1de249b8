package synod.node.peer.channel;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Executor;
import javax.net.ssl.SSLEngine;

/**
 * Closes a connection that sends too much before its handshake is complete. Netty buffers all input
 * while a step of the handshake waits for its thread. Confined to the event loop.
 */
final class PeerTlsHandler extends SslHandler {
  /** Twice the size of the largest handshake message that the JDK accepts. */
  static final int MAX_WAITING_BYTES = 64 << 10;

  PeerTlsHandler(SSLEngine engine, Executor handshakes) {
    super(engine, handshakes);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object bytes) throws Exception {
    super.channelRead(context, bytes);
    if (!handshakeFuture().isSuccess() && actualReadableBytes() > MAX_WAITING_BYTES) {
      context.close();
    }
  }
}
