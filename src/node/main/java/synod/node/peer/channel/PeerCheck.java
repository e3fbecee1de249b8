package synod.node.peer.channel;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import synod.concurrent.Causes;

/**
 * Hides a TLS connection from later handlers until the handshake is complete and the other side has
 * proved to be a node of this cluster.
 */
final class PeerCheck extends ChannelInboundHandlerAdapter {
  private final Encryption encryption;
  private final Consumer<String> report;
  private boolean isVerified;

  /**
   * @param report receives the reason if the handshake or the proof fails
   */
  PeerCheck(Encryption encryption, Consumer<String> report) {
    this.encryption = encryption;
    this.report = report;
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

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable thrown) {
    Throwable cause = thrown instanceof DecoderException ? thrown.getCause() : thrown;
    if (!isVerified && cause instanceof SSLException) {
      // Netty quotes all bytes that are not TLS, which may include a misdirected client's token.
      report.accept(
          cause instanceof NotSslRecordException
              ? "the other side does not use TLS"
              : Causes.printable(cause));
    }
    context.fireExceptionCaught(thrown);
  }
}
