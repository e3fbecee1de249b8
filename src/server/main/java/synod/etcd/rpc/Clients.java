package synod.etcd.rpc;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.handler.flush.FlushConsolidationHandler;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.http.HttpServerRequest;
import io.vertx.core.http.impl.HttpServerConnection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import synod.server.ClientLimits;
import synod.server.Sockets;

/**
 * Limits the connections and streams of all clients. Every request counts as a stream, regardless
 * of its path. A stream is counted until HTTP/2 closes it, which can be long after the response was
 * written. Unauthenticated streams have a separate limit, so they never evict authenticated
 * streams. Confined to the event loop.
 */
public final class Clients {
  /**
   * A stream counts as one additional stream for each multiple of this many heap bytes in its
   * headers.
   */
  private static final int HEADER_BYTES_PER_STREAM = 2 << 10;

  /** Heap overhead of one header, excluding its name and value. */
  private static final int HEADER_OVERHEAD_BYTES = 128;

  /** Maximum number of flushes that are combined into one within an event loop iteration. */
  private static final int MAX_FLUSHES_JOINED = 256;

  /** The name of the Vert.x handler that closes idle connections. */
  private static final String IDLE = "idle";

  /** The open connections, least recently used first. */
  private final Map<HttpConnection, Client> clients = new LinkedHashMap<>(16, 0.75f, true);

  private final Shares<String> connections = new Shares<>();
  private final int maxConnections;
  private final Pool known;
  private final Pool unauthenticated;

  /** All limits are counts, not bytes. A stream with large headers counts as several streams. */
  public Clients(int maxConnections, int maxStreams, int maxUnauthenticatedStreams) {
    this.maxConnections = maxConnections;
    known = new Pool(maxStreams);
    unauthenticated = new Pool(maxUnauthenticatedStreams);
  }

  /** One connection. */
  private final class Client {
    private final HttpConnection connection;
    private final ChannelHandlerContext channel;
    private final String address;

    /** Open streams by ID, oldest first. */
    private final Map<Integer, OpenStream> streams = new LinkedHashMap<>(2);

    /** Whether any request on this connection had valid credentials. */
    private boolean isKnown;

    Client(HttpConnection connection) {
      this.connection = connection;
      channel = ((HttpServerConnection) connection).channelHandlerContext();
      address = connection.remoteAddress().hostAddress();
    }

    void close() {
      forget();
      Sockets.abort(connection);
    }

    void forget() {
      if (clients.remove(connection) != null) {
        connections.add(address, -1);
        List.copyOf(streams.values()).forEach(OpenStream::closed);
      }
    }
  }

  /** The streams that share one limit. */
  private static final class Pool {
    private final int limit;
    private final Shares<String> ofAddresses = new Shares<>();
    private final Shares<Client> ofClients = new Shares<>();

    Pool(int limit) {
      this.limit = limit;
    }

    void add(Client client, int weight) {
      ofAddresses.add(client.address, weight);
      ofClients.add(client, weight);
    }

    /**
     * Makes room for a new stream by evicting the oldest streams. They are taken from the busiest
     * connection of the busiest client address.
     */
    boolean makeRoom(Client client, int weight) {
      while (ofClients.total() + weight > limit) {
        String address = ofAddresses.giverTo(client.address).orElse(client.address);
        Client giver = ofClients.largest(other -> other.address.equals(address)).orElse(client);
        if (giver == client) {
          return false;
        }
        giver.streams.values().stream()
            .filter(stream -> stream.pool == this)
            .findFirst()
            .orElseThrow()
            .abort();
      }
      return true;
    }
  }

  /** A request and its response. */
  public final class OpenStream {
    private final Client client;
    private final int id;
    private final Pool pool;
    private final int weight;
    private boolean isOpen;
    private boolean isRepeatable = true;

    private OpenStream(Client client, HttpServerRequest request, Pool pool) {
      this.client = client;
      this.pool = pool;
      id = (int) request.streamId();
      int bytes = String.valueOf(request.uri()).length();
      for (Map.Entry<String, String> header : request.headers()) {
        bytes += HEADER_OVERHEAD_BYTES + header.getKey().length() + header.getValue().length();
      }
      // A /v1 response may buffer one chunk outside all memory budgets, so it counts as several
      // streams.
      boolean holdsPart =
          pool == known && id > 0 && String.valueOf(request.path()).startsWith("/v1");
      weight = (holdsPart ? 4 : 1) + bytes / HEADER_BYTES_PER_STREAM;
    }

    /** Whether the request has valid credentials, or needs none. */
    boolean isKnown() {
      return pool == known;
    }

    /** The estimated heap size of the stream in bytes, excluding its messages. */
    long bytes() {
      return (long) ClientLimits.STREAM_BYTES * weight;
    }

    /** Sets whether the client may send the request again without applying a write twice. */
    void setRepeatable(boolean isRepeatable) {
      this.isRepeatable = isRepeatable;
    }

    /**
     * Ends the stream immediately and drops its unsent data. A gRPC client sees UNAVAILABLE and
     * retries, or sees INTERNAL if a write may have been applied. CANCELLED is never used, because
     * etcd's clients abandon a watch when they receive that status.
     */
    void abort() {
      closed();
      if (client.channel.handler() instanceof Http2ConnectionHandler http2) {
        // Vert.x cannot reset a stream whose last frame is still blocked by flow control.
        Http2Error error = isRepeatable ? Http2Error.REFUSED_STREAM : Http2Error.INTERNAL_ERROR;
        Http2Stream stream = http2.connection().stream(id);
        if (stream != null) {
          http2.resetStream(client.channel, id, error.code(), client.channel.newPromise());
          stream.close(); // Otherwise Netty keeps the stream until the client reads the reset.
          client.channel.flush();
        }
      } else {
        client.close();
      }
    }

    private void closed() {
      if (isOpen) {
        isOpen = false;
        client.streams.remove(id, this);
        pool.add(client, -weight);
      }
    }
  }

  /** Called when the client has sent its first bytes. */
  public void opened(HttpConnection connection) {
    Client client = new Client(connection);
    Sockets.established(connection);
    ChannelPipeline pipeline = client.channel.pipeline();
    if (client.channel.handler() instanceof Http2ConnectionHandler http2) {
      FrameCorrections.install(http2.decoder(), client.channel);
      // Combine flushes. Vert.x would otherwise make separate system calls for the headers and the
      // body of every response.
      pipeline.addBefore(
          client.channel.name(), null, new FlushConsolidationHandler(MAX_FLUSHES_JOINED, true));
      http2
          .connection()
          .addListener(
              new Http2ConnectionAdapter() {
                @Override
                public void onStreamClosed(Http2Stream stream) {
                  Optional.ofNullable(client.streams.get(stream.id()))
                      .ifPresent(OpenStream::closed);
                }
              });
    }
    if (pipeline.get(IDLE) != null) {
      // From now on the connection may be idle indefinitely, as watches often are.
      pipeline.remove(IDLE);
    }
    Client leaving = clients.size() < maxConnections ? null : leavingFor(client);
    clients.put(connection, client);
    connections.add(client.address, 1);
    connection.closeHandler(closed -> client.forget());
    if (leaving != null) {
      leaving.close();
    }
  }

  /**
   * Chooses the connection to evict to make room for a new one. Prefers a connection that never had
   * valid credentials, then an idle connection, then a connection from the busiest address.
   */
  private Client leavingFor(Client client) {
    Optional<String> giver = connections.giverTo(client.address);
    Predicate<Client> isOfGiver = other -> other.address.equals(giver.orElse(null));
    return leastRecent(isOfGiver.and(other -> !other.isKnown))
        .or(() -> leastRecent(other -> !other.isKnown))
        .or(() -> leastRecent(other -> other.streams.isEmpty()))
        .or(() -> leastRecent(isOfGiver))
        .orElse(client);
  }

  private Optional<Client> leastRecent(Predicate<Client> isCandidate) {
    return clients.values().stream().filter(isCandidate).findFirst();
  }

  /**
   * Admits a new request, or aborts it if the stream limit is reached.
   *
   * @param isKnown whether the request has valid credentials, or needs none
   * @return empty if the request must not be answered
   */
  public Optional<OpenStream> admit(HttpServerRequest request, boolean isKnown) {
    Client client = clients.get(request.connection());
    if (client == null) {
      return Optional.empty(); // The connection was closed after the request had been read.
    }
    if (isKnown && !client.isKnown) {
      client.isKnown = true;
      Sockets.authenticated(request.connection());
    }
    OpenStream stream = new OpenStream(client, request, isKnown ? known : unauthenticated);
    if (!stream.pool.makeRoom(client, stream.weight)) {
      stream.abort();
      return Optional.empty();
    }
    stream.isOpen = true;
    stream.isRepeatable = false;
    stream.pool.add(client, stream.weight);
    Optional.ofNullable(client.streams.put(stream.id, stream)).ifPresent(OpenStream::closed);
    if (!(client.channel.handler() instanceof Http2ConnectionHandler)) {
      request.response().endHandler(ended -> stream.closed());
    }
    return Optional.of(stream);
  }
}
