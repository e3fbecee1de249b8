package synod.server.net;

import io.netty.handler.codec.http2.DefaultHttp2Connection;
import io.netty.handler.codec.http2.Http2CodecUtil;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.collection.IntObjectHashMap;
import java.lang.reflect.Field;
import java.security.SecureRandom;
import org.jspecify.annotations.Nullable;

/**
 * Replaces Netty's table of the streams of an HTTP/2 connection. That table uses the lowest bits of
 * an ID as its position, so a client can choose IDs that all collide. Closing one stream then moves
 * all others, and one write to the socket can close thousands. This table scrambles the IDs with a
 * secret. It supports only what Netty uses: access by an {@code int}, the size, and the values.
 * Confined to the event loop.
 */
final class StreamTable extends IntObjectHashMap<Http2Stream> {
  private static final int SECRET = new SecureRandom().nextInt();
  private static final int SECRET_FACTOR = new SecureRandom().nextInt() | 1;

  private StreamTable() {}

  /** Replaces the table of a new connection, for which Netty has no API. */
  static void install(DefaultHttp2Connection connection) {
    StreamTable table = new StreamTable();
    table.put(Http2CodecUtil.CONNECTION_STREAM_ID, connection.connectionStream());
    try {
      Field field = DefaultHttp2Connection.class.getDeclaredField("streamMap");
      field.setAccessible(true);
      field.set(connection, table);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this version of Netty keeps its streams elsewhere", e);
    }
  }

  /** Each step can be reversed, so different IDs have different keys. */
  private static int keyOf(int id) {
    int key = (id ^ SECRET) * SECRET_FACTOR;
    key = (key ^ (key >>> 16)) * 0x85ebca6b;
    key = (key ^ (key >>> 13)) * 0xc2b2ae35;
    return key ^ (key >>> 16);
  }

  @Override
  public @Nullable Http2Stream get(int id) {
    return super.get(keyOf(id));
  }

  @Override
  public @Nullable Http2Stream put(int id, Http2Stream stream) {
    return super.put(keyOf(id), stream);
  }

  @Override
  public @Nullable Http2Stream remove(int id) {
    return super.remove(keyOf(id));
  }
}
