package synod.net;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import synod.access.loop.EventLoop;
import synod.access.memory.FairQueue;

/**
 * Divides the time of the clients' loop, so that the input of one client does not delay other
 * clients, timers or the outcomes of requests for long. Confined to the event loop.
 *
 * <p>A connection's work consists of small <em>steps</em>: one read of the socket, one TLS record,
 * one HTTP/2 frame, one head or chunk of HTTP/1, one message of a stream, or one part of a
 * response. The connection asks before each step. If time is short, it is queued and later gets a
 * <em>time slice</em>. Until then, its further input stays in the kernel's buffers.
 *
 * <p>The queues are fair among addresses. Each address has a separate lane for its {@linkplain
 * Connection#isBusy busy} connections, so that hundreds of them do not delay a single request, even
 * from the same address. New connections have a queue of their own, so that those of a fleet and
 * those that are already served cannot crowd each other out.
 *
 * <p>Invariant: between two polls of the network, the connections that are ready, each queue of
 * readers and each round of writes take at most {@link #SHARE_NANOS} each, plus one step.
 */
final class TimeSliceScheduler {
  private static final long SHARE_NANOS = Duration.ofMillis(2).toNanos();

  /**
   * The time that is divided among the queued connections to limit the busy ones. The others have
   * little input and may finish it, because each further slice would cost a write of its own.
   */
  private static final long CYCLE_NANOS = Duration.ofMillis(20).toNanos();

  private record Lane(String address, boolean isBusy) {}

  private final EventLoop loop;
  private final Runnable afterWriting;

  private final FairQueue<Lane, Connection> newReaders = new FairQueue<>();
  private final FairQueue<Lane, Connection> readers = new FairQueue<>();
  private final FairQueue<Lane, Connection> writers = new FairQueue<>();

  /** The {@linkplain Connection#isNewcomer newcomers} among the queued readers. */
  private final Set<Connection> readingNewcomers = new HashSet<>();

  private final Set<Connection> writingNewcomers = new HashSet<>();

  /** The sum of the sizes of these two sets, for other threads. */
  private volatile int newcomers;

  /** Whether {@link #endReading} is scheduled. */
  private boolean isReading;

  private long readingSince;

  /** Whether {@link #write} is scheduled. */
  private boolean isWriting;

  /** The connection whose time slice is running. */
  private @Nullable Connection served;

  private long sliceEnd;

  /** Whether the time slice has had its first step, which is allowed however late it is. */
  private boolean hasStepped;

  /**
   * @param afterWriting runs after each round of writes
   */
  TimeSliceScheduler(EventLoop loop, Runnable afterWriting) {
    this.loop = loop;
    this.afterWriting = afterWriting;
  }

  /** Whether a connection may process input now. If not, it must call {@link #readLater}. */
  boolean hasTime(Connection connection) {
    long now = System.nanoTime();
    if (served != null) {
      return served == connection && (!hasStepped || now - sliceEnd < 0);
    }
    if (!isReading) {
      isReading = true;
      readingSince = now;
      loop.markBusy();
      loop.after(Duration.ZERO, this::endReading);
    }
    return !hasQueuedReaders() && now - readingSince < SHARE_NANOS;
  }

  /** Like {@link #hasTime}, but counts a step. */
  boolean tryStep(Connection connection) {
    boolean hasTime = hasTime(connection);
    hasStepped |= hasTime;
    return hasTime;
  }

  /** Ends the running time slice, if there is one and other connections are waiting. */
  void endSlice() {
    if (served != null && hasQueuedReaders()) {
      hasStepped = true;
      sliceEnd = System.nanoTime();
    }
  }

  void readLater(Connection connection) {
    Lane lane = new Lane(connection.address, connection.isBusy());
    (connection.isNew() ? newReaders : readers).add(lane, connection);
    count(readingNewcomers, connection, connection.isNewcomer());
    if (!isReading) {
      isReading = true;
      loop.after(Duration.ZERO, this::endReading);
    }
  }

  /** The number of time slices that newcomers wait for. Thread-safe. */
  int newcomers() {
    return newcomers;
  }

  private void count(Set<Connection> queued, Connection connection, boolean counts) {
    if (counts ? queued.add(connection) : queued.remove(connection)) {
      newcomers = readingNewcomers.size() + writingNewcomers.size();
    }
  }

  void closed(Connection connection) {
    newReaders.remove(connection);
    readers.remove(connection);
    count(readingNewcomers, connection, false);
  }

  private boolean hasQueuedReaders() {
    return !newReaders.isEmpty() || !readers.isEmpty();
  }

  private void endReading() {
    try {
      serve(newReaders, readingNewcomers, Connection::readNow);
      serve(readers, readingNewcomers, Connection::readNow);
    } finally {
      isReading = hasQueuedReaders();
      if (isReading) {
        loop.after(Duration.ZERO, this::endReading);
      }
    }
  }

  /**
   * Writes a connection's responses after the tasks that are already queued, so that responses that
   * are produced together need only one system call.
   *
   * @param isBusy whether the connection has more to do than fits into a time slice
   */
  void writeSoon(Connection connection, boolean isBusy) {
    writers.add(new Lane(connection.address, isBusy), connection);
    count(writingNewcomers, connection, !isBusy && connection.isNewcomer());
    if (!isWriting) {
      isWriting = true;
      loop.next(this::write);
    }
  }

  private void write() {
    try {
      serve(writers, writingNewcomers, Connection::writeNow);
      afterWriting.run();
    } finally {
      isWriting = !writers.isEmpty();
      if (isWriting) {
        loop.after(Duration.ZERO, this::write);
      }
    }
  }

  private void serve(
      FairQueue<Lane, Connection> queue, Set<Connection> counted, Consumer<Connection> service) {
    long now = System.nanoTime();
    long end = now + SHARE_NANOS;
    try {
      for (; now - end < 0 && !queue.isEmpty(); now = System.nanoTime()) {
        long equalSlice = CYCLE_NANOS / queue.size();
        served = requireNonNull(queue.poll());
        count(counted, served, false);
        sliceEnd = served.isBusy() ? now + Math.min(end - now, equalSlice) : end;
        hasStepped = false;
        service.accept(served);
      }
    } finally {
      served = null;
    }
  }
}
