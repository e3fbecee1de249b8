package synod.node.peer.channel;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import javax.net.ssl.SSLException;

/**
 * Hides a TLS connection from later handlers until the handshake is complete and the other side has
 * proved to be a node of this cluster.
 */
final class PeerCheck extends ChannelInboundHandlerAdapter {
  private final Encryption encryption;
  private boolean isVerified;

  PeerCheck(Encryption encryption) {
    this.encryption = encryption;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    // This event is forwarded only after the handshake.
  }

  /** Drops any data that arrived with the handshake if the peer failed the identity check. */
  @Override
  public void channelRead(ChannelHandlerContext context, Object data) {
    if (isVerified) {
      context.fireChannelRead(data);
    } else {
      ReferenceCountUtil.release(data);
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) throws SSLException {
    if (event instanceof SslHandshakeCompletionEvent done) {
      if (done.isSuccess()) {
        encryption.check(context.pipeline().get(SslHandler.class).engine().getSession());
        isVerified = true;
        context.fireChannelActive();
      }
    } else {
      context.fireUserEventTriggered(event);
    }
  }
}
