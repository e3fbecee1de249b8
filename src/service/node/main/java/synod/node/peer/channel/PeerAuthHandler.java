package synod.node.peer.channel;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.DecoderException;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslHandshakeCompletionEvent;
import io.netty.util.ReferenceCountUtil;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;

/**
 * Hides a TLS connection from later handlers until the handshake is complete and the other side has
 * proved to be a node of this cluster.
 */
final class PeerAuthHandler extends ChannelInboundHandlerAdapter {
  private final PeerTls tls;
  private final boolean isIncoming;
  private final Consumer<String> report;

  /** The data that was read before the verification ended. Reading pauses to limit its size. */
  private final Queue<Object> early = new ArrayDeque<>();

  private boolean isVerified;

  /**
   * @param report receives the reason if the handshake or the proof fails
   */
  PeerAuthHandler(PeerTls tls, boolean isIncoming, Consumer<String> report) {
    this.isIncoming = isIncoming;
    this.tls = tls;
    this.report = report;
  }

  @Override
  public void channelActive(ChannelHandlerContext context) {
    // This event is forwarded only after the handshake.
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object data) {
    if (isVerified) {
      context.fireChannelRead(data);
    } else {
      early.add(data);
    }
  }

  @Override
  public void handlerRemoved(ChannelHandlerContext context) {
    early.forEach(ReferenceCountUtil::release);
    early.clear();
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) throws SSLException {
    if (event instanceof SslHandshakeCompletionEvent done) {
      if (done.isSuccess()) {
        verify(context, context.pipeline().get(SslHandler.class).engine().getSession());
      }
    } else {
      context.fireUserEventTriggered(event);
    }
  }

  private void verify(ChannelHandlerContext context, SSLSession session) throws SSLException {
    tls.check(session);
    if (!isIncoming) {
      admit(context);
      return;
    }
    context.channel().config().setAutoRead(false);
    InetSocketAddress source = (InetSocketAddress) context.channel().remoteAddress();
    tls.checkSource(session, source.getAddress())
        .thenAcceptAsync(refusal -> sourceChecked(context, refusal), context.executor());
  }

  private void sourceChecked(ChannelHandlerContext context, Optional<String> refusal) {
    if (refusal.isPresent()) {
      exceptionCaught(context, new SSLException(refusal.get()));
    } else if (context.channel().isActive()) {
      context.channel().config().setAutoRead(true);
      admit(context);
    }
  }

  private void admit(ChannelHandlerContext context) {
    isVerified = true;
    context.fireChannelActive();
    while (!early.isEmpty()) {
      context.fireChannelRead(early.remove());
    }
    context.fireChannelReadComplete();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext context, Throwable thrown) {
    Throwable cause = thrown instanceof DecoderException ? thrown.getCause() : thrown;
    if (!isVerified && cause instanceof SSLException) {
      report.accept(TlsFailures.reason(cause));
    }
    context.fireExceptionCaught(thrown);
  }
}
