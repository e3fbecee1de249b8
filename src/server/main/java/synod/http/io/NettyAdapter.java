package synod.http.io;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.handler.codec.DecoderResult;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.impl.HttpServerConnection;

/**
 * A Netty handler for two cases that Vert.x's API does not cover.
 *
 * <p>First, a request with an unsupported HTTP version is marked as invalid. Invalid requests are
 * labelled HTTP/1.1, so that Vert.x passes them on and the response has a valid version.
 *
 * <p>Second, a client that closes its sending side may still be waiting for its response. The
 * handler reports the event and keeps the connection open.
 */
public final class NettyAdapter extends ChannelInboundHandlerAdapter {
  /** The decoding failure of a request with an unsupported HTTP version. */
  public static final class UnknownVersion extends Exception {
    private static final long serialVersionUID = 1;

    UnknownVersion(String version) {
      super("version " + version);
    }
  }

  private final Runnable inputEnded;

  /**
   * @param inputEnded runs when the client has closed its side of the connection
   */
  public NettyAdapter(Runnable inputEnded) {
    this.inputEnded = inputEnded;
  }

  /**
   * Closes a connection that is being upgraded to HTTP/2 if the upgrade request contains a
   * malformed chunk. Vert.x would report such a chunk as the normal end of the body.
   */
  static void guardUpgrade(HttpConnection connection) {
    ChannelPipeline pipeline =
        ((HttpServerConnection) connection).channelHandlerContext().pipeline();
    if (pipeline.get("h2c") != null) {
      pipeline.addBefore(
          "h2c",
          null,
          new ChannelInboundHandlerAdapter() {
            @Override
            public void channelRead(ChannelHandlerContext context, Object message) {
              if (message instanceof HttpContent chunk && chunk.decoderResult().isFailure()) {
                chunk.release();
                context.close();
              } else {
                context.fireChannelRead(message);
              }
            }
          });
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext context, Object event) {
    if (event instanceof ChannelInputShutdownEvent) {
      inputEnded.run();
    }
    context.fireUserEventTriggered(event);
  }

  @Override
  public void channelRead(ChannelHandlerContext context, Object message) {
    if (message instanceof HttpRequest request) {
      HttpVersion version = request.protocolVersion();
      boolean isKnown =
          version.equals(HttpVersion.HTTP_1_1) || version.equals(HttpVersion.HTTP_1_0);
      if (!isKnown && request.decoderResult().isSuccess()) {
        request.setDecoderResult(DecoderResult.failure(new UnknownVersion(version.text())));
      }
      if (!request.decoderResult().isSuccess()) {
        request.setProtocolVersion(HttpVersion.HTTP_1_1);
      }
    }
    context.fireChannelRead(message);
  }
}
