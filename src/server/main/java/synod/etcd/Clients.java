package synod.etcd;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.impl.HttpServerConnection;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The connections of all clients. At the limit a new one replaces that which has been idle longest;
 * while none is idle, one of the client with the most. Belongs to the event loop.
 */
final class Clients {
  private static final int MAX_CONNECTIONS = 1024;

  /** Limit on the flushes of one turn of the event loop that become a single one. */
  private static final int MAX_FLUSHES_JOINED = 256;

  /** Vert.x's name of the handler that closes a connection on which nothing is sent. */
  private static final String IDLE = "idle";

  /** Open calls by connection; least recently used first. */
  private final Map<HttpConnection, Integer> calls = new LinkedHashMap<>(16, 0.75f, true);

  private final Shares shares = new Shares();

  /** Called once the client has begun to speak. */
  void opened(HttpConnection connection) {
    ChannelHandlerContext channel = ((HttpServerConnection) connection).channelHandlerContext();
    if (channel.handler() instanceof Http2ConnectionHandler http2) {
      UrlsAsAuthority.allow(http2.decoder());
      // Vert.x flushes headers and body of every answer, with a system call each.
      channel
          .pipeline()
          .addBefore(channel.name(), null, new FlushConsolidationHandler(MAX_FLUSHES_JOINED, true));
    }
    ChannelPipeline pipeline = channel.pipeline();
    if (pipeline.get(IDLE) != null) {
      // From now on it may be silent for any time, as watches are.
      pipeline.remove(IDLE);
    }
    if (calls.size() >= MAX_CONNECTIONS) {
      HttpConnection leaving = leavingFor(connection);
      forget(leaving);
      leaving.close();
      if (leaving == connection) {
        return;
      }
    }
    calls.put(connection, 0);
    shares.add(address(connection));
    connection.closeHandler(closed -> forget(connection));
  }

  private HttpConnection leavingFor(HttpConnection connection) {
    return calls.entrySet().stream()
        .filter(entry -> entry.getValue() == 0)
        .map(Map.Entry::getKey)
        .findFirst()
        .or(
            () ->
                shares
                    .giverTo(address(connection))
                    .flatMap(
                        giver ->
                            calls.keySet().stream()
                                .filter(each -> address(each).equals(giver))
                                .findFirst()))
        .orElse(connection);
  }

  private void forget(HttpConnection connection) {
    if (calls.remove(connection) != null) {
      shares.remove(address(connection));
    }
  }

  private static String address(HttpConnection connection) {
    return connection.remoteAddress().hostAddress();
  }

  void callBegins(HttpConnection connection) {
    calls.computeIfPresent(connection, (same, open) -> open + 1);
  }

  void callEnds(HttpConnection connection) {
    calls.computeIfPresent(connection, (same, open) -> open - 1);
  }
}
