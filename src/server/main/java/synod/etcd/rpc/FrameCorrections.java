package synod.etcd.rpc;

import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2ConnectionDecoder;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListener;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;

/** Adjusts HTTP/2 frames after Netty has processed them and before Vert.x sees them. */
final class FrameCorrections extends Http2FrameListenerDecorator {
  private static final String AFTER_SCHEME = "://";

  private FrameCorrections(Http2FrameListener next) {
    super(next);
  }

  static void install(Http2ConnectionDecoder connection, ChannelHandlerContext channel) {
    FrameCorrections corrections = new FrameCorrections(connection.frameListener());
    connection.frameListener(corrections);
    // Vert.x has already received the first SETTINGS frame, so discard those settings now.
    corrections.onSettingsRead(channel, null);
  }

  /**
   * Discards the client's HTTP/2 settings. Vert.x does not need them, and would otherwise retain
   * thousands of unknown settings.
   */
  @Override
  public void onSettingsRead(ChannelHandlerContext channel, Http2Settings settings) {
    try {
      super.onSettingsRead(channel, new Http2Settings());
    } catch (Http2Exception e) {
      throw new IllegalStateException("Vert.x has refused empty settings", e);
    }
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext channel, int stream, Http2Headers headers, int padding, boolean isLast)
      throws Http2Exception {
    super.onHeadersRead(channel, stream, corrected(headers), padding, isLast);
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext channel,
      int stream,
      Http2Headers headers,
      int dependency,
      short weight,
      boolean isExclusive,
      int padding,
      boolean isLast)
      throws Http2Exception {
    super.onHeadersRead(
        channel, stream, corrected(headers), dependency, weight, isExclusive, padding, isLast);
  }

  /** Some etcdctl commands send a whole URL as the :authority header, which Vert.x would reject. */
  private static Http2Headers corrected(Http2Headers headers) {
    String authority = String.valueOf(headers.authority());
    int scheme = authority.indexOf(AFTER_SCHEME);
    return scheme < 0
        ? headers
        : headers.authority(authority.substring(scheme + AFTER_SCHEME.length()));
  }
}
