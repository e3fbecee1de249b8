package synod.actorkit.internal;

import akka.dispatch.DispatcherPrerequisites;
import akka.dispatch.ExecutorServiceConfigurator;
import akka.dispatch.ExecutorServiceFactory;
import com.typesafe.config.Config;
import java.util.List;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;

/** Makes a dispatcher queue its work in the {@link VirtualScheduler} instead of using threads. */
public final class VirtualExecutor extends ExecutorServiceConfigurator {
  private final Executor turns;

  /** Akka calls this constructor by reflection. */
  public VirtualExecutor(Config config, DispatcherPrerequisites akka) {
    super(config, akka);
    turns = ((VirtualScheduler) akka.scheduler()).executorFor(config);
  }

  @Override
  public ExecutorServiceFactory createExecutorServiceFactory(String id, ThreadFactory threads) {
    return Service::new;
  }

  /** Has no threads, so there is nothing to shut down. */
  private final class Service extends AbstractExecutorService {
    @Override
    public void execute(Runnable turn) {
      turns.execute(turn);
    }

    @Override
    public void shutdown() {}

    @Override
    public List<Runnable> shutdownNow() {
      return List.of();
    }

    @Override
    public boolean isShutdown() {
      return false;
    }

    @Override
    public boolean isTerminated() {
      return false;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
      return true;
    }
  }
}
