package synod.http;

import io.netty.channel.ChannelConfig;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.TooLongHttpHeaderException;
import io.netty.handler.codec.http.TooLongHttpLineException;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.HttpVersion;
import io.vertx.core.http.impl.HttpServerConnection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import synod.http.io.Authorization;
import synod.http.io.HttpExchange;
import synod.http.io.HttpRequest;
import synod.http.io.HttpResponse;
import synod.http.io.NettyAdapter;
import synod.http.io.Problem;
import synod.http.io.RequestTarget;
import synod.server.ClientLimits;
import synod.server.EventLoop;
import synod.server.RequestMemory;
import synod.server.Sockets;

/**
 * Tracks the connections to the HTTP server and their requests. At the connection limit, a new
 * connection evicts the connection that has been idle longest. If none is idle, a few extra
 * connections are accepted for monitoring and operators. Confined to the event loop.
 */
final class Connections {
  /**
   * Maximum number of headers in a request. A parsed header takes far more memory than its text.
   */
  static final int MAX_HEADERS = 100;

  private static final Logger LOG = LoggerFactory.getLogger(Connections.class);

  /** All HTTP methods. Each resource rejects the methods that it does not support. */
  private static final Set<String> METHODS =
      Set.of("GET", "HEAD", "PUT", "POST", "DELETE", "PATCH", "OPTIONS", "TRACE", "CONNECT");

  /**
   * Resources for monitoring and operators, which are served even when all connections are busy.
   */
  private static final Set<String> FOR_OPERATORS =
      Set.of("/health/live", "/health/ready", "/metrics", "/v1/status", "/v1/log-level");

  private final EventLoop loop;
  private final Router router;
  private final Authorization authorization;

  /** Maximum number of regular connections. Extra connections serve only probes and operators. */
  private final int maxConnections;

  /**
   * Number of extra connections allowed for probes and operators when all regular connections are
   * busy.
   */
  private final int reserve;

  // Separate memory pools for unfinished requests, excluding their bodies, so that one kind of
  // request cannot starve another.
  private final RequestMemory ofClients;
  private final RequestMemory ofStrangers;
  private final RequestMemory ofOperators;
  private final RequestMemory ofProbes;

  /** The open connections, least recently used first. */
  private final Map<HttpConnection, Client> clients = new LinkedHashMap<>(16, 0.75f, true);

  /** The state of one connection. */
  private static final class Client {
    /** The request that is being answered; null while the connection is idle. */
    private HttpExchange exchange;

    /** Whether the connection was accepted beyond the limit. */
    private final boolean isExtra;

    /** Whether the client has closed its sending side. */
    private boolean inputEnded;

    Client(boolean isExtra) {
      this.isExtra = isExtra;
    }

    boolean isEvictable() {
      return exchange == null || exchange.isWaiting();
    }
  }

  Connections(EventLoop loop, Router router, Authorization authorization, ClientLimits limits) {
    this.loop = loop;
    this.router = router;
    this.authorization = authorization;
    maxConnections = limits.httpConnections();
    reserve = limits.monitoringConnections();
    ofClients = new RequestMemory(limits.httpRequestBytes());
    ofStrangers = new RequestMemory(limits.minorBytes());
    ofOperators = new RequestMemory(limits.minorBytes());
    ofProbes = new RequestMemory(limits.minorBytes());
  }

  void opened(HttpConnection connection) {
    ChannelHandlerContext channel = ((HttpServerConnection) connection).channelHandlerContext();
    Sockets.established(connection);
    channel.pipeline().addBefore("handler", "wire", new NettyAdapter(() -> inputEnded(connection)));
    ChannelConfig config = channel.channel().config();
    config.setOption(ChannelOption.ALLOW_HALF_CLOSURE, true);
    config.setWriteBufferWaterMark(
        new WriteBufferWaterMark(HttpExchange.PART_BYTES / 2, HttpExchange.PART_BYTES));
    if (clients.size() >= maxConnections) {
      makeRoom();
    }
    clients.put(connection, new Client(clients.size() >= maxConnections));
    connection.closeHandler(closed -> clients.remove(connection));
  }

  /**
   * Handles a client that has closed its sending side. The client has either disconnected or is
   * waiting for its last responses. Short responses are therefore still sent, but long-running
   * responses are ended.
   */
  private void inputEnded(HttpConnection connection) {
    Client client = clients.get(connection);
    if (client == null || client.exchange == null || client.exchange.isLong()) {
      connection.close();
    } else {
      client.inputEnded = true;
      client.exchange.request().setWaiting(true);
      client.exchange.whenSent(() -> closeIfIdle(connection, client));
    }
  }

  /** Closes the connection only if it is idle; pipelined requests may still be unanswered. */
  private static void closeIfIdle(HttpConnection connection, Client client) {
    if (client.exchange == null) {
      connection.close();
    }
  }

  /**
   * Closes an idle or waiting connection. If there is no such connection and the extra connections
   * for operators are also in use, closes the least recently used connection.
   */
  private void makeRoom() {
    HttpConnection idle =
        clients.entrySet().stream()
            .filter(entry -> entry.getValue().isEvictable())
            .map(Map.Entry::getKey)
            .findFirst()
            .orElse(null);
    if (idle == null && clients.size() >= maxConnections + reserve) {
      idle = clients.keySet().iterator().next();
    }
    if (idle != null) {
      clients.remove(idle);
      Sockets.abort(idle);
    }
  }

  /**
   * Handles a request that arrived on another port. The server for that port enforces its own
   * connection limit.
   */
  void requestElsewhere(HttpServerRequest wire, boolean isMonitoringPort) {
    if (!isRefused(wire)) {
      serve(new HttpExchange(loop, wire, () -> {}), isMonitoringPort);
    }
  }

  private void serve(HttpExchange exchange, boolean isMonitoringPort) {
    HttpRequest request = exchange.request();
    RequestMemory memory;
    if (RequestTarget.path(request).startsWith("/health/")) {
      memory = ofProbes;
    } else if (isMonitoringPort || isForOperators(request)) {
      memory = ofOperators;
    } else {
      memory = authorization.isAuthenticated(request) ? ofClients : ofStrangers;
    }
    exchange.serve(memory, isMonitoringPort ? router::monitor : router::answer);
  }

  private static boolean isForOperators(HttpRequest request) {
    return FOR_OPERATORS.contains(RequestTarget.path(request));
  }

  private boolean isRefused(HttpServerRequest wire) {
    if (wire.headers().entries().size() > MAX_HEADERS) {
      refuse(
          wire,
          Problem.plain(
              431,
              "Request Header Fields Too Large",
              "a request may have at most " + MAX_HEADERS + " headers"));
      return true;
    }
    if (!METHODS.contains(wire.method().name())) {
      refuse(wire, Problem.plain(501, "Not Implemented", "this HTTP method is unknown"));
      return true;
    }
    if (wire.version() == HttpVersion.HTTP_1_1 && wire.headers().getAll("Host").size() != 1) {
      refuse(wire, Problem.invalid("a request needs exactly one Host header").toResponse());
      return true;
    }
    return false;
  }

  void request(HttpServerRequest wire) {
    if (isRefused(wire)) {
      return;
    }
    Client client = clients.get(wire.connection());
    if (client == null) {
      // The connection was evicted after this request had been sent.
      wire.connection().close();
      return;
    }
    HttpExchange exchange = new HttpExchange(loop, wire, () -> client.exchange = null);
    client.exchange = exchange;
    if (client.inputEnded) {
      exchange.whenSent(() -> closeIfIdle(wire.connection(), client));
    }
    if (client.isExtra && clients.size() > maxConnections && !isForOperators(exchange.request())) {
      exchange.send(
          new Problem(
                  Problem.Type.OVERLOADED,
                  "all " + maxConnections + " connections to this node are busy")
              .withHeader("Connection", "close")
              .toResponse());
      return;
    }
    serve(exchange, false);
  }

  /**
   * Responds to malformed HTTP requests and unsupported HTTP versions. Logs at debug level only, so
   * that anyone who can reach the port cannot fill the log.
   */
  void invalid(HttpServerRequest wire) {
    Throwable cause = wire.decoderResult().cause();
    LOG.debug("refused an invalid request: {}", String.valueOf(cause));
    refuse(wire, explain(cause));
  }

  private static HttpResponse explain(Throwable cause) {
    if (cause instanceof TooLongHttpLineException) {
      return Problem.plain(414, "URI Too Long", "the URL exceeds this server's limit");
    }
    if (cause instanceof TooLongHttpHeaderException || cause instanceof TooLongFrameException) {
      return Problem.plain(
          431, "Request Header Fields Too Large", "the headers exceed this server's limit");
    }
    String detail = String.valueOf(cause.getMessage());
    // Netty reports an unparsable HTTP version only in the exception message.
    return cause instanceof NettyAdapter.UnknownVersion || detail.contains("version")
        ? Problem.plain(505, "HTTP Version Not Supported", "this server speaks HTTP/1.1")
        : Problem.invalid("the request is not valid HTTP: " + detail).toResponse();
  }

  private void refuse(HttpServerRequest wire, HttpResponse answer) {
    new HttpExchange(loop, wire, () -> {}).send(answer.addHeader("Connection", "close"));
  }

  /** Ends all open-ended streams. */
  void endStreams() {
    loop.execute(
        () ->
            List.copyOf(clients.values()).stream()
                .map(client -> client.exchange)
                .filter(Objects::nonNull)
                .forEach(HttpExchange::stopStream));
  }
}
