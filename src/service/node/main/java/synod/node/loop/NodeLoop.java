package synod.node.loop;

import io.netty.channel.Channel;
import io.netty.channel.ServerChannel;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.util.concurrent.FastThreadLocalThread;
import io.netty.util.concurrent.RejectedExecutionHandlers;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import synod.platform.concurrent.Timers;

/**
 * One of a node's {@linkplain NodeLoops event loops}. It does network I/O and runs tasks, so that a
 * message is received, processed and answered without a thread switch. Tasks must not block.
 *
 * <p>Writes to a peer connection are flushed together at the end of each turn (loop iteration). A
 * slow turn delays everything on the loop, so it is reported, and {@link EventLoopWatchdog} logs
 * its cause.
 */
public final class NodeLoop extends SingleThreadIoEventLoop {
  /** How long tasks may run before the loop polls the network again. */
  private static final long TURN_MILLIS = 2;

  /**
   * No further task of a turn starts after this time. Netty checks {@link #TURN_MILLIS} only once
   * in 64 tasks, and clients can cause a chain of tasks that take many milliseconds each.
   */
  static final long MAX_TASKS_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  /** Threshold for reporting a slow turn. It is longer than the heartbeat interval. */
  private static final long LONG_TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final long EXIT_TIMEOUT_SECONDS = 5;

  private static final long NO_QUIET_PERIOD = 0;
  private static final long STOP_SECONDS = 2;

  private static final ThreadLocal<@Nullable NodeLoop> CURRENT = new ThreadLocal<>();

  /** Connections that were written to during the current loop iteration. */
  private final Set<Channel> written = new LinkedHashSet<>();

  private volatile LongConsumer onStall = nanos -> {};

  /** When the current loop iteration stopped waiting for the network. */
  private long turnBegan = System.nanoTime();

  /** When the current loop iteration began to run its tasks. */
  private long tasksBegan;

  private final CompletableFuture<Boolean> exited;
  private final EventLoopWatchdog watchdog;
  private final String name;

  public NodeLoop(String name) {
    this(name, new CompletableFuture<>(), new EventLoopWatchdog());
  }

  private NodeLoop(String name, CompletableFuture<Boolean> exited, EventLoopWatchdog watchdog) {
    super(
        null,
        (ThreadFactory)
            task ->
                new FastThreadLocalThread(
                    () -> {
                      watchdog.watch(task);
                      exited.complete(true);
                    },
                    name),
        NioIoHandler.newFactory(),
        Integer.MAX_VALUE,
        RejectedExecutionHandlers.reject(),
        TURN_MILLIS);
    this.exited = exited;
    this.watchdog = watchdog;
    this.name = name;
  }

  /** Returns the loop that runs on the calling thread, or null. */
  public static @Nullable NodeLoop current() {
    return CURRENT.get();
  }

  @Override
  protected void run() {
    CURRENT.set(this);
    super.run();
  }

  /** The name of the loop's thread. */
  public String name() {
    return name;
  }

  /**
   * @param listener called on the loop's thread with the duration, in nanoseconds, of each slow
   *     turn; must not block
   */
  public void onStall(LongConsumer listener) {
    onStall = listener;
  }

  /** Whether the current turn has taken five seconds or more. Thread-safe. */
  public boolean isStuck() {
    return watchdog.isStuck();
  }

  /** Writes to a connection and flushes at the end of this turn. Call only on the loop's thread. */
  public void write(Channel channel, Object message) {
    channel.write(message, channel.voidPromise());
    written.add(channel);
  }

  /**
   * Starts the clock of this turn, unless it is running. Netty waits for the network and handles
   * the input in one call, so a handler whose input may be expensive calls this method first. Call
   * only on the loop's thread.
   */
  public void markBusy() {
    if (watchdog.busySince == EventLoopWatchdog.IDLE) {
      turnBegan = System.nanoTime();
      watchdog.busySince = turnBegan;
    }
  }

  @Override
  protected int runIo() {
    watchdog.busySince = EventLoopWatchdog.IDLE;
    int handled = super.runIo();
    markBusy();
    return handled;
  }

  @Override
  protected boolean runAllTasks(long timeoutNanos) {
    tasksBegan = System.nanoTime();
    return super.runAllTasks(timeoutNanos);
  }

  /** The remaining tasks run in the next turn. A shutdown takes them without this method. */
  @Override
  protected @Nullable Runnable pollTask() {
    return System.nanoTime() - tasksBegan < MAX_TASKS_NANOS ? super.pollTask() : null;
  }

  @Override
  protected void afterRunningAllTasks() {
    if (!written.isEmpty()) {
      written.forEach(Channel::flush);
      written.clear();
    }
    long took = System.nanoTime() - turnBegan;
    if (took >= LONG_TURN_NANOS) {
      onStall.accept(took);
    }
  }

  /**
   * Returns a listening socket that stays open until this loop stops. Netty logs a stack trace if
   * it registers a connection during the shutdown, so none is accepted then.
   */
  public ServerChannel acceptUntilStopped() {
    return new NioServerSocketChannel() {
      /** Passes the connection on itself, because Netty would do so after the lock is released. */
      @Override
      protected int doReadMessages(List<Object> accepted) throws Exception {
        synchronized (NodeLoop.this) {
          int count = isShuttingDown() ? 0 : super.doReadMessages(accepted);
          accepted.forEach(pipeline()::fireChannelRead);
          accepted.clear();
          return count;
        }
      }
    };
  }

  /** Stops the thread after the queued tasks have run. Does not block. */
  public synchronized void stop() {
    shutdownGracefully(NO_QUIET_PERIOD, STOP_SECONDS, TimeUnit.SECONDS);
  }

  /**
   * Completes with true when the stopped loop has released its ports, or with false if it is stuck.
   * Call this after {@link #stop}.
   */
  public CompletionStage<Boolean> whenStopped() {
    return Timers.completeOnTimeout(exited, false, Duration.ofSeconds(EXIT_TIMEOUT_SECONDS));
  }
}
