package synod.net;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.function.IntSupplier;
import synod.access.loop.EventLoop;
import synod.logging.Log;
import synod.node.health.Limit;
import synod.node.health.LimitUse;
import synod.node.health.Refusal;
import synod.platform.concurrent.Causes;

/**
 * Holds new connections, as bare sockets, until the node has served the ones before them. A client
 * that waits here costs nothing, whereas one that has sent a request repeats it or gives it up.
 * Only {@linkplain Connection#isNewcomer newcomers} and {@link UnansweredClients} hold the backlog
 * up, so established clients cannot keep new ones out. Confined to the event loop.
 *
 * <p>A burst is served in the order of arrival, which keeps the longest wait short. But under a
 * lasting overload, such a queue grows until it holds each client for its whole timeout, and the
 * node would finish no handshake in time. The newest connection therefore starts first once the
 * backlog has outlasted a {@link #BURST}.
 */
final class Backlog {
  private static final Log LOG = Log.of(Backlog.class);

  /** Maximum number of connections that wait here, and again in the kernel. */
  static final int MAX_WAITING = 4096;

  /** Maximum number of newcomers that wait for their handshake or for a time slice. */
  static final int MAX_QUEUED = 64;

  /** In a full backlog, a connection that has waited for this long gives its place to a new one. */
  static final Duration REPLACEABLE_AFTER = Duration.ofSeconds(5);

  /** A backlog that has not been empty for this long indicates a lasting overload. */
  static final Duration BURST = Duration.ofSeconds(10);

  /** How often a backlog that cannot advance checks again. */
  static final Duration PAUSE = Duration.ofMillis(2);

  private record Waiting(ListeningChannel port, SocketChannel socket, long since) {}

  private final EventLoop loop;
  private final LimitUse limits;
  private final IntSupplier room;
  private final IntSupplier freeDescriptors;

  /** Oldest first. */
  private final Deque<Waiting> waiting = new ArrayDeque<>();

  /** The size of {@link #waiting}, for other threads. */
  private volatile int count;

  /** Whether {@link #startSome} is scheduled. */
  private boolean isStarting;

  /** The event loop's time at which the backlog was last empty. */
  private long emptyAt;

  /**
   * @param room the number of further connections that may start now
   * @param freeDescriptors the number of file descriptors that started connections leave
   */
  Backlog(EventLoop loop, LimitUse limits, IntSupplier room, IntSupplier freeDescriptors) {
    this.loop = loop;
    this.limits = limits;
    this.room = room;
    this.freeDescriptors = freeDescriptors;
    limits.track(Limit.BACKLOG, this::size, capacity());
  }

  int size() {
    return count;
  }

  private int capacity() {
    return Math.max(MAX_QUEUED, Math.min(MAX_WAITING, freeDescriptors.getAsInt()));
  }

  /** Whether {@link #add} may be called. */
  boolean hasRoom() {
    return waiting.size() < capacity()
        || loop.hasPassed(REPLACEABLE_AFTER, waiting.getFirst().since());
  }

  void add(ListeningChannel port, SocketChannel socket) {
    if (waiting.size() >= capacity()) {
      limits.refused(Refusal.LATE_CONNECTION);
      close(waiting.removeFirst().socket());
    }
    waiting.addLast(new Waiting(port, socket, loop.now()));
    count = waiting.size();
    if (!isStarting) {
      isStarting = true;
      emptyAt = loop.now();
      loop.next(this::startSome);
    }
  }

  private void startSome() {
    boolean isOverloaded = loop.hasPassed(BURST, emptyAt);
    try {
      for (int left = room.getAsInt(); left > 0 && !waiting.isEmpty(); left--) {
        Waiting next = isOverloaded ? waiting.removeLast() : waiting.removeFirst();
        next.port().start(next.socket());
      }
    } finally {
      count = waiting.size();
      isStarting = !waiting.isEmpty();
      if (isStarting) {
        loop.after(PAUSE, this::startSome);
      }
    }
  }

  /** Removes and returns the connections of one port. */
  List<SocketChannel> remove(ListeningChannel port) {
    List<SocketChannel> sockets =
        waiting.stream().filter(each -> each.port() == port).map(Waiting::socket).toList();
    waiting.removeIf(each -> each.port() == port);
    count = waiting.size();
    return sockets;
  }

  static void close(SocketChannel socket) {
    try {
      socket.close();
    } catch (IOException e) {
      LOG.debug("could not close a connection: {}", Causes.message(e));
    }
  }
}
