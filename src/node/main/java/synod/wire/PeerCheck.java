package synod.wire;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import javax.net.ssl.SSLException;

/**
 * Delays the start of a TLS connection until the handshake is complete and the other side has
 * proved to be a node of this cluster: only then do later handlers see the connection as active.
 */
final class PeerCheck extends ChannelInboundHandlerAdapter {
  private final Encryption encryption;

  PeerCheck(Encryption encryption) {
    this.encryption = encryption;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    // This event is forwarded only after the handshake.
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) throws SSLException {
    if (event instanceof SslHandshakeCompletionEvent done) {
      if (done.isSuccess()) {
        encryption.check(context.pipeline().get(SslHandler.class).engine().getSession());
        context.fireChannelActive();
      }
    } else {
      context.fireUserEventTriggered(event);
    }
  }
}
