package synod.server.net;

import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import synod.server.EventLoop;

/**
 * Limits the time that clients get in each turn of the event loop, so that no flood of requests can
 * delay heartbeats or votes. Connections that do not get their turn are served later, in the order
 * of their arrival. Until then, their input stays in the kernel's buffers. Confined to the event
 * loop.
 *
 * <p>Invariant: between two polls of the network, the connections that are ready, the queued
 * readers and each round of writes take at most {@link #SHARE_NANOS} each, plus the time for one
 * read or one write.
 */
final class Turns {
  private static final long SHARE_NANOS = Duration.ofMillis(2).toNanos();

  private final EventLoop loop;
  private final Runnable afterWriting;

  private final Set<ClientChannel> readers = new LinkedHashSet<>();
  private final Set<Connection> writers = new LinkedHashSet<>();

  /** The queued readers that have never had a turn. */
  private final Set<ClientChannel> newcomers = new HashSet<>();

  private boolean isReading;
  private boolean isServingReaders;
  private long readingSince;
  private boolean isWriting;

  /**
   * @param afterWriting runs after each round of writes
   */
  Turns(EventLoop loop, Runnable afterWriting) {
    this.loop = loop;
    this.afterWriting = afterWriting;
  }

  /** Whether a connection that has input may read it now. If not, the connection is queued. */
  boolean mayRead(ClientChannel channel) {
    long now = System.nanoTime();
    if (!isReading) {
      isReading = true;
      readingSince = now;
      loop.next(this::endReading);
    }
    if (isServingReaders || (readers.isEmpty() && now - readingSince < SHARE_NANOS)) {
      return true;
    }
    readers.add(channel);
    if (channel.isUnread() && newcomers.add(channel)) {
      channel.closeFuture().addListener(closed -> newcomers.remove(channel));
    }
    return false;
  }

  /** The number of connections whose first input waits for its turn. */
  int newcomers() {
    return newcomers.size();
  }

  /** Connections that remain queued still have input, so the next poll reports them again. */
  private void endReading() {
    isServingReaders = true;
    try {
      serve(
          readers,
          channel -> {
            newcomers.remove(channel);
            channel.readNow();
          });
    } finally {
      isServingReaders = false;
      isReading = false;
    }
  }

  /**
   * Writes a connection's responses after the tasks that are already queued, so that responses that
   * are produced together need only one system call.
   */
  void writeSoon(Connection connection) {
    writers.add(connection);
    if (!isWriting) {
      isWriting = true;
      loop.next(this::write);
    }
  }

  private void write() {
    try {
      serve(writers, Connection::writeNow);
      afterWriting.run();
    } finally {
      isWriting = !writers.isEmpty();
      if (isWriting) {
        loop.after(Duration.ZERO, this::write);
      }
    }
  }

  private static <T> void serve(Set<T> queue, Consumer<T> service) {
    long since = System.nanoTime();
    while (!queue.isEmpty() && System.nanoTime() - since < SHARE_NANOS) {
      T first = queue.iterator().next();
      queue.remove(first);
      service.accept(first);
    }
  }
}
