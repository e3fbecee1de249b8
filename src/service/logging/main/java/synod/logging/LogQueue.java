package synod.logging;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Writes log lines in order on a thread of its own, because a write blocks while the reader of the
 * log stalls. If the queue is full, the oldest lines are dropped, so that the last error before an
 * exit is kept. Dropped lines are counted, and reported when writing resumes. Thread-safe.
 */
public final class LogQueue {
  /** The queue of this process. */
  public static final LogQueue SHARED = new LogQueue(1 << 20);

  /** Estimated heap size of a queued line, without its text and its exception. */
  private static final int LINE_BYTES = 200;

  /** Estimated heap size of an exception with its stack trace. */
  private static final int EXCEPTION_BYTES = 4 << 10;

  /** Maximum duration of a flush, so that a stalled log cannot prevent an exit. */
  private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(2);

  private record Line(long bytes, Instant time, Runnable write) {}

  private final long maxBytes;
  private final Thread flushAtExit = new Thread(this::flush, "synod-log-flush");
  private final Deque<Line> lines = new ArrayDeque<>();

  /** Invariant: at most {@link #maxBytes}, unless the queue holds a single line. */
  private long bytes;

  /** Invariant: not null while there are lines. */
  private volatile @Nullable Thread writer;

  /** Whether the writer waits for further lines, and the queue is flushed when the JVM exits. */
  private boolean isOpen;

  /** The latest writer, which is still alive for a moment after it has cleared {@link #writer}. */
  private @Nullable Thread lastWriter;

  /** The calls of {@link #open} that have not been undone. A new queue is open without a user. */
  private int users;

  private boolean isWriting;

  /** When the line that is being written was queued. Used only by the writer. */
  private Instant queuedAt = Instant.EPOCH;

  private long dropped;

  /** The value of {@link #dropped} at the last report. */
  private long reported;

  LogQueue(long maxBytes) {
    this.maxBytes = maxBytes;
    keepWriter();
  }

  /** Keeps the queue open for a user, such as a client, until that user calls {@link #close}. */
  public synchronized void open() {
    users++;
    keepWriter();
  }

  private synchronized void keepWriter() {
    if (!isOpen) {
      isOpen = true;
      startWriter();
      changeHooks(() -> Runtime.getRuntime().addShutdownHook(flushAtExit));
    }
  }

  /**
   * Undoes one {@link #open}, without blocking. The last user removes the queue's thread and its
   * shutdown hook, which would keep an undeployed application in memory. Later lines are still
   * written, by threads that end when they are idle.
   */
  public synchronized void close() {
    if (--users == 0) {
      isOpen = false;
      changeHooks(() -> Runtime.getRuntime().removeShutdownHook(flushAtExit));
      notifyAll();
    }
  }

  private static void changeHooks(Runnable change) {
    try {
      change.run();
    } catch (IllegalStateException expected) {
      // The JVM is already exiting, so it is too late to change its hooks.
    }
  }

  private synchronized void startWriter() {
    if (writer == null) {
      Thread thread = new Thread(this::writeLines, "synod-log");
      thread.setDaemon(true);
      // An application's appenders expect its class loader, which has also loaded SLF4J.
      thread.setContextClassLoader(LoggerFactory.class.getClassLoader());
      writer = thread;
      lastWriter = thread;
      thread.start();
    }
  }

  /**
   * Queues a line without blocking. A line that is added by another line's write is written at
   * once.
   *
   * @param length the number of characters in the line
   * @param write writes the line, and may block
   */
  public void add(int length, boolean hasException, Runnable write) {
    if (isWriter()) {
      write.run();
    } else {
      add(
          new Line(
              LINE_BYTES + 2L * length + (hasException ? EXCEPTION_BYTES : 0),
              Instant.now(),
              write));
    }
  }

  /**
   * Returns when the line that the calling thread is writing was queued; empty on any other thread.
   * SLF4J stamps a line only when it is written, which can be after its effects on other nodes.
   */
  public Optional<Instant> timeOfCurrentLine() {
    return isWriter() ? Optional.of(queuedAt) : Optional.empty();
  }

  /** Whether the calling thread is writing a queued line. */
  boolean isWriter() {
    return Thread.currentThread().equals(writer);
  }

  private synchronized void add(Line line) {
    while (bytes + line.bytes() > maxBytes && !lines.isEmpty()) {
      bytes -= lines.remove().bytes();
      dropped++;
    }
    lines.add(line);
    bytes += line.bytes();
    startWriter();
    notifyAll();
  }

  /** The number of lines that were lost because the queue was full or their write failed. */
  public synchronized long dropped() {
    return dropped;
  }

  /** Like {@link #drain}, with a timeout of two seconds. */
  public void flush() {
    drain(FLUSH_TIMEOUT);
  }

  /** Blocks until all lines are written and, if the queue is closed, its thread has ended. */
  public void drain(Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      Thread ending;
      synchronized (this) {
        while ((isWriting || !lines.isEmpty()) && deadline - System.nanoTime() > 0) {
          TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
        }
        ending = isOpen ? null : lastWriter;
      }
      if (ending != null) {
        TimeUnit.NANOSECONDS.timedJoin(ending, deadline - System.nanoTime());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void writeLines() {
    while (true) {
      try {
        Runnable write = next();
        if (write == null) {
          return;
        }
        write.run();
      } catch (InterruptedException ignored) {
        // The thread serves every node of the process, so it must outlive any interrupt.
      } catch (RuntimeException | Error e) {
        // A broken appender leaves no place to report its failure.
        countFailure();
      }
    }
  }

  private synchronized void countFailure() {
    dropped++;
  }

  /** Returns null if the writer must end. */
  private synchronized @Nullable Runnable next() throws InterruptedException {
    while (lines.isEmpty()) {
      isWriting = false;
      notifyAll();
      if (!isOpen) {
        writer = null;
        return null;
      }
      wait();
    }
    isWriting = true;
    Line line = lines.remove();
    queuedAt = line.time();
    bytes -= line.bytes();
    long lost = dropped - reported;
    reported = dropped;
    return () -> {
      if (lost > 0) {
        LoggerFactory.getLogger(LogQueue.class)
            .warn("{} log lines were dropped, because the log did not accept them in time", lost);
      }
      line.write().run();
    };
  }
}
