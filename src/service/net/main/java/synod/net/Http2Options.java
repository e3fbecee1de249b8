package synod.net;

import java.time.Duration;

/**
 * The settings of HTTP/2 connections. As in etcd, no pings are sent if either time is zero.
 *
 * @param maxStreams the maximum number of concurrent requests on one connection
 * @param pingInterval the time without a sign of life after which a client is sent a ping
 * @param pingTimeout the further time without a sign of life after which the connection is closed
 */
public record Http2Options(long maxStreams, Duration pingInterval, Duration pingTimeout) {
  /** By default, the number of streams is limited only by the node's memory. */
  public static final Http2Options DEFAULT =
      new Http2Options(Long.MAX_VALUE, Duration.ofSeconds(30), Duration.ofSeconds(60));

  boolean sendsPings() {
    return !pingInterval.isZero() && !pingTimeout.isZero();
  }
}
