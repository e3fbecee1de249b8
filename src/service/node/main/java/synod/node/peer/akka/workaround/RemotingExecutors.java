package synod.node.peer.akka.workaround;

import akka.actor.setup.ActorSystemSetup;
import akka.actor.setup.Setup;
import akka.dispatch.DispatcherPrerequisites;
import akka.dispatch.ExecutorServiceConfigurator;
import akka.dispatch.ExecutorServiceFactory;
import akka.dispatch.MonitorableThreadFactory;
import com.typesafe.config.Config;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import synod.node.loop.NodeLoop;

/**
 * The executors of Akka's remoting, which passes each message through about ten actors. Waking a
 * thread for each of them costs more than their work, so an actor runs on the thread that has sent
 * it a message, after that thread's current task:
 *
 * <ul>
 *   <li>A role's message is encoded and written on the roles' loop.
 *   <li>Incoming bytes are decoded on the selector's thread. They include unauthenticated clients'
 *       handshakes, which therefore never reach the loop.
 *   <li>All other work runs in a small pool.
 * </ul>
 *
 * <p>Akka creates the two configurators by their names in {@code actor-system.conf}.
 */
public final class RemotingExecutors {
  /**
   * After this time, the selector polls again, so that an unauthenticated client cannot keep it
   * from a peer.
   */
  private static final long NANOS_PER_POLL = TimeUnit.MILLISECONDS.toNanos(2);

  /** Two threads, so that one handshake does not delay all other work. */
  private static final int POOL_THREADS = 2;

  /** The work that the current poll has caused; set only on the thread of a selector. */
  private static final ThreadLocal<@Nullable Queue<Caused>> AFTER_POLL = new ThreadLocal<>();

  private record Caused(Runnable task, Executor pool) {}

  private static final class LoopSetup extends Setup {
    private final NodeLoop loop;

    LoopSetup(NodeLoop loop) {
      this.loop = loop;
    }
  }

  private RemotingExecutors() {}

  /** Names the loop on which the roles of an actor system run. */
  public static ActorSystemSetup addTo(ActorSystemSetup setup, NodeLoop roles) {
    return setup.and(new LoopSetup(roles));
  }

  /** The executor of Artery's streams, and of the actors of their TCP connections. */
  public static final class Streams extends ExecutorServiceConfigurator {
    /** Null in an actor system that has a node's settings, but is not a node. */
    private final @Nullable NodeLoop loop;

    public Streams(Config config, DispatcherPrerequisites akka) {
      super(config, akka);
      loop = akka.settings().setup().get(LoopSetup.class).map(setup -> setup.loop).orElse(null);
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
      return () -> new CallerFirst(loop, named(threads, id));
    }
  }

  /** The executor of Akka's selector, whose task blocks until a socket is ready. */
  public static final class Selector extends ExecutorServiceConfigurator {
    public Selector(Config config, DispatcherPrerequisites akka) {
      super(config, akka);
    }

    @Override
    public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
      return () -> new SelectorThread(named(threads, id));
    }
  }

  /** Names the threads after their dispatcher, as Akka's own executors do. */
  private static ThreadFactory named(ThreadFactory threads, String dispatcher) {
    return threads instanceof MonitorableThreadFactory akka
        ? akka.withName(akka.name() + "-" + dispatcher)
        : threads;
  }

  private static final class CallerFirst extends ThreadPoolExecutor {
    private final @Nullable NodeLoop loop;
    private final Executor pool = super::execute;

    CallerFirst(@Nullable NodeLoop loop, ThreadFactory threads) {
      super(POOL_THREADS, POOL_THREADS, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads);
      this.loop = loop;
    }

    @Override
    public void execute(Runnable task) {
      if (loop != null && loop.inEventLoop() && !loop.isShuttingDown()) {
        loop.execute(task);
        return;
      }
      Queue<Caused> afterPoll = AFTER_POLL.get();
      if (afterPoll != null) {
        afterPoll.add(new Caused(task, pool));
      } else {
        pool.execute(task);
      }
    }
  }

  private static final class SelectorThread extends ThreadPoolExecutor {
    private final Queue<Caused> caused = new ArrayDeque<>();

    SelectorThread(ThreadFactory threads) {
      super(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), threads);
    }

    @Override
    protected void beforeExecute(Thread thread, Runnable poll) {
      AFTER_POLL.set(caused);
    }

    @Override
    protected void afterExecute(Runnable poll, @Nullable Throwable failure) {
      long began = System.nanoTime();
      for (Caused next = caused.poll(); next != null; next = caused.poll()) {
        if (System.nanoTime() - began < NANOS_PER_POLL) {
          next.task().run();
        } else {
          next.pool().execute(next.task());
        }
      }
    }
  }
}
