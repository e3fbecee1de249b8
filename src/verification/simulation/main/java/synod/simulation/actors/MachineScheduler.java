package synod.simulation.actors;

import akka.event.LoggingAdapter;
import com.typesafe.config.Config;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import synod.actorkit.internal.VirtualScheduler;

/**
 * Runs Akka's timers in virtual time, using the simulated process's clock. Akka instantiates this
 * class from the configuration.
 */
public final class MachineScheduler extends VirtualScheduler {
  private final Machine machine;

  public MachineScheduler(Config config, LoggingAdapter log, ThreadFactory threads) {
    machine = Machine.of(config);
  }

  @Override
  protected void after(long nanos, Runnable task) {
    machine.afterLocal(nanos, task);
  }

  @Override
  protected Executor executorFor(Config dispatcher) {
    if (dispatcher.getBoolean("starts-system")) {
      return machine::executeStart;
    }
    return dispatcher.getBoolean("waits-for-disk") ? machine::executeWaiting : machine::execute;
  }
}
