package synod.server.net;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;
import synod.node.config.HeapBudget;
import synod.server.EventLoop;
import synod.server.RequestMemory;
import synod.server.net.Exchange.Kind;

/**
 * Admits the connections and requests of all ports, and decides which client loses its place when a
 * limit is reached. Confined to the event loop.
 */
final class Connections {
  /** Maximum time for a new connection to complete its handshake and begin its first message. */
  private static final Duration FIRST_MESSAGE_WITHIN = Duration.ofSeconds(10);

  /** Time after which an incomplete request can be evicted to free memory for other requests. */
  private static final Duration EVICTABLE_AFTER = Duration.ofSeconds(1);

  private static final Duration TICK = Duration.ofSeconds(1);

  /** How often a stopping server looks for connections that it can close. */
  private static final Duration DRAIN_TICK = Duration.ofMillis(25);

  /**
   * Maximum total of the memory that Netty holds for all connections: unfinished headers and
   * frames, and unread output such as the replies to a flood of pings. Netty limits this memory
   * only per connection, if at all.
   */
  private static final long MAX_BUFFERED_BYTES =
      Connection.HEAP * HeapBudget.SOCKETS.of(HeapBudget.MINIMUM_HEAP);

  /**
   * An authenticated connection may hold this many times as much memory as an unauthenticated one
   * before it is closed.
   */
  private static final int PRIVILEGE = 32;

  /**
   * Maximum number of connections or requests that one step ends of its own accord. Closing one
   * takes tens of microseconds, and a large heap admits tens of thousands.
   */
  private static final int ENDED_PER_STEP = 256;

  final EventLoop loop;
  final ClientLimits limits;
  final Turns turns;
  final long maxStreamsPerConnection;

  private final Set<Connection> all = new HashSet<>();

  /** Connections that are not established yet, oldest first. */
  private final Set<Connection> fresh = new LinkedHashSet<>();

  private final Shares<String> freshOfAddresses = new Shares<>();

  private final Group clients;

  /** Monitoring connections are counted separately, so that they cannot evict other clients. */
  private final Group monitors;

  private final Map<Kind, Pool> pools = new EnumMap<>(Kind.class);

  private long buffered;

  /** See {@link ClientLimits#tableGrowth}. */
  private long tableGrowth;

  /** The total size of the small responses that have not been written yet. */
  private long unsent;

  private boolean isTicking;
  private boolean isDraining;
  private final CompletableFuture<Void> drained = new CompletableFuture<>();

  /**
   * @param requests the memory for the requests of authenticated clients
   */
  Connections(
      EventLoop loop, ClientLimits limits, RequestMemory requests, long maxStreamsPerConnection) {
    this.loop = loop;
    this.limits = limits;
    this.maxStreamsPerConnection = Math.min(maxStreamsPerConnection, limits.streams());
    turns = new Turns(loop, this::limitUnsent);
    clients = new Group(limits.connections(), limits.monitoringConnections());
    monitors = new Group(limits.monitoringConnections(), 0);
    int few = limits.minorStreams();
    pools.put(Kind.CLIENT, new Pool(limits.streams(), requests));
    pools.put(Kind.UNAUTHENTICATED, new Pool(few, new RequestMemory(limits.strangerBytes())));
    pools.put(Kind.OPERATOR, new Pool(few, new RequestMemory(limits.minorBytes())));
    pools.put(Kind.PROBE, new Pool(few, new RequestMemory(limits.minorBytes())));
  }

  // Connections

  /** The established connections that share one limit. */
  private static final class Group {
    private final int limit;

    /** The number of extra connections for probes and operators while all others are busy. */
    private final int reserve;

    /** Least recently used first. */
    private final Set<Connection> members = new LinkedHashSet<>();

    /** The members that never had valid credentials, least recently used first. */
    private final Set<Connection> strangers = new LinkedHashSet<>();

    /** The members without a request, in the order in which they became idle. */
    private final Set<Connection> idle = new LinkedHashSet<>();

    private final Shares<String> ofAddresses = new Shares<>();

    Group(int limit, int reserve) {
      this.limit = limit;
      this.reserve = reserve;
    }

    void add(Connection connection) {
      while (members.size() >= limit) {
        Optional<Connection> leaving = leavingFor(connection);
        if (leaving.isEmpty()) {
          break;
        }
        leaving.get().abort();
      }
      connection.isExtra = members.size() >= limit;
      members.add(connection);
      strangers.add(connection);
      idle.add(connection);
      ofAddresses.add(connection.address, 1);
      if (members.size() > limit + reserve) {
        first(members, other -> other.isExtra).orElse(connection).abort();
      }
    }

    /**
     * Chooses the connection to evict for a new one. Prefers a connection that never had valid
     * credentials, then an idle or waiting connection, then a connection from the busiest address.
     */
    private Optional<Connection> leavingFor(Connection connection) {
      if (!strangers.isEmpty()) {
        Connection oldest = strangers.iterator().next();
        return Optional.of(
            strangers.size() == 1 ? oldest : ofGiver(strangers, connection).orElse(oldest));
      }
      return first(idle, any -> true)
          .or(() -> first(members, Group::isOnlyWaiting))
          .or(() -> ofGiver(members, connection));
    }

    private static boolean isOnlyWaiting(Connection connection) {
      for (Exchange exchange : connection.exchanges) {
        if (!exchange.isEvictable()) {
          return false;
        }
      }
      return true;
    }

    private Optional<Connection> ofGiver(Set<Connection> candidates, Connection taker) {
      return ofAddresses
          .giverTo(taker.address)
          .flatMap(giver -> first(candidates, other -> other.address.equals(giver)));
    }

    private static Optional<Connection> first(Set<Connection> all, Predicate<Connection> fits) {
      return all.stream().filter(fits).findFirst();
    }

    void remove(Connection connection) {
      if (members.remove(connection)) {
        strangers.remove(connection);
        idle.remove(connection);
        ofAddresses.add(connection.address, -1);
      }
    }
  }

  private Group group(Connection connection) {
    return connection.isMonitoring ? monitors : clients;
  }

  /**
   * Accepting is faster than reading. The rest of a burst therefore stays in the kernel's backlog,
   * so that it does not evict connections whose first request only waits for its turn.
   */
  boolean mayAccept() {
    return turns.newcomers() <= limits.newConnections() / 2;
  }

  void accepted(Connection connection) {
    all.add(connection);
    fresh.add(connection);
    freshOfAddresses.add(connection.address, 1);
    if (fresh.size() > limits.newConnections()) {
      String busiest = freshOfAddresses.largest(any -> true).orElseThrow();
      fresh.stream().filter(each -> each.address.equals(busiest)).findFirst().orElseThrow().abort();
    }
    if (!isTicking) {
      isTicking = true;
      loop.after(TICK, this::tick);
    }
  }

  /** From now on, the connection counts against the connection limit, and may be idle forever. */
  void established(Connection connection) {
    if (removeFresh(connection)) {
      group(connection).add(connection);
      // Otherwise, the next tick would check the certificates of all new connections in one turn.
      connection.checkCertificate();
    }
  }

  private boolean removeFresh(Connection connection) {
    boolean wasFresh = fresh.remove(connection);
    if (wasFresh) {
      freshOfAddresses.add(connection.address, -1);
    }
    return wasFresh;
  }

  void closed(Connection connection) {
    if (!all.remove(connection)) {
      return;
    }
    connection.closed();
    removeFresh(connection);
    group(connection).remove(connection);
    buffered -= connection.counted;
    tableGrowth -= connection.tableSize - ClientLimits.TYPICAL_STREAMS;
    List<Exchange> open = List.copyOf(connection.exchanges);
    if (open.size() == 1) {
      open.get(0).closed();
    } else {
      // The requests count against their limits until their turn comes.
      open.forEach(exchange -> loop.pace(exchange::closed));
    }
    if (isDraining && all.isEmpty()) {
      drained.complete(null);
    }
  }

  // Requests

  /**
   * The requests of one kind. A request counts until its exchange is closed, which can be long
   * after the response was queued.
   */
  private static final class Pool {
    private final int limit;
    private final RequestMemory memory;
    private final Shares<String> ofAddresses = new Shares<>();
    private final Shares<Connection> ofConnections = new Shares<>();

    Pool(int limit, RequestMemory memory) {
      this.limit = limit;
      this.memory = memory;
    }

    void add(Connection connection, int weight) {
      ofAddresses.add(connection.address, weight);
      ofConnections.add(connection, weight);
    }

    /**
     * Makes room for a new request by evicting the oldest requests. They are taken from the busiest
     * connection of the busiest client address.
     */
    boolean makeRoom(Exchange exchange) {
      Connection own = exchange.connection;
      while (ofConnections.total() + exchange.weight > limit) {
        String address = ofAddresses.giverTo(own.address).orElse(own.address);
        Connection victim = ofConnections.largest(each -> each.address.equals(address)).orElse(own);
        if (victim == own) {
          return false;
        }
        victim.exchanges.stream()
            .filter(other -> other.kind() == exchange.kind())
            .findFirst()
            .orElseThrow()
            .abort();
      }
      return true;
    }
  }

  /** Passes a new request to its API, or refuses it. */
  void admit(Exchange exchange) {
    Connection connection = exchange.connection;
    Group group = group(connection);
    if (!connection.checkCertificate() || !group.members.remove(connection)) {
      exchange.closed(); // The connection was closed after the request had been read.
      return;
    }
    group.members.add(connection);
    boolean hasFewHeaders = exchange.weigh();
    connection.dispatcher.identify(exchange);
    connection.isKnown |= exchange.isKnown();
    if (group.strangers.remove(connection) && !connection.isKnown) {
      group.strangers.add(connection);
    }
    Kind kind = exchange.kind();
    Pool pool = pool(exchange);
    boolean isForReserve = kind == Kind.OPERATOR || kind == Kind.PROBE;
    if (connection.isExtra && group.members.size() > group.limit && !isForReserve) {
      overloaded(exchange, "all " + group.limit + " connections to this node are busy");
      connection.drain();
    } else if (!pool.makeRoom(exchange)) {
      overloaded(exchange, "this node has no room for more requests of this client now");
    } else {
      pool.add(connection, exchange.weight);
      connection.exchanges.add(exchange);
      group.idle.remove(connection);
      limitTables(connection);
      exchange.admitted(pool.memory);
      if (hasFewHeaders) {
        connection.dispatcher.handle(exchange);
      } else {
        exchange.refuse(431, Exchange.TOO_MANY_HEADERS);
      }
    }
  }

  /**
   * Counts a connection's new request. If the tables have grown too much, closes the connection
   * with the most unused room, which is never the given one, because its tables are full.
   */
  private void limitTables(Connection grown) {
    if (grown.exchanges.size() > grown.tableSize) {
      grown.tableSize++;
      tableGrowth++;
      while (tableGrowth > limits.tableGrowth()) {
        Collections.max(all, Comparator.comparingInt(Connections::unusedGrowth)).abort();
      }
    }
  }

  private static int unusedGrowth(Connection connection) {
    return connection.tableSize
        - Math.max(ClientLimits.TYPICAL_STREAMS, connection.exchanges.size());
  }

  private Pool pool(Exchange exchange) {
    return Objects.requireNonNull(pools.get(exchange.kind()));
  }

  /** A stream of HTTP/2 gets no response, because the client could leave any number unread. */
  private static void overloaded(Exchange exchange, String detail) {
    if (exchange.version() == Exchange.Version.HTTP_2) {
      exchange.abort();
    } else {
      exchange.refuse(503, detail);
    }
  }

  void closed(Exchange exchange) {
    Connection connection = exchange.connection;
    if (connection.exchanges.remove(exchange)) {
      pool(exchange).add(connection, -exchange.weight);
      if (connection.exchanges.isEmpty() && all.contains(connection)) {
        group(connection).idle.add(connection);
      }
    }
  }

  private Stream<Exchange> exchanges() {
    return all.stream().flatMap(connection -> connection.exchanges.stream());
  }

  /** The largest other requests of the same kind whose clients hold memory and send nothing. */
  List<Exchange> stalledBeside(Exchange requester) {
    return exchanges()
        .filter(other -> other != requester && other.kind() == requester.kind())
        .filter(other -> other.body().length() > 0 && !other.body().isWaiting())
        // A complete request waits only for the node, unless its responses are unread.
        .filter(other -> !other.body().isComplete() || other.isWriting())
        .filter(other -> other.isSilentFor(EVICTABLE_AFTER))
        .sorted(Comparator.comparingInt(other -> -other.body().length()))
        .limit(ENDED_PER_STEP)
        .toList();
  }

  // Output and buffers

  void countUnsent(long bytes) {
    unsent += bytes;
  }

  /**
   * Aborts the exchanges whose clients have not read for the longest time, until the unsent bytes
   * are within the limit. A response that only waits for its turn is no reason to abort.
   */
  private void limitUnsent() {
    if (unsent > limits.unsentBytes()) {
      List<Exchange> unread =
          exchanges()
              .filter(exchange -> exchange.unsent() > 0 && exchange.isWriting())
              .sorted(
                  Comparator.comparing(Exchange::maxPause).thenComparingLong(Exchange::progressAt))
              .toList();
      long blocked = unread.stream().mapToLong(Exchange::unsent).sum();
      // Later rounds abort the rest, so that this turn stays short.
      int most = Math.min(unread.size(), 4 * ENDED_PER_STEP);
      for (int i = 0; i < most && blocked > limits.unsentBytes(); i++) {
        blocked -= unread.get(i).unsent();
        unread.get(i).abort();
      }
    }
  }

  /** Measures a connection, and closes the connections that hold the most if the total is high. */
  void limitBuffers(Connection changed) {
    if (all.contains(changed) && measure(changed) > MAX_BUFFERED_BYTES) {
      // Measure all connections again, because their output may have been sent by now.
      all.forEach(this::measure);
      List<Connection> largestFirst = new ArrayList<>(all);
      largestFirst.sort(
          Comparator.comparingLong(each -> -each.counted / (each.isKnown ? PRIVILEGE : 1)));
      for (int i = 0; i < largestFirst.size(); i++) {
        // Close more connections than strictly necessary, so that this is rarely repeated.
        long spare = i < ENDED_PER_STEP ? MAX_BUFFERED_BYTES / 16 : 0;
        if (buffered <= MAX_BUFFERED_BYTES - spare) {
          return;
        }
        largestFirst.get(i).abort();
      }
    }
  }

  private long measure(Connection connection) {
    long bytes = connection.bufferedBytes();
    buffered += bytes - connection.counted;
    connection.counted = bytes;
    return buffered;
  }

  // Time

  private void tick() {
    tick(new ArrayDeque<>(all), new ArrayDeque<>());
  }

  /** Checks the next connections and requests, and leaves the rest to later turns. */
  private void tick(Queue<Connection> connections, Queue<Exchange> exchanges) {
    try {
      for (int i = 0; i < ENDED_PER_STEP; i++) {
        if (!exchanges.isEmpty()) {
          check(exchanges.remove());
        } else if (!connections.isEmpty()) {
          Connection connection = connections.remove();
          check(connection);
          exchanges.addAll(connection.exchanges);
        }
      }
    } finally {
      isTicking = !all.isEmpty();
      if (isTicking && connections.isEmpty() && exchanges.isEmpty()) {
        loop.after(TICK, this::tick);
      } else if (isTicking) {
        loop.after(Duration.ZERO, () -> tick(connections, exchanges));
      }
    }
  }

  private void check(Connection connection) {
    if (fresh.contains(connection)) {
      if (loop.hasPassed(FIRST_MESSAGE_WITHIN, connection.acceptedAt)) {
        connection.abort();
      }
    } else if (all.contains(connection)) {
      connection.checkCertificate();
    }
  }

  private static void check(Exchange exchange) {
    if (exchange.isOverdue()) {
      exchange.abort();
    } else if (exchange.connection.exchanges.contains(exchange)) {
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
    keepDraining();
    loop.after(timeout, () -> List.copyOf(all).forEach(Connection::abort));
    return drained;
  }

  /** Requests still arrive on the open connections, and some of them are open-ended. */
  private void keepDraining() {
    exchanges().toList().forEach(exchange -> exchange.handler().stop());
    List.copyOf(all).forEach(Connection::drain);
    if (all.isEmpty()) {
      drained.complete(null);
    } else {
      loop.after(DRAIN_TICK, this::keepDraining);
    }
  }

  boolean isDraining() {
    return isDraining;
  }
}
