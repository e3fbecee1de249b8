package synod.http;

import io.netty.handler.codec.DecoderException;
import io.netty.handler.codec.http2.Http2Exception;
import io.vertx.core.http.HttpClosedException;
import io.vertx.core.http.HttpConnection;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs why connections fail. What any client can cause is no error, and mustn't fill the log. */
public final class ConnectionFailures {
  private static final Logger LOG = LoggerFactory.getLogger(ConnectionFailures.class);

  private ConnectionFailures() {}

  /** Logs this connection's failures from now on, in place of Vert.x. */
  public static void log(HttpConnection connection) {
    connection.exceptionHandler(
        failure -> {
          if (isCausedByClient(failure)) {
            LOG.debug("the connection of {} broke", connection.remoteAddress(), failure);
          } else {
            LOG.error(
                "the connection of {} failed: its requests may get no answer",
                connection.remoteAddress(),
                failure);
          }
        });
  }

  private static boolean isCausedByClient(Throwable failure) {
    return failure instanceof IOException
        || failure instanceof DecoderException
        || failure instanceof Http2Exception
        || failure instanceof HttpClosedException;
  }
}
