package synod.server;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2LocalFlowController;
import io.netty.handler.codec.http2.Http2Stream;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.net.impl.ConnectionBase;

/**
 * Stops a client from sending the rest of a request's body. Bytes that are already in flight are
 * still delivered, so that the caller can account for them. Pausing the request in Vert.x would
 * instead buffer those bytes without accounting. Other streams of an HTTP/2 connection are not
 * affected. Confined to the event loop.
 */
public final class Backpressure {
  private final ChannelHandlerContext channel;
  private final int streamId;

  public Backpressure(HttpServerRequest request) {
    channel = ((ConnectionBase) request.connection()).channelHandlerContext();
    streamId = (int) request.streamId();
  }

  /**
   * Stops reading from an HTTP/1 connection, or stops extending an HTTP/2 stream's flow control
   * window.
   */
  public void pause() {
    allow(0);
  }

  /** Lets the client continue sending, with up to the given number of bytes in flight. */
  public void resume(int bytes) {
    allow(Math.max(bytes, RequestMemory.LARGE_BYTES));
  }

  private void allow(int bytes) {
    if (!(channel.handler() instanceof Http2ConnectionHandler http2)) {
      channel.channel().config().setAutoRead(bytes > 0);
      return;
    }
    Http2Stream stream = http2.connection().stream(streamId);
    if (stream != null) {
      Http2LocalFlowController flow = http2.decoder().flowController();
      try {
        // Netty refills a stream's window up to its initial size, so adjust the initial size.
        flow.incrementWindowSize(stream, bytes - flow.initialWindowSize(stream));
        channel.channel().flush();
      } catch (Http2Exception e) {
        http2.onError(channel, true, e);
      }
    }
  }
}
