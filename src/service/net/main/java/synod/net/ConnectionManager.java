package synod.net;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import synod.access.loop.ClientSurge;
import synod.access.loop.EventLoop;
import synod.access.loop.Ticker;
import synod.access.memory.ConnectionMemoryPool;
import synod.access.memory.ConnectionMemoryPool.Purpose;
import synod.access.memory.MemoryPools;
import synod.access.memory.RequestMemory;
import synod.node.health.Limit;
import synod.node.health.LimitUse;
import synod.node.health.Refusal;

/**
 * Admits the connections and requests of all ports. Confined to the event loop.
 *
 * <p>A connection belongs to the {@link UnauthenticatedConnections} until it sends a request with
 * valid credentials, or one that needs none. It is then <em>admitted</em> to the {@link
 * ConnectionMemoryPool}. If that pool is full, the newcomer is refused, but its probes and the
 * operator's requests are still answered.
 *
 * <p>Invariant: an admitted client loses a connection or a request only if it has stalled, or if it
 * holds far more memory than its requests explain.
 */
final class ConnectionManager {
  private static final Duration TICK = Duration.ofSeconds(1);

  /** How often a stopping server looks for connections that it can close. */
  private static final Duration DRAIN_TICK = Duration.ofMillis(25);

  final EventLoop loop;
  final TimeSliceScheduler timeSlices;
  final StallDetector stallDetector;
  final MemoryPools pools;
  final Http2Options http2;
  final UnansweredClients unanswered = new UnansweredClients();
  final ClientSurge surge;

  private final Runnable onAdmitted;
  private final int maxConnections;
  private final ConnectionMemoryPool open;
  private final LimitUse limits;
  private final UnauthenticatedConnections unauthenticated = new UnauthenticatedConnections();
  private final Set<Connection> all = new HashSet<>();

  /** The size of {@link #all}, for other threads. */
  private volatile int count;

  private final Ticker ticker;
  private boolean isDraining;
  private final CompletableFuture<Void> drained = new CompletableFuture<>();

  /**
   * @param onAdmitted runs whenever a connection is admitted
   */
  ConnectionManager(
      EventLoop loop,
      MemoryPools pools,
      int maxConnections,
      Http2Options http2,
      Runnable onAdmitted,
      ClientSurge surge) {
    this.onAdmitted = onAdmitted;
    this.surge = surge;
    this.loop = loop;
    ticker = new Ticker(loop, TICK, () -> !all.isEmpty(), this::tick);
    this.pools = pools;
    this.maxConnections = maxConnections;
    this.http2 = http2;
    open = pools.open();
    limits = pools.limits();
    stallDetector = new StallDetector(pools, this::exchanges);
    timeSlices = new TimeSliceScheduler(loop, stallDetector::limitUnsent);
    limits.track(Limit.OPEN, open::used, open.limit(Purpose.CONNECTION));
    limits.track(
        Limit.STRANGERS,
        unauthenticated::bytes,
        Math.min(UnauthenticatedConnections.MAX_BYTES, open.size()));
    limits.track(Limit.CONNECTIONS, () -> count, maxAdmitted());
    limits.track(Limit.UNANSWERED, unanswered::lastCount, UnansweredClients.MAX);
    limits.trackWaiting(Limit.REQUESTS, pools.requests()::waiting);
    limits.trackWaiting(
        Limit.RESPONSES, () -> pools.responses().waiting() + pools.metrics().waiting());
    limits.track(Limit.REQUESTS, pools.requests()::used, pools.requests().size());
    limits.track(
        Limit.RESPONSES,
        () -> pools.responses().used() + pools.metrics().used() + stallDetector.unsent(),
        pools.responseBytes());
  }

  /**
   * As in the {@link ConnectionMemoryPool}, a sixteenth of the file descriptors is left to
   * unauthenticated clients.
   */
  private int maxAdmitted() {
    return maxConnections - maxConnections / 16;
  }

  int freeDescriptors() {
    return maxConnections - all.size();
  }

  // Connections

  ConnectionAccount newAccount(String address) {
    return new ConnectionAccount(open, unauthenticated, address);
  }

  void accepted(Connection connection) {
    all.add(connection);
    count = all.size();
    unauthenticated.touch(connection);
    measure(connection);
    ticker.start();
  }

  /** Counts a connection's current memory, and makes room if it has grown beyond the limits. */
  void measure(Connection connection) {
    assert loop.inEventLoop();
    if (connection.isClosed()) {
      return;
    }
    connection.recount();
    long room = Math.min(UnauthenticatedConnections.MAX_BYTES, open.size() - open.used());
    while (!unauthenticated.isEmpty()
        && (unauthenticated.bytes() > room || all.size() > maxConnections)) {
      limits.refused(Refusal.UNAUTHENTICATED_EVICTED);
      unauthenticated.evictionCandidate().abort();
    }
    if (open.used() > open.size()) {
      closeLargestBuffers();
    }
  }

  /** Only buffers can grow beyond the pool, such as the replies to a flood of unread pings. */
  private void closeLargestBuffers() {
    all.forEach(Connection::recount);
    List<Connection> largestFirst =
        all.stream().sorted(Comparator.comparingLong(each -> -each.bufferedHeap())).toList();
    for (Connection connection : largestFirst) {
      if (open.hasRoom(0, Purpose.SHORT) || connection.bufferedHeap() == 0) {
        return;
      }
      limits.refused(Refusal.LARGE_BUFFERS);
      connection.abort();
    }
  }

  void closed(Connection connection) {
    if (!all.remove(connection)) {
      return;
    }
    count = all.size();
    if (connection.account.isAdmitted() && connection.isYoungerThan(UnansweredClients.NEW_FOR)) {
      surge.leftEarly();
    }
    connection.closed();
    unanswered.closed(connection);
    unauthenticated.remove(connection);
    List.copyOf(connection.exchanges).forEach(Exchange::closed);
    if (isDraining && all.isEmpty()) {
      drained.complete(null);
    }
  }

  // Requests

  /** Passes a new request to its API, or refuses it. */
  void admit(Exchange exchange) {
    Connection connection = exchange.connection;
    if (connection.isClosed() || !connection.checkCertificate()) {
      exchange.closed(); // The connection was closed after the request had been read.
      return;
    }
    exchange.measureHeaders();
    connection.dispatcher.identify(exchange);
    boolean isClient = exchange.isKnown() && !connection.isMonitoring;
    if (!hasRoomFor(exchange, isClient)) {
      return;
    }
    connection.add(exchange);
    if (isClient) {
      unanswered.asked(connection);
    }
    exchange.scope().open(memoryFor(exchange, isClient), isClient);
    exchange.setRetryable(false);
    measure(connection);
    if (connection.isClosed()) {
      return;
    }
    if (exchange.hasTooManyHeaders()) {
      exchange.refuse(431, Exchange.TOO_MANY_HEADERS);
    } else {
      connection.dispatcher.handle(exchange);
    }
  }

  private RequestMemory memoryFor(Exchange exchange, boolean isClient) {
    if (isClient) {
      return pools.requests();
    }
    // gRPC needs a content type. No other probe has a body with which to fill this memory.
    boolean isProbe = exchange.isForOperator() && exchange.header("content-type") == null;
    return isProbe ? pools.probes() : pools.unauthenticatedRequests();
  }

  /** Refuses the request if the result is false. */
  private boolean hasRoomFor(Exchange exchange, boolean isClient) {
    Connection connection = exchange.connection;
    if (connection.account.isAdmitted()) {
      return open.hasRoom(exchange.bytes, Purpose.SHORT) || refuse(exchange, Refusal.NEW_STREAM);
    } else if (isClient && tryAdmit(connection, exchange.bytes)) {
      return true;
    } else if (isClient && !exchange.isForOperator()) {
      return refuse(exchange, hasDescriptor() ? Refusal.NEW_CLIENT : Refusal.NO_DESCRIPTOR);
    }
    unauthenticated.touch(connection);
    return connection.exchanges.size() < UnauthenticatedConnections.MAX_STREAMS
        || refuse(exchange, Refusal.UNAUTHENTICATED_REQUEST);
  }

  private boolean refuse(Exchange exchange, Refusal refusal) {
    limits.refused(refusal);
    exchange.refuseAsOverloaded(
        "this node has reached its limit \""
            + refusal.limit().label()
            + "\" on clients; try another member, or try again later");
    return false;
  }

  /** Moves a connection from the unauthenticated clients to the pool, if there is room. */
  private boolean tryAdmit(Connection connection, long requestBytes) {
    if (!hasDescriptor()
        || !open.hasRoom(connection.admittedBytes() + requestBytes, Purpose.CONNECTION)) {
      return false;
    }
    unauthenticated.remove(connection);
    connection.account.admit();
    onAdmitted.run();
    return true;
  }

  private boolean hasDescriptor() {
    return all.size() - unauthenticated.size() < maxAdmitted();
  }

  void closed(Exchange exchange) {
    assert loop.inEventLoop();
    Connection connection = exchange.connection;
    if (!connection.remove(exchange) || connection.isClosed()) {
      return;
    }
    connection.recount();
    if (!connection.account.isAdmitted()) {
      unauthenticated.touch(connection);
    }
  }

  private Stream<Exchange> exchanges() {
    return all.stream().flatMap(connection -> connection.exchanges.stream());
  }

  // Time

  private void tick() {
    unanswered.recount();
    boolean lacksForClients = pools.requests().pollShortage();
    boolean lacksForUnauthenticated = pools.unauthenticatedRequests().pollShortage();
    for (Connection connection : List.copyOf(all)) {
      connection.tick(TICK);
      for (Exchange exchange : List.copyOf(connection.exchanges)) {
        check(exchange, exchange.isKnown() ? lacksForClients : lacksForUnauthenticated);
      }
    }
  }

  private void check(Exchange exchange, boolean isMemoryShort) {
    if (!exchange.response().isClosed() && stallDetector.check(exchange, isMemoryShort)) {
      exchange.body().tick();
      exchange.handler().tick();
    }
  }

  /**
   * Ends open-ended responses, and closes each connection once its other requests are answered.
   *
   * @param timeout the time after which the remaining connections are closed anyway
   * @return completes when all connections are closed
   */
  CompletableFuture<Void> drain(Duration timeout) {
    isDraining = true;
    loop.after(timeout, () -> List.copyOf(all).forEach(Connection::abort));
    new Ticker(loop, DRAIN_TICK, () -> !drained.isDone(), this::keepDraining).start();
    keepDraining();
    return drained;
  }

  /** Requests still arrive on the open connections, and some of them are open-ended. */
  private void keepDraining() {
    exchanges().toList().forEach(exchange -> exchange.handler().stop());
    List.copyOf(all).forEach(Connection::drain);
    if (all.isEmpty()) {
      drained.complete(null);
    }
  }

  boolean isDraining() {
    return isDraining;
  }
}
